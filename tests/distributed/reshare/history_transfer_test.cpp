// Goal: once enough old nodes have stopped, new shares start with the highest watermarks of all stop receipts. Method: receipts
// as plain values. tests/simulation/reshare shows that the required number of receipts is sufficient.
#include "distributed/reshare/history_transfer.hpp"

#include <gmock/gmock.h>

#include "tests/distributed/dealt.hpp"

namespace holdfast::distributed {
namespace {

using protection::AttestationMark;
using protection::BlockMark;
using testing::HasSubstr;

StopReceipt stopped(std::size_t node, std::uint64_t source, std::uint64_t target, std::uint64_t slot) {
    StopReceipt receipt{node, std::vector<protection::ValidatorRecord>(2)};
    receipt.watermarks[0].attestation = AttestationMark{Epoch{source}, Epoch{target}, Root{}};
    receipt.watermarks[0].block = BlockMark{Slot{slot}, Root{}};
    return receipt;
}

struct HistoryTransferTest : testing::Test {
    const ClusterLock old = deal(4, 3, 2).lock;
    const ClusterLock fresh = deal(5, 4, 3).lock;  // the same validators, and one more
};

TEST_F(HistoryTransferTest, HighestWatermarks_AreAssignedToTheNewShares) {
    const auto found =
        transfer_history(old, {stopped(0, 8, 10, 300), stopped(1, 9, 9, 310), stopped(3, 1, 2, 3)}, fresh, 4, false);
    ASSERT_TRUE(found) << found.error().message;
    const auto& history = found.value().history;
    ASSERT_EQ(history.size(), 2U);
    EXPECT_EQ(history[0].key, fresh.validators[0].public_shares[4]);
    EXPECT_EQ(history[0].record.attestation, (AttestationMark{Epoch{9}, Epoch{10}, Root{}}));
    EXPECT_EQ(history[0].record.block, (BlockMark{Slot{310}, Root{}}));
    // This validator never signed, and is enrolled with an empty record.
    EXPECT_EQ(history[1].key, fresh.validators[1].public_shares[4]);
    EXPECT_TRUE(history[1].record.enrolled);
    EXPECT_FALSE(history[1].record.attestation || history[1].record.block);
    EXPECT_EQ(found.value().added_validators, 1U);
}

TEST_F(HistoryTransferTest, TooFewHaveStopped_Refused) {
    const std::vector<StopReceipt> two{stopped(0, 1, 2, 3), stopped(1, 1, 2, 3), stopped(1, 1, 2, 3)};
    const auto found = transfer_history(old, two, fresh, 0, false);
    ASSERT_FALSE(found);
    EXPECT_THAT(found.error().message, HasSubstr("3 of the 4 old nodes must stop before"));
    EXPECT_THAT(found.error().message, HasSubstr("receipts of only 2 (0, 1)"));
    EXPECT_TRUE(transfer_history(old, two, fresh, 0, true));
    EXPECT_FALSE(transfer_history(old, {two.front()}, fresh, 0, true));
}

TEST_F(HistoryTransferTest, UnchangedShares_Refused) {
    ClusterLock extended = old;
    extended.validators.push_back(fresh.validators.back());
    const auto found =
        transfer_history(old, {stopped(0, 1, 2, 3), stopped(1, 1, 2, 3), stopped(2, 1, 2, 3)}, extended, 0, false);
    ASSERT_FALSE(found);
    EXPECT_THAT(found.error().message, HasSubstr("both locks have the same shares of " + to_hex(old.validators[0].key)));
}

TEST_F(HistoryTransferTest, NoValidatorInCommon_Refused) {
    ClusterLock other = fresh;
    for (DistributedValidator& validator : other.validators) validator.key.bytes[0] ^= 1U;
    const auto found = transfer_history(old, {stopped(0, 1, 2, 3), stopped(1, 1, 2, 3), stopped(2, 1, 2, 3)}, other, 0, false);
    ASSERT_FALSE(found);
    EXPECT_THAT(found.error().message, HasSubstr("no validator in common"));
}

TEST_F(HistoryTransferTest, FutureWatermark_IsReported) {
    const protection::ChainTime now{Epoch{10}, Slot{330}};
    EXPECT_TRUE(check_not_ahead(stopped(0, 10, 12, 394), old, now));
    const auto attestation = check_not_ahead(stopped(1, 10, 13, 3), old, now);
    ASSERT_FALSE(attestation);
    EXPECT_THAT(attestation.error().message,
                HasSubstr("node 1 reports an attestation for epoch 13 by " + to_hex(old.validators[0].key)));
    EXPECT_FALSE(check_not_ahead(stopped(1, 13, 1, 3), old, now));
    EXPECT_THAT(check_not_ahead(stopped(1, 1, 2, 395), old, now).error().message, HasSubstr("a block of slot 395"));
}

struct UnknownSignatures : testing::Test {
    using Entries = std::vector<protection::MemberRecords::Entry>;
    const std::vector<PublicKey> shares{PublicKey{{1}}};
    const protection::Floor floor{Epoch{21}, Slot{700}};
    Entries history = attested(10);

    [[nodiscard]] Entries attested(std::uint64_t epoch) const {
        return {{shares[0], stopped(0, epoch - 1, epoch, 5).watermarks[0]}};
    }
    std::size_t cover(std::uint64_t now, bool repeated, const Entries& recorded = {}) {
        return cover_unknown_signatures(history, {shares, recorded, repeated, Epoch{now}, floor});
    }
};

TEST_F(UnknownSignatures, RecentReceiptsNeedNoFloor) {
    EXPECT_EQ(cover(12, false), 0U);
    EXPECT_EQ(history[0].record.attestation->target, Epoch{10});
}

TEST_F(UnknownSignatures, OldReceiptsGetTheFloorAndKeepTheirSource) {
    EXPECT_EQ(cover(13, false), 1U);
    EXPECT_EQ(history[0].record.attestation, (AttestationMark{Epoch{9}, Epoch{21}, Root{}}));
    EXPECT_EQ(history[0].record.block, (BlockMark{Slot{700}, Root{}}));
}

TEST_F(UnknownSignatures, ProtectorsThatLostAnEarlierImportGetTheFloorAtAnyAge) { EXPECT_EQ(cover(10, true), 1U); }

TEST_F(UnknownSignatures, RepeatingTheImportDoesNotBlockARunningNode) {
    EXPECT_EQ(cover(10, true, attested(10)), 0U);
    EXPECT_EQ(cover(20, true, attested(19)), 0U);
}

TEST_F(UnknownSignatures, ProtectorsRestoredFromAnOldBackupGetTheFloor) { EXPECT_EQ(cover(20, true, attested(15)), 1U); }

TEST_F(UnknownSignatures, AValidatorWithoutReceiptsGetsTheFloor) {
    history.clear();
    EXPECT_EQ(cover(20, false), 1U);
    ASSERT_EQ(history.size(), 1U);
    EXPECT_EQ(history[0].key, shares[0]);
    EXPECT_EQ(history[0].record.attestation->target, floor.target);
}

}  // namespace
}  // namespace holdfast::distributed
