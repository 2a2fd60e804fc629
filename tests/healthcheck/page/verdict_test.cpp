// Goal: the first lines of `holdfast status` are green only while every active validator signs and a failure would be covered.
#include "healthcheck/page/verdict.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "healthcheck/other_instance.hpp"
#include "healthcheck/pair/rules.hpp"
#include "healthcheck/problems/own_problems.hpp"
#include "healthcheck/problems/problem_list.hpp"
#include "healthcheck/problems/timers.hpp"
#include "shared/health/problems.hpp"
#include "tests/healthcheck/page/some_status.hpp"

namespace holdfast::healthcheck {
namespace {

using testing::HasSubstr;
using testing::StartsWith;

Verdict verdict_for(StatusDocument status, std::size_t signers = 4, std::size_t held_back = 0) {
    if (!status.health.performance) status.health.performance.emplace().able = true;
    describe_signing(status.health, signers, held_back);
    status.problems = find_problems(status);
    return verdict_of(status);
}

StatusDocument failing(std::string_view check, bool full = true) {
    Checks checks{1, 1};
    checks.sample({{health::find_row(check)->id, false, "why", validator::total_if(full)}}, {});
    StatusDocument status = some_status();
    status.health.checks = checks.all();
    return status;
}

TEST(StatusVerdict, HealthyPair) {
    const Verdict verdict = verdict_for(some_status());
    EXPECT_TRUE(verdict.signing && verdict.failover_ready);
    EXPECT_EQ(verdict.signing_text, "yes, by alpha, for 4 active validators");
    EXPECT_EQ(verdict.action, "");
}

TEST(StatusVerdict, EveryStop_IsNotGreenAndHasItsRemedy) {
    for (const health::CheckRow& row : health::check_rows()) {
        // A difference stops only a takeover.
        if (!row.stop || row.id == Check::kConfiguration) continue;
        const Verdict verdict = verdict_for(failing(row.name));
        EXPECT_FALSE(verdict.signing) << row.name;
        EXPECT_THAT(verdict.action, HasSubstr(std::string{row_of(health::default_problem(row.id)).action})) << row.name;
    }
}

TEST(StatusVerdict, EveryProblemThatCostsDuties_EndsTheWorkingState_AlsoBehindAMoreUrgentOne) {
    for (const health::ProblemRow& row : health::problem_rows()) {
        if (row.code == health::ProblemCode::kFailedOnDuty || row.code == health::ProblemCode::kIsolated) continue;
        StatusDocument status = some_status();
        status.problems = {{.code = health::ProblemCode::kFeesBurned, .severity = health::Severity::kCritical},
                           {.code = row.code, .effect = row.effect}};
        const Verdict verdict = verdict_of(status);
        EXPECT_EQ(verdict.state == SigningState::kWorking, row.effect < health::Effect::kSomeLost) << row.name;
        EXPECT_EQ(verdict.state == SigningState::kStopped, row.effect == health::Effect::kStopped) << row.name;
        EXPECT_EQ(verdict.signing_text.starts_with("NO: "), row.effect == health::Effect::kStopped) << row.name;
    }
}

TEST(StatusVerdict, AStandbyWithAProblemThatWouldStopItsDutiesIsNotReady) {
    StatusDocument status = installed_status();
    status.other_problems = {Problem{health::ProblemCode::kStalled}};
    EXPECT_TRUE(verdict_for(status).signing);
    EXPECT_EQ(verdict_for(status).failover_text, "NOT READY: secondary would miss duties");
}

TEST(StatusVerdict, APoorOutcomeIsNotWorking_UnlessAReportedOutageExplainsIt) {
    StatusDocument status = some_status();
    validator::Outcome& outcome = status.health.performance.emplace().progress.outcome.emplace();
    outcome.last_slot = Slot{40};
    outcome.poor = true;
    LossWatch losses;
    const auto state = [&] {
        losses.update(status);
        status.facts.recurring_losses = losses.recurring();
        return verdict_for(status).state;
    };
    EXPECT_EQ(state(), SigningState::kLosing);
    status.problems = {{.code = health::ProblemCode::kNodeDown, .effect = health::Effect::kStopped, .due = true}};
    losses.update(status);
    status.problems.clear();
    EXPECT_EQ(state(), SigningState::kWorking);
    outcome.last_slot = Slot{41};
    EXPECT_EQ(state(), SigningState::kLosing);
}

TEST(StatusVerdict, TheReasonsOfMissesAreInWords) {
    StatusDocument status = some_status();
    validator::Outcome& outcome = status.health.performance.emplace().progress.outcome.emplace();
    outcome.due = 3;
    outcome.missed = {{"below_floor", 3}};
    EXPECT_THAT(verdict_for(status).duties_text, HasSubstr("missed: 3 because the protectors' records may be incomplete"));
}

TEST(StatusVerdict, SomeValidators_AreToldFromAll) {
    EXPECT_EQ(verdict_for(failing("halts")).signing_text, "NO: validators are halted");
    EXPECT_EQ(verdict_for(failing("halts", false)).signing_text, "NOT FOR ALL VALIDATORS: validators are halted");
    EXPECT_THAT(verdict_for(some_status(), 3, 1).signing_text, StartsWith("NOT YET FOR ALL VALIDATORS: 1 of 4"));
    EXPECT_FALSE(verdict_for(some_status(), 0, 0).signing);
}

// The details of these checks mention halts: of replaced key shares, moved keys and slashed validators.
TEST(StatusVerdict, AdviceToLift_NamesItsExceptions) {
    for (const char* check : {"cluster_nodes", "doppelganger", "slashing", "refusals"})
        EXPECT_THAT(verdict_for(failing(check)).action, testing::Not(HasSubstr("protection lift"))) << check;
    EXPECT_THAT(verdict_for(failing("halts")).action, HasSubstr("Never lift the halt of a moved key"));
    EXPECT_THAT(verdict_for(failing("refusals")).action, HasSubstr("look for another client"));
}

TEST(StatusVerdict, Failover_NeedsAStandbyAndASpareProtector) {
    StatusDocument status = some_status();
    status.protectors[2].reachable = false;
    EXPECT_THAT(verdict_for(status).failover_text, StartsWith("AT RISK"));
    status.other = OtherInstance{"beta", false, false, false};
    status.decision_if_stuck = Reason::kStandbyNotReady;
    EXPECT_EQ(verdict_for(status).failover_text, "NOT READY: beta cannot take over");
    status.health.paused = true;
    EXPECT_THAT(verdict_for(status).action, StartsWith("Paused"));
    status.health.paused_until = status.now + std::chrono::hours{1};
    EXPECT_EQ(verdict_for(status).action, "") << "announced maintenance";
    EXPECT_FALSE(verdict_for(status).failover_ready);
}

TEST(StatusVerdict, Failover_IsReadyOnlyIfTheRulesWouldMoveDuty) {
    StatusDocument status = some_status();
    for (const RuleRow& row : rule_rows()) {
        status.decision_if_stuck = row.reason;
        EXPECT_EQ(verdict_for(status).failover_ready, row.step == Step::kMove) << row.name;
    }
}

TEST(StatusVerdict, WaitingStandby_NeedsNoActionAtEitherInstance) {
    StatusDocument status = some_status();
    CheckState wait{"doppelganger", true, status.now, "1 key is waiting"};
    wait.planned_until = status.now + std::chrono::minutes{10};
    status.other = OtherInstance{"beta", true, false, false};
    status.other_health = HealthSummary{.checks = {wait}};
    status.other_problems = find_check_problems(status.other_health->checks, false, status.now);
    status.comparison.peer.deficit.kind = Deficit::Kind::kKeys;
    EXPECT_EQ(verdict_for(status).action, "");
    EXPECT_EQ(verdict_for(status).failover_text,
              "NOT READY: beta cannot take over; its doppelganger check ends by 10:40:00 UTC");
    status.other_health->checks.push_back({"clock", false, status.now, "2 s behind the nodes"});
    status.other_problems = find_check_problems(status.other_health->checks, false, status.now);
    EXPECT_THAT(verdict_for(status).action, HasSubstr("the clock is wrong"));

    StatusDocument standby = some_status();
    standby.health.on_duty = false;
    standby.health.checks.push_back(wait);
    standby.other = OtherInstance{"alpha", true, true, true};
    standby.comparison.ours.deficit.kind = Deficit::Kind::kKeys;
    EXPECT_EQ(verdict_for(standby).action, "");
    EXPECT_THAT(verdict_for(standby).failover_text, HasSubstr("its doppelganger check ends by 10:40:00 UTC"));
}

TEST(StatusVerdict, AStandbyShowsWhatThePrimaryReports_OnlyWhileItResponds) {
    StatusDocument status = some_status();
    HealthDocument primary = status.health;
    describe_signing(primary, 0, 4);
    status.health.on_duty = false;
    status.peer.emplace().health = parse_health(render(primary)).value();
    status.peer->last_poll.outcome = Poll::Outcome::kAnswered;
    EXPECT_THAT(verdict_for(status).signing_text, StartsWith("NOT YET: 4 of 4"));
    status.peer->last_poll.outcome = Poll::Outcome::kSilent;
    EXPECT_THAT(verdict_for(status).signing_text, StartsWith("NOT CONFIRMED"));
}

TEST(StatusVerdict, APauseAtOneInstanceNeedsAction) {
    StatusDocument status = some_status();
    PeerDocument& peer = status.peer.emplace();
    peer.health.emplace(status.health).paused = true;
    peer.last_poll.outcome = Poll::Outcome::kAnswered;
    EXPECT_THAT(verdict_for(status).action, StartsWith("Only the primary is paused"));
}

TEST(StatusVerdict, AdviceAboutTheSetupIsNoAction) {
    StatusDocument status = some_status();
    status.facts.lacks_notifications = true;
    EXPECT_EQ(verdict_for(status).action, "");
    status.facts.proposers.keys_without_fee_recipient = 1;
    EXPECT_THAT(verdict_for(status).action, HasSubstr("1 key has no fee recipient"));
}

TEST(StatusVerdict, AStandbyWhoseNodeRefusesPublicationsIsNotReady) {
    StatusDocument status = installed_status();
    status.other_problems = {Problem{health::ProblemCode::kNodeRefusesMessages}};
    EXPECT_FALSE(verdict_for(status).failover_ready);
}

TEST(StatusVerdict, AnyNumberOfFailuresFitsIntoAPoll) {
    const std::string text(2000, '\n');
    PairReport report;
    report.health.emplace().checks.assign(40, {.name = "clock", .since = {}, .detail = text, .remedy = text});
    EXPECT_LT(render(report).size(), 4500U);
}

TEST(StatusVerdict, ABrokenLinkIsNoOutage) {
    StatusDocument status = some_status();
    status.comparison.by_heartbeats = true;
    EXPECT_EQ(verdict_for(status).action, "") << "the secondary has not said that the link is down";
    status.other.value().redundancy = Redundancy::kUnconfirmed;
    const std::string at_primary = verdict_for(status).action;
    EXPECT_THAT(at_primary, StartsWith("The secondary cannot connect to the primary"));
    status.peer.emplace();
    status.health.on_duty = false;
    status.other = OtherInstance{"beta", false, false, false};
    status.other_performs = true;
    EXPECT_EQ(verdict_for(status).action, at_primary);
    EXPECT_TRUE(verdict_for(status).signing);
}

TEST(StatusVerdict, OneMissedAttestationAndItsAggregateNeedNoAction) {
    StatusDocument status = some_status();
    status.slots[0].missed = {{duties::DutyKind::kAggregation, duties::MissedReason::kNoAggregate, 1, ""}};
    EXPECT_EQ(verdict_for(status).action, "");
    status.slots[0].missed.push_back({duties::DutyKind::kAttestation, duties::MissedReason::kPublishFailed, 1, ""});
    EXPECT_EQ(verdict_for(status).action, "");
    status.slots[1].missed = status.slots[0].missed;
    EXPECT_THAT(verdict_for(status).action, HasSubstr("2 attestations"));
}

TEST(StatusVerdict, AWaitThatLacksBlocksIsNotTheCause) {
    StatusDocument status = failing("doppelganger");
    status.health.checks.push_back(failing("chain_head").health.checks.front());
    EXPECT_THAT(verdict_for(status, 0, 1).signing_text, HasSubstr("suspended")) << "there is evidence of another signer";
    status.health.checks.front().cause = "chain_head";
    EXPECT_EQ(verdict_for(status, 0, 1).signing_text, "NO: the beacon nodes have no recent block");
}

TEST(StatusVerdict, RefusalsAfterAMoveBetweenBranchesBlameNoOtherClient) {
    StatusDocument status = failing("refusals");
    const auto action = [&status] {
        classify_checks(status.health, status.beacon_nodes, status.now, std::chrono::seconds{384});
        return verdict_for(status).action;
    };
    status.health.checks.push_back({"pair_chain", true, {}, ""});
    EXPECT_THAT(action(), HasSubstr("another client"));
    status.health.checks.back().since = status.now;
    EXPECT_THAT(action(), HasSubstr("The other instance has already attested"));
}

TEST(StatusVerdict, WithoutAnActiveValidator) {
    const WallTime now = some_status().now;
    const WallTime later = now + std::chrono::hours{1};
    const auto line = [now](const StakeSummary& stake) {
        HealthDocument health = some_status().health;
        describe_signing(health, 0, 0);
        describe_inactive(health, stake, now);
        return health.signing_text;
    };
    EXPECT_THAT(line({.by_status = {{"unknown", 1}}}), HasSubstr("the state of each deposit"));
    EXPECT_THAT(line({.first_activation = later}), HasSubstr("activation is at 11:30:00"));
    EXPECT_THAT(line({.last_duty = DutiesEnd{later, true, later}}), HasSubstr("duties follow; keep running until 11:30:00"));
    EXPECT_THAT(line({.last_duty = DutiesEnd{now, false, later}}), HasSubstr("duties may follow"));
    EXPECT_THAT(line({.last_duty = DutiesEnd{now, false, now}}), StartsWith("no longer needed"));
    EXPECT_THAT(line({.by_status = {{"unknown", 1}}, .last_duty = DutiesEnd{now, false, now}}), StartsWith("NOT YET"));
}

TEST(MachineNames, OnlyTheLayoutOfSetupHasRoles) {
    protection::Cluster cluster;
    cluster.members = {{"p1", "https://a:1"}, {"p2", "https://b:1"}, {"p3", "https://c:1"}};
    EXPECT_EQ(MachineNames(cluster, "a").label("p3"), "p3 on the witness");
    EXPECT_EQ(MachineNames(cluster, "0.0.0.0").label("p2"), "p2 on the secondary's machine");
    EXPECT_EQ(MachineNames(cluster, "elsewhere").label("p1"), "p1 on a");
    cluster.members.push_back({"p4", "https://d:1"});
    EXPECT_EQ(MachineNames{cluster}.label("p3"), "p3 on c");
    cluster.members = {{"p1", "https://p1:1"}, {"p2", "https://p2:1"}};
    EXPECT_EQ(MachineNames{cluster}.label("p1"), "p1");
    cluster.members = {{"p1", "https://x-protector-1.x:1"}, {"p2", "https://x-protector-2.x:1"}};
    EXPECT_EQ(MachineNames{cluster}.label("p1"), "p1 on x-protector-1.x");
}

}  // namespace
}  // namespace holdfast::healthcheck
