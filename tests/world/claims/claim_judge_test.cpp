#include "tests/world/claims/claim_judge.hpp"

#include <gtest/gtest.h>

#include "tests/world/claims/notices.hpp"
#include "tests/world/claims/shapes.hpp"

namespace holdfast::world {
namespace {

// One validator attests in slots 37, 45, 53 and so on. The operator acts in slot 40.
struct ClaimJudge : testing::Test {
    Scenario scenario;
    Recording recording;
    ClaimRecord record;

    ClaimJudge() {
        scenario.keys = 1;
        scenario.epochs = 30;
        recording.acts.push_back({Act::Kind::kLoadKeys, start_of(kInstallSlot), start_of(kInstallSlot), 3, {0}});
        for (std::uint64_t slot = kFirstSlot; slot < scenario.end_slot(); ++slot) {
            recording.block_slots.push_back(slot);
            if (slot % kSlotsPerEpoch == 5) recording.duties.push_back({slot, 0, false, true, 0, 0, slot + 1});
        }
        record.time = start_of(40);
        record.first_slot = 40;
        record.end_slot = 50;
        record.repaired = start_of(50);
        record.end = start_of(scenario.end_slot());
        record.pings = {start_of(56)};
    }

    void lose(std::uint64_t slot) { *std::ranges::find(recording.duties, slot, &Recording::Duty::slot) = {slot}; }
    void notify(const std::string& state, const std::string& code, const std::string& machine, std::size_t sender = 0) {
        recording.notifications.push_back(
            {record.time, state == "open" || state.empty(), "", false, sender, "", state, code, machine});
    }
    [[nodiscard]] std::string verdict(std::uint64_t lost_anyway = 0) const {
        return kind_of(judge_claims(scenario, recording, record, lost_anyway).violation);
    }
};

TEST_F(ClaimJudge, TheOnlyAttestationDecides) {
    for (const Claim claim : {Claim::kNoAction, Claim::kFailover, Claim::kDrill}) {
        record.drawn = {claim};
        EXPECT_EQ(verdict(), "");
    }
    lose(45);
    for (const Claim claim : {Claim::kNoAction, Claim::kFailover, Claim::kDrill}) {
        record.drawn = {claim};
        EXPECT_EQ(verdict(), "claim: " + name_of(claim));
    }
}

TEST_F(ClaimJudge, AFailureMayCostASlotButARebootMayNot) {
    recording.head_votes.push_back({41, 0, 0, true, false});
    record.drawn = {Claim::kFailover};
    EXPECT_EQ(verdict(), "");
    record.drawn = {Claim::kRestart};
    EXPECT_EQ(verdict(), "claim: restart");
    EXPECT_EQ(verdict(1), "");
}

TEST_F(ClaimJudge, SilenceDoesNotPass) {
    record.pings = {start_of(90)};
    EXPECT_EQ(verdict(), "claim: pings-resume");
    record.withheld = {{Claim::kDrill, 1}};
    EXPECT_EQ(verdict(), "claim: drill");
}

TEST_F(ClaimJudge, APingNeedsARecentInclusion) {
    record.pings = {start_of(66), record.end};
    lose(61);
    EXPECT_EQ(verdict(), "");
    lose(53);
    lose(45);
    EXPECT_EQ(verdict(), "claim: ping");
}

TEST_F(ClaimJudge, EachWarningNeedsItsOwnAllClear) {
    notify("", "", "");
    notify("open", "clock", "the primary's machine");
    notify("open", "clock", "the secondary's machine");
    notify("resolved", "clock", "the primary's machine", 1);
    notify("resolved", "machine_down", "the secondary's machine");
    notify("summary", "machine_down,clock_other", "");
    EXPECT_EQ(verdict(), "claim: all-clear");
    notify("resolved", "clock", "the secondary's machine");
    EXPECT_EQ(verdict(), "");
}

TEST_F(ClaimJudge, AnAllClearUnderAnotherCodeMustNameTheWarningsFault) {
    notify("open", "node_late", "the primary's machine");
    recording.notifications.back().faults = "12";
    notify("resolved", "node_down", "both machines");
    recording.notifications.back().faults = "2,123";
    EXPECT_EQ(verdict(), "claim: all-clear");
    recording.notifications.back().faults = "2,12";
    EXPECT_EQ(verdict(), "");
}

TEST(ClaimTrials, AreValidAndReplayFromTheirText) {
    std::size_t one_validator = 0;
    for (std::uint64_t seed = 1; seed <= 500; ++seed) {
        const ClaimTrial trial = claim_trial_of(generate_for_claims(seed));
        EXPECT_EQ(why_invalid(lasting_conditions(trial).scenario), "") << seed;
        EXPECT_EQ(parse_claim_trial(to_text(trial)).value_or(ClaimTrial{}).instant, trial.instant) << seed;
        one_validator += trial.scenario.active_keys() == 1 ? 1U : 0U;
    }
    EXPECT_GE(3 * one_validator, 500U);
    for (const char* text : {"claim=unknown", "instant=3", "instant=40x", "target=2", "target=-1"})
        EXPECT_FALSE(parse_claim_trial(text)) << text;
}

}  // namespace
}  // namespace holdfast::world
