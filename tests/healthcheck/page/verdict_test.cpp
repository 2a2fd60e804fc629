// Goal: the first lines of `holdfast status` are green only while every active validator signs and a failure would be covered.
#include "healthcheck/page/verdict.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "healthcheck/page/problems.hpp"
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

TEST(StatusVerdict, ASecondaryThatDoesNotReportItsPause_QualifiesTheClaim) {
    StatusDocument status = some_status();
    status.peer.reset();
    status.other.value().redundancy = Redundancy::kUnknown;
    EXPECT_THAT(verdict_for(status).failover_text, HasSubstr("unless holdfast status shows a pause there"));
    status.other.value().redundancy = Redundancy::kReady;
    EXPECT_THAT(verdict_for(status).failover_text, testing::EndsWith("can take over"));
}

TEST(StatusVerdict, EveryStop_IsNotGreenAndHasItsRemedy) {
    for (const health::CheckRow& row : health::check_rows()) {
        if (!row.stop) continue;
        const Verdict verdict = verdict_for(failing(row.name));
        EXPECT_FALSE(verdict.signing) << row.name;
        // The alarm's own text says what to do.
        if (row.name == "alarm") continue;
        EXPECT_THAT(verdict.action, HasSubstr(std::string{row.advice})) << row.name;
    }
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
    EXPECT_EQ(verdict_for(status).failover_text, "NOT READY: beta cannot take over");
    status.health.paused = true;
    EXPECT_THAT(verdict_for(status).action, StartsWith("Paused"));
    status.health.paused_until = status.now + std::chrono::hours{1};
    EXPECT_EQ(verdict_for(status).action, "") << "announced maintenance";
    EXPECT_FALSE(verdict_for(status).failover_ready);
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

}  // namespace
}  // namespace holdfast::healthcheck
