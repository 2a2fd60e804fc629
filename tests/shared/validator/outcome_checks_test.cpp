// The outcome-based health checks, and the heads that an instance reports for comparison with the other.
#include <gmock/gmock.h>

#include "tests/shared/validator/engine_fixture.hpp"
#include "tests/shared/validator/recorded_chain.hpp"

namespace holdfast::validator {
namespace {

using ::testing::HasSubstr;

HealthCheck find_check(const std::vector<HealthCheck>& checks, const std::string& name) {
    return *std::ranges::find(checks, health::find_row(name)->id, &HealthCheck::id);
}

class OutcomeChecksTest : public ::testing::Test {
protected:
    void miss(std::uint64_t slot, duties::MissedReason reason) {
        duties::SlotReport report;
        report.slot = Slot{slot};
        report.epoch = Epoch{slot / 8};
        report.due = 4;
        report.miss(reason, 1, "why");
        record.begin_slot(report.slot, true);
        record.on_report(report, [](duties::MissedReason) { return Loss::kNone; }, {report.slot, true});
    }
    void add(const duties::DutyReport& report) {
        record.begin_slot(report.slot, true);
        record.on_report(report, {report.slot, true});
    }
    [[nodiscard]] HealthCheck at(std::uint64_t slot, const std::string& name) const {
        return find_check(checks.all({Slot{slot}, true, Slot{slot}}, OutcomeWindow{8}), name);
    }
    DutyRecord record{8};
    OutcomeChecks checks{record};
};

TEST_F(OutcomeChecksTest, LockOutCountsUntilEveryValidatorHasHadAnotherDuty) {
    miss(17, duties::MissedReason::kLockedOut);
    EXPECT_EQ(at(31, "locked_out").detail, "1 of 4 attestations in slot 17: why");
    EXPECT_FALSE(at(31, "locked_out").ok);
    EXPECT_TRUE(at(31, "refusals").ok);
    EXPECT_TRUE(at(32, "locked_out").ok);
}

TEST_F(OutcomeChecksTest, FailedSignaturesCountFromTheSecondEpoch) {
    miss(17, duties::MissedReason::kSigningFailed);
    miss(18, duties::MissedReason::kSigningFailed);
    EXPECT_TRUE(at(19, "missed_attestations").ok);
    miss(25, duties::MissedReason::kSigningFailed);
    miss(26, duties::MissedReason::kSigningFailed);
    EXPECT_FALSE(at(27, "missed_attestations").ok);
    miss(80, duties::MissedReason::kSigningFailed);
    EXPECT_TRUE(at(81, "missed_attestations").ok);
}

TEST_F(OutcomeChecksTest, TwoFailedProposalsInARowCountForFourEpochs_OrUntilOneSucceeds) {
    const auto propose = [this](std::uint64_t slot, std::optional<duties::MissedReason> reason) {
        duties::DutyReport report;
        report.kind = duties::DutyKind::kProposal;
        report.slot = Slot{slot};
        report.done = reason ? 0 : 1;
        if (reason) report.miss(*reason, 1, "why");
        report.validators.add(ValidatorIndex{1});
        add(report);
    };
    propose(10, duties::MissedReason::kNoBlock);
    propose(12, duties::MissedReason::kFenced);
    EXPECT_TRUE(at(13, "proposals").ok);
    propose(100, duties::MissedReason::kPublishFailed);
    EXPECT_FALSE(at(132, "proposals").ok);
    EXPECT_TRUE(at(133, "proposals").ok);
    propose(101, std::nullopt);
    EXPECT_TRUE(at(102, "proposals").ok);
}

TEST_F(OutcomeChecksTest, TwoLostPayloadsFailTheCheck_AlthoughTheirBlocksSucceeded) {
    testing::RecordedChain chain;
    const OutcomeChecks of_chain{chain.record};
    const auto propose = [&](std::optional<duties::MissedReason> failure, bool is_skipped) {
        chain.begin({.proposer = DueValidator{testing::RecordedChain::kProposer}});
        chain.block(testing::RecordedChain::kProposer);
        chain.report(duties::DutyKind::kProposal);
        chain.report(duties::DutyKind::kEnvelope, failure);
        chain.end();
        chain.begin();
        chain.block(ValidatorIndex{999}, !is_skipped);
        chain.end();
        return find_check(of_chain.all({chain.slot, true, chain.slot}, OutcomeWindow{8}), "proposals");
    };
    EXPECT_TRUE(propose(std::nullopt, true).ok);
    EXPECT_EQ(propose(duties::MissedReason::kSigningFailed, true).detail, "the last 2 payloads failed; slot 82: why");
    EXPECT_TRUE(propose(std::nullopt, false).ok);
}

TEST_F(OutcomeChecksTest, SyncCommitteeMessagesCountFromTheThirdFailedSlot_UntilOneSucceeds) {
    const auto send = [this](std::uint64_t slot, std::optional<duties::MissedReason> reason) {
        duties::DutyReport report;
        report.kind = duties::DutyKind::kSyncMessage;
        report.slot = Slot{slot};
        report.due = 2;
        report.done = reason ? 1 : 2;
        if (reason) report.miss(*reason, 1, "why");
        add(report);
        return at(slot, "sync_committee");
    };
    for (const std::uint64_t slot : {7U, 10U, 11U, 11U})
        EXPECT_TRUE(send(slot, duties::MissedReason::kPublishFailed).ok) << slot;
    const HealthCheck third = send(12, duties::MissedReason::kSigningFailed);
    EXPECT_FALSE(third.ok);
    EXPECT_FALSE(moves_duty(third.impact()));
    EXPECT_EQ(third.detail, "sync committee messages were missed in the last 3 slots; 1 of 2 in slot 12: why");
    EXPECT_FALSE(at(14, "sync_committee").ok);
    EXPECT_TRUE(at(15, "sync_committee").ok);
    EXPECT_TRUE(send(13, std::nullopt).ok);
    for (const std::uint64_t slot : {14U, 15U, 16U}) EXPECT_TRUE(send(slot, duties::MissedReason::kFenced).ok) << slot;
}

TEST_F(OutcomeChecksTest, ReplacedInstanceReportsItsLossUntilTheEndOfTheNextEpoch) {
    OutcomeWindow window{8, Slot{10}};
    const std::vector<SlotFigures> lost{{.slot = Slot{16}, .later_blocks = 2, .published = 3},
                                        {.slot = Slot{17}, .later_blocks = 2, .published = 3}};
    window.update(lost, Slot{19});
    const auto off_duty = [&](std::uint64_t slot) { return checks.all({Slot{slot}, false, Slot{slot}}, window); };
    EXPECT_TRUE(find_check(off_duty(31), "inclusion").ok);
    EXPECT_FALSE(find_check(off_duty(31), "missed_attestations").ok);
    EXPECT_THAT(find_check(off_duty(31), "missed_attestations").detail, HasSubstr("none of the 6 attestations"));
    EXPECT_TRUE(find_check(off_duty(32), "missed_attestations").ok);
}

using OutcomeEngineTest = EngineFixture;

TEST_F(OutcomeEngineTest, RefusalsAreSafetyStops_AndNoFailureOfThisInstance) {
    for (std::uint64_t index = 0; index < kKeys; ++index) quorum.refused.insert(key_of(index));
    begin();
    go_to(20, 0s);
    EXPECT_FALSE(find_check(engine->checks(), "refusals").ok);
    EXPECT_TRUE(find_check(engine->checks(), "last_duties").ok);
    // A record that an attestation from epoch 3 to epoch 4 would surround.
    go_to(32, 0s);
    quorum.conflicting = {Epoch{4}, Epoch{3}, {}};
    go_to(35, 0s);
    EXPECT_THAT(find_check(engine->checks(), "locked_out").detail,
                HasSubstr("epoch 4 or a later one must be justified first, and this chain has justified epoch 3"));
    EXPECT_TRUE(find_check(engine->checks(), "last_duties").ok);
}

}  // namespace
}  // namespace holdfast::validator
