// The status page lists each problem with its remedy, urgent ones first. Each test breaks one thing in a healthy status.
#include "healthcheck/page/problems.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "tests/healthcheck/page/some_status.hpp"

namespace holdfast::healthcheck {
namespace {

using page::Problem;
using std::chrono::seconds;
using testing::HasSubstr;
using testing::IsEmpty;
using testing::SizeIs;

Problem only(const StatusDocument& status) {
    std::vector<Problem> problems = find_problems(status);
    std::erase_if(problems, [](const Problem& problem) { return problem.consequence; });
    EXPECT_THAT(problems, SizeIs(1));
    return problems.empty() ? Problem{} : problems.front();
}

TEST(Problems, NoneWhileHealthy) {
    StatusDocument status = some_status();
    EXPECT_THAT(find_problems(status), IsEmpty());
    status.other.reset();
    EXPECT_THAT(find_problems(status), IsEmpty()) << "a single instance is not a problem";
}

TEST(Problems, FailingChecksHaveAdvice) {
    StatusDocument status = some_status();
    status.health.checks[1] = {"clock", false, status.now, "2 s behind the nodes", true, false};
    const Problem problem = only(status);
    EXPECT_TRUE(problem.urgent);
    EXPECT_EQ(problem.what, "the clock is wrong");
    EXPECT_EQ(problem.detail, "2 s behind the nodes");
    EXPECT_THAT(problem.advice, HasSubstr("chronyc"));
    status.health.checks[1].last_sample_good = true;
    EXPECT_THAT(only(status).detail, HasSubstr("recovered"));
    status.health.checks[1].moves_duty = false;
    EXPECT_FALSE(only(status).urgent);
}

TEST(Problems, EveryDocumentedCheckHasASummaryAndAdvice) {
    for (const health::CheckRow& row : health::check_rows()) {
        EXPECT_EQ(health::find_row(row.name), &row);
        EXPECT_FALSE(row.what.empty() || row.advice.empty() || row.passes.empty()) << row.name;
    }
    EXPECT_EQ(health::find_row("nothing"), nullptr);
}

TEST(Problems, TheAlarmIsFirst) {
    StatusDocument status = some_status();
    status.protectors[0].reachable = false;
    status.health.paused = true;
    status.alarm = "NO INSTANCE IS ON DUTY since 10:00:00: paused; holdfast resume ends the pause";
    const std::vector<Problem> problems = find_problems(status);
    ASSERT_THAT(problems, SizeIs(2));
    EXPECT_TRUE(problems[0].urgent);
    EXPECT_EQ(problems[0].detail, status.alarm);
}

TEST(Problems, PauseShowsItsEnd) {
    StatusDocument status = some_status();
    status.health.paused = true;
    EXPECT_THAT(only(status).detail, HasSubstr("until an operator resumes it"));
    status.health.paused_until = status.now + seconds{3600};
    EXPECT_THAT(only(status).detail, HasSubstr("until 11:30:00"));
    EXPECT_THAT(only(status).advice, HasSubstr("holdfast resume"));
}

TEST(Problems, NoStandbyReady) {
    StatusDocument status = some_status();
    status.other = OtherInstance{"beta", false, false, false};
    EXPECT_THAT(only(status).what, HasSubstr("beta does not respond"));
    status.other->answers = true;
    EXPECT_THAT(only(status).what, HasSubstr("beta is not ready to take over"));
    status.health.on_duty = false;
    EXPECT_THAT(find_problems(status), IsEmpty()) << "only the instance on duty reports a missing standby";
}

TEST(Problems, SplitIsNamedInsteadOfTheMissingStandby) {
    StatusDocument status = some_status();
    status.health.checks = {{"standby", false, {}, "not ready"}, {"pair_chain", false, {}, "two heads"}};
    for (const bool ready : {false, true}) {
        status.other = OtherInstance{"beta", true, false, ready};
        EXPECT_EQ(only(status).id, "pair_chain");
    }
}

TEST(Problems, SecondaryWithAnUnresponsivePrimary) {
    StatusDocument status = some_status();
    status.health.on_duty = false;
    status.health.rules_state = "suspecting";
    status.other = OtherInstance{"alpha", false, false, false};
    status.peer = PeerDocument{};
    status.peer->last_poll.sentence = "connection refused";
    status.seen = "alpha was last seen 0.2 s ago, on duty and healthy";
    const Problem problem = only(status);
    EXPECT_EQ(problem.what, "alpha does not respond");
    EXPECT_THAT(problem.detail, testing::AllOf(HasSubstr("connection refused"), HasSubstr("last seen 0.2 s ago")));
    status.health.state = "starting";
    EXPECT_THAT(find_problems(status), IsEmpty()) << "it has not polled yet";
}

TEST(Problems, SecondaryShowsTheFailingChecksOfThePrimaryOnDuty) {
    StatusDocument status = some_status();
    HealthDocument primary = status.health;
    primary.checks = {{"sync_committee", false, status.now, "missed in 11 slots"}, {"standby", false, status.now, "not ready"}};
    status.health.on_duty = false;
    status.peer = PeerDocument{};
    status.peer->health = primary;
    EXPECT_THAT(find_problems(status), IsEmpty()) << "without a response, the document is out of date";
    status.peer->last_poll.outcome = Poll::Outcome::kAnswered;
    const Problem problem = only(status);
    EXPECT_EQ(problem.what, "sync committee messages keep failing");
    EXPECT_EQ(problem.machine, "the primary's machine");
    EXPECT_EQ(problem.detail, "missed in 11 slots");
}

TEST(Problems, ProtectorsAndNodes) {
    StatusDocument status = some_status();
    status.protectors[2].reachable = false;
    status.protectors[2].detail = "connection refused";
    EXPECT_EQ(only(status).what, "Protector p3 is unreachable");
    status.protectors[2] = some_protector("p3", seconds{0});
    status.protectors[2].attests_from = status.now + seconds{60};
    EXPECT_THAT(only(status).advice, HasSubstr("attestations again from 10:31:00"));
    status.protectors[2].attests_from.reset();
    status.protectors[2].twin = "10.0.0.9";
    EXPECT_TRUE(only(status).urgent);
    status.protectors[2].twin.clear();
    status.beacon_nodes[0] = {0, "http://key:secret@node", beacon::Fitness::kBehind, "4 slots behind", Slot{38}, 40, "v1"};
    EXPECT_THAT(only(status).what, testing::AllOf(HasSubstr("node"), testing::Not(HasSubstr("secret"))));
}

TEST(Problems, ExpiringCertificates) {
    StatusDocument status = some_status();
    status.certificate.expires = status.now + std::chrono::days{31};
    EXPECT_THAT(find_problems(status), IsEmpty());
    status.certificate.expires = status.now + std::chrono::days{9};
    EXPECT_THAT(only(status).what, HasSubstr("certificate expires in 9 days"));
    EXPECT_FALSE(only(status).urgent);
    status.certificate.expires = status.now;
    EXPECT_TRUE(only(status).urgent);
    status.certificate = {{}, {}, "instance.pem: no such file"};
    EXPECT_THAT(only(status).detail, HasSubstr("no such file"));
}

TEST(Problems, MissedDutiesOfAllKindsAreOneProblem) {
    StatusDocument status = some_status();
    const MissedInSlot missed{duties::DutyKind::kAttestation, duties::MissedReason::kNoQuorum, 2, "p1 is silent"};
    for (SlotOutcome& outcome : status.slots) outcome.missed = {missed};
    EXPECT_EQ(only(status).what, "6 attestations missed in slots 33 to 41, the last 12 s ago");
    EXPECT_EQ(only(status).detail, "too few protectors approved in time (p1 is silent)");
    EXPECT_NE(only(status).advice, "");
    status.slots[0].missed.push_back({duties::DutyKind::kProposal, duties::MissedReason::kNoBlock, 1, ""});
    status.slots[2].missed[0].reason = duties::MissedReason::kNoData;
    status.slots[2].missed.push_back({duties::DutyKind::kSyncMessage, duties::MissedReason::kNoHead, 9, ""});
    EXPECT_EQ(only(status).what,
              "1 block proposal, 6 attestations and 9 other duties missed in slots 33 to 41, the last 12 s ago");
    EXPECT_THAT(only(status).detail, testing::StartsWith("no valid block was available to sign; the status page's table"))
        << "the most valuable duty determines the detail";
    status.slots[0].missed.pop_back();
    EXPECT_EQ(only(status).what, "6 attestations and 9 other duties missed in slots 33 to 41, the last 12 s ago");
    status.epoch = Epoch{7};
    EXPECT_THAT(find_problems(status), IsEmpty()) << "old slots are not reported";
}

TEST(Problems, DutiesProbablyDoneByThePreviousInstanceAreNotReported) {
    StatusDocument status = some_status();
    status.slots[0].missed = {{duties::DutyKind::kAttestation, duties::MissedReason::kNotAdoptable, 2, ""}};
    EXPECT_THAT(find_problems(status), IsEmpty());
}

TEST(Problems, ConsequencesOfAnotherProblemAreHidden) {
    StatusDocument status = some_status();
    status.health.checks = {{"beacon_nodes", false, status.now, "0 of 2 fit, 1 needed", true, false},
                            {"head_events", false, status.now, "from 0 of 0 fit nodes", true, false}};
    EXPECT_EQ(only(status).what, "too few beacon nodes are synced");
    status.health.checks[0].ok = true;
    EXPECT_EQ(only(status).what, "beacon nodes announce no blocks");
}

TEST(Problems, SuspendedProcess) {
    StatusDocument status = some_status();
    status.awake = {{Slot{20}, Slot{34}}, {Slot{38}, Slot{42}}};
    EXPECT_EQ(only(status).what, "This process did not run in slots 35 to 37, 60 s ago");
    status.epoch = Epoch{7};
    EXPECT_THAT(find_problems(status), IsEmpty()) << "old slots are not reported";
}

}  // namespace
}  // namespace holdfast::healthcheck
