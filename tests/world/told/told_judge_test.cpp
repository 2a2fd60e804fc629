// The recordings are written out here, and no program runs.
#include "tests/world/told/told_judge.hpp"

#include <gtest/gtest.h>

#include <numeric>

#include "tests/world/judge/messages.hpp"
#include "tests/world/machine_faults.hpp"
#include "tests/world/told/told_scenarios.hpp"

namespace holdfast::world {
namespace {

// A pair with a witness and an attestation in every slot. By default the secondary's machine is off in slots 40 to 63, and the
// primary reports that correctly.
struct ToldJudgeTest : testing::Test {
    static constexpr std::uint64_t kEndSlot = 96;
    std::string faults = "power-cut:2@40+24";
    Recording recording;
    Recording::Problem problem{"machine_down", "the secondary's machine"};

    ToldJudgeTest() {
        std::vector<std::uint64_t> keys(Scenario{}.keys);
        std::iota(keys.begin(), keys.end(), 0);
        recording.acts.push_back({Act::Kind::kLoadKeys, start_of(kInstallSlot), start_of(kInstallSlot), 3, keys});
        for (std::uint64_t slot = kFirstSlot; slot < kEndSlot; ++slot) {
            recording.duties.push_back({slot, slot % 8, false, true, 0, 0, slot + 1});
            recording.publications[0].push_back(start_of(slot));
            const std::vector<Recording::Problem> causes(slot >= 40 && slot < 64 ? 1 : 0, problem);
            for (const std::size_t instance : {0U, 1U})
                recording.reports.push_back({start_of(slot), instance, causes, "Repair it.", false, causes});
        }
        notify(46, "open");
        notify(68, "resolved");
    }

    Recording::Notification& notify(std::uint64_t slot, const std::string& state, std::size_t sender = 0) {
        const auto later =
            std::ranges::upper_bound(recording.notifications, start_of(slot), {}, &Recording::Notification::time);
        const std::string body = "The validators are working. Check " + problem.machine + ".";
        return *recording.notifications.insert(later, {start_of(slot), state == "open", body, false, sender, "check", state,
                                                       problem.code, problem.machine, problem.subject, body});
    }
    Recording::Notification& warning() { return recording.notifications.front(); }
    Recording::Notification& all_clear() { return recording.notifications.back(); }
    Recording::Report& report(std::uint64_t slot, std::size_t instance) {
        return recording.reports.at(2 * (slot - kFirstSlot) + instance);
    }
    void state_effect(const std::string& sentence) { warning().body = sentence + ". Check " + problem.machine + "."; }
    void lose(std::uint64_t first, std::uint64_t end) {
        for (std::uint64_t slot = first; slot < end; ++slot) recording.duties.at(slot - kFirstSlot).done = false;
    }
    [[nodiscard]] Scenario scenario() const {
        return parse_scenario("epochs=8 installed=1 protectors=3 " + faults).value_or(Scenario{});
    }
    [[nodiscard]] std::string verdict() const { return kind_of(judge_told(scenario(), recording).violation); }
    [[nodiscard]] std::string verdict_among_faults() const {
        const Scenario complete = with_effects(scenario());
        return kind_of(judge_messages(Facts{complete, recording}));
    }
};

TEST_F(ToldJudgeTest, ALastingFault_NeedsATimelyWarning) {
    EXPECT_EQ(verdict(), "");
    warning().time = start_of(56);
    EXPECT_EQ(verdict(), "told: late warning");
    recording.notifications.clear();
    EXPECT_EQ(verdict(), "told: no message");
}

TEST_F(ToldJudgeTest, AFaultThatNobodyCanSeeOrReport_NeedsNoMessage) {
    recording.notifications.clear();
    for (const char* excused : {"lost-sync:2@40+24", "power-cut:7@40+24", "late-address:7@40+24"}) {
        faults = excused;
        EXPECT_EQ(verdict(), "") << excused;
    }
    faults = "lost-sync:1@40+24";
    EXPECT_EQ(verdict(), "told: no message");
}

TEST_F(ToldJudgeTest, ASecondWarning_MustBeWorse) {
    notify(48, "open");
    EXPECT_EQ(verdict(), "told: too many messages");
    recording.notifications[1].critical = true;
    EXPECT_EQ(verdict(), "");
    notify(69, "resolved");
    EXPECT_EQ(verdict(), "told: too many messages");
}

TEST_F(ToldJudgeTest, BothInstancesMayWarn_OnlyIfTheyAreCutOff) {
    notify(48, "open", 1);
    EXPECT_EQ(verdict(), "told: too many messages");
    faults = "cut-links:18@40+24";
    EXPECT_EQ(verdict(), "");
    recording.notifications[1].sender = 0;
    EXPECT_EQ(verdict(), "told: too many messages");
}

TEST_F(ToldJudgeTest, AnAllClear_FollowsTheEndAndMatchesItsWarning) {
    all_clear().sender = 1;
    EXPECT_EQ(verdict(), "");
    all_clear().time = start_of(60);
    EXPECT_EQ(verdict(), "told: early all-clear");
    faults = "false-slashing:2@40+24x1";
    EXPECT_EQ(verdict(), "");
    faults = "power-cut:2@40+24";
    all_clear().time = start_of(74);
    EXPECT_EQ(verdict(), "told: no all-clear");
    report(70, 1).causes = {problem};
    EXPECT_EQ(verdict(), "");
    all_clear().code = "clock";
    EXPECT_EQ(verdict(), "told: needless message");
}

TEST_F(ToldJudgeTest, AWarning_NamesTheFaultyMachine) {
    warning().subject = all_clear().subject = "p3";
    EXPECT_EQ(verdict(), "told: wrong machine");
    warning().subject = all_clear().subject = "p2";
    EXPECT_EQ(verdict(), "");
    faults = "power-cut:4@40+24";
    EXPECT_EQ(verdict(), "told: wrong machine");
    faults = "power-cut:2@40+24";
    warning().body = "The validators are working.";
    EXPECT_EQ(verdict(), "told: wrong machine");
}

TEST_F(ToldJudgeTest, EverySurface_NamesTheSameCause) {
    const Recording::Report right = report(60, 1);
    report(60, 1).causes.front().code = "clock";
    EXPECT_EQ(verdict(), "told: different causes");
    faults = "stuck:2@40+24";
    EXPECT_EQ(verdict(), "");
    (report(60, 1) = right).metric = std::vector<Recording::Problem>{};
    EXPECT_EQ(verdict(), "told: different causes");
    (report(60, 1) = right).action = "Check the witness.";
    EXPECT_EQ(verdict(), "told: different causes");
}

TEST_F(ToldJudgeTest, AReportOfAMissedBlock_NeedsOne) {
    Recording::Notification& missed = notify(50, "");
    missed.event = "proposal";
    missed.alarming = true;
    EXPECT_EQ(verdict(), "told: needless message");
    recording.orphaned_proposals.push_back({49, 0, true});
    EXPECT_EQ(verdict(), "");
}

TEST_F(ToldJudgeTest, ProblemsThatEndedBeforeDelivery_BecomeOneSummary) {
    faults = "internet-outage:3@40+11";
    warning().time = all_clear().time;
    EXPECT_EQ(verdict(), "told: no summary");
    recording.notifications.clear();
    notify(52, "summary");
    EXPECT_EQ(verdict(), "");
    notify(52, "summary", 1);
    EXPECT_EQ(verdict(), "told: too many messages");
}

TEST_F(ToldJudgeTest, TheStatedEffect_AgreesWithTheChain) {
    for (const char* sentence :
         {"The validators are not working", "The validators may not be working", "The validators are missing duties",
          "Some validators are not working", "All validators have exited"}) {
        state_effect(sentence);
        EXPECT_EQ(verdict(), "told: wrong effect") << sentence;
    }
    state_effect("A check fails");
    EXPECT_EQ(verdict(), "told: malformed message");
    lose(40, 50);
    state_effect("The validators are not working");
    EXPECT_EQ(verdict(), "");
    state_effect("The validators are working, but there is no standby");
    EXPECT_EQ(verdict(), "told: wrong effect");
}

TEST_F(ToldJudgeTest, AmongFaults_OnlyUnpublishedAttestationsRefuteThatValidatorsWork) {
    lose(36, 50);
    EXPECT_EQ(verdict_among_faults(), "");
    recording.publications[0].clear();
    EXPECT_EQ(verdict_among_faults(), "told: wrong effect");
    faults += " isolate:1@33+12";
    EXPECT_EQ(verdict_among_faults(), "");
}

TEST_F(ToldJudgeTest, LossesBeforeAnAcceptanceAndAfterALaterFault_DoNotRefuteThatValidatorsWork) {
    lose(36, 52);
    recording.publications[0].clear();
    const auto remove_duty = [this](std::uint64_t slot) {
        std::erase_if(recording.duties, [slot](const Recording::Duty& duty) { return duty.slot == slot; });
    };
    remove_duty(46);
    remove_duty(47);
    faults = "other-branch:1@47.5+20";
    EXPECT_EQ(verdict_among_faults(), "told: wrong effect") << "nothing was repaired";
    recording.acts.push_back({Act::Kind::kAcceptBranch, start_of(44), start_of(44), 1});
    EXPECT_EQ(verdict_among_faults(), "told: wrong effect") << "an attestation was lost after the acceptance";
    remove_duty(44);
    remove_duty(45);
    EXPECT_EQ(verdict_among_faults(), "");
    faults = "other-branch:1@48.5+20";
    EXPECT_EQ(verdict_among_faults(), "told: wrong effect") << "an attestation was lost before the fault";
    faults = "other-branch:1@45.5+20";
    EXPECT_EQ(verdict_among_faults(), "told: wrong effect") << "the fault preceded the message";
}

TEST_F(ToldJudgeTest, DuringAHold_NothingAdvisesStartingANode) {
    warning().body += " Start the beacon node.";
    report(50, 1).action = "Resync the node.";
    EXPECT_EQ(verdict_among_faults(), "");
    report(50, 1).lists_hold = true;
    EXPECT_EQ(verdict_among_faults(), "told: advice against the runbook");
    report(50, 1).lists_hold = false;
    report(46, 0).lists_hold = report(47, 0).lists_hold = true;
    EXPECT_EQ(verdict_among_faults(), "told: advice against the runbook");
}

TEST(NodeAdvice, IsToldFromProhibitionsAndOtherParts) {
    for (const char* text :
         {"Start the beacon node, or repair the connection to it.", "Repair or restart the primary's execution client",
          "The node on the primary's machine does not respond, so start it.", "Do not wait; resync both nodes."})
        EXPECT_TRUE(advises_node_start(text)) << text;
    for (const char* text :
         {"Do not start, restart or resync a node.", "A restart of the node can make it worse.",
          "Start the protector beside the node.", "The witness is down. Start it.", "Stop the wrong beacon node."})
        EXPECT_FALSE(advises_node_start(text)) << text;
}

TEST(ToldScenarios, AreValidAndDistinct) {
    std::set<std::string> distinct;
    for (const SingleFault& one : told_scenarios()) {
        EXPECT_EQ(why_invalid(one.scenario), "") << one.name;
        distinct.insert(to_text(one.scenario));
    }
    EXPECT_EQ(distinct.size(), 5 + 4 * single_faults().size());
}

}  // namespace
}  // namespace holdfast::world
