#include "shared/protection/peer_copy.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace holdfast::protection {
namespace {

class PeerCopy : public testing::Test {
protected:
    static constexpr ChainTime kNow{Epoch{100}, Slot{3210}};

    static MemberRecords copy_with(const ValidatorRecord& record) {
        return {.node = "witness", .now = kNow, .entries = {{PublicKey{{1}}, record}}};
    }
    static MemberRecords attested(std::uint64_t source, std::uint64_t target) {
        ValidatorRecord record;
        record.attestation = AttestationMark{Epoch{source}, Epoch{target}, Root{}};
        return copy_with(record);
    }
    static bool passes(const MemberRecords& copy, const MemberRecords& other = {}) {
        return check_peer_copy(copy, {&copy, &other}, kNow, 32).has_value();
    }
};

TEST_F(PeerCopy, RecordsMayBeAsFarAheadAsInAnImport) {
    EXPECT_TRUE(passes(attested(100, 101)));
    EXPECT_FALSE(passes(attested(100, 102)));
    EXPECT_FALSE(passes(attested(102, 100)));
    ValidatorRecord record;
    record.block = BlockMark{Slot{3242}, Root{}};
    EXPECT_TRUE(passes(copy_with(record)));
    record.block = BlockMark{Slot{3300}, Root{}};
    EXPECT_FALSE(passes(copy_with(record)));
}

TEST_F(PeerCopy, BoundsMayBeAsFarAheadAsAfterARejoin) {
    const Bound far{Epoch{103}, Slot{3210}};
    EXPECT_TRUE(passes({.bound = {Epoch{102}, Slot{3244}}}));
    EXPECT_FALSE(passes({.bound = far}));
    EXPECT_FALSE(passes({.restart_bound = {Epoch{100}, Slot{3300}}}));
    EXPECT_TRUE(passes({.bound = far}, {.bound = far}));
    ValidatorRecord bounded;
    bounded.bound = far;
    EXPECT_FALSE(passes(copy_with(bounded)));
    ValidatorRecord complete;
    complete.complete_at = Slot{3300};
    EXPECT_FALSE(passes(copy_with(complete)));
}

TEST_F(PeerCopy, AFutureRecordPassesIfAnotherProtectorHasItToo) {
    EXPECT_TRUE(passes(attested(499, 500), attested(499, 500)));
    EXPECT_FALSE(passes(attested(499, 500), attested(498, 499)));
}

TEST_F(PeerCopy, ARefusedCopyDoesNotCountForARejoin) {
    MemberRecords right = attested(99, 100);
    right.node = "primary";
    const Result<RejoinPlan> waiting = plan_rejoin({right, attested(499, 500)}, 3, 2, kNow, 32);
    ASSERT_FALSE(waiting);
    EXPECT_THAT(waiting.error().message, testing::HasSubstr("witness alone has a record of 0x01"));
    const Result<RejoinPlan> plan = plan_rejoin({right, right, attested(499, 500)}, 4, 3, kNow, 32);
    ASSERT_TRUE(plan);
    EXPECT_EQ(plan.value().entries.at(0).record.attestation, right.entries.at(0).record.attestation);
}

}  // namespace
}  // namespace holdfast::protection
