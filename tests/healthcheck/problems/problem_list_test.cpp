// Goal: each fault is one root cause with its machine and one action, and both instances list the same. Each test breaks
// something in a healthy status.
#include "healthcheck/problems/problem_list.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <set>
#include <span>

#include "healthcheck/other_instance.hpp"
#include "healthcheck/page/verdict.hpp"
#include "healthcheck/problems/missed_problems.hpp"
#include "healthcheck/problems/own_problems.hpp"
#include "healthcheck/problems/timers.hpp"
#include "shared/health/problems.hpp"
#include "tests/healthcheck/page/some_status.hpp"

namespace holdfast::healthcheck {
namespace {

using health::Effect;
using health::ProblemCode;
using health::Severity;
using std::chrono::seconds;
using testing::AllOf;
using testing::ContainsRegex;
using testing::HasSubstr;
using testing::IsEmpty;
using testing::Not;
using testing::SizeIs;

constexpr const char* kDoNotResync = "Do not resync or restart the node that looks stuck: it may be the correct one.";

std::vector<Problem> root_causes(const StatusDocument& status) {
    std::vector<Problem> problems = find_problems(status);
    std::erase_if(problems, [](const Problem& problem) { return problem.consequence; });
    return problems;
}

Problem only(const StatusDocument& status) {
    const std::vector<Problem> problems = root_causes(status);
    EXPECT_THAT(problems, SizeIs(1));
    return problems.empty() ? Problem{ProblemCode::kUnknown} : problems.front();
}

// Each instance of an installed pair, with what the other has sent.
struct InstalledPair {
    StatusDocument primary{installed_status()};
    StatusDocument secondary{installed_status()};

    InstalledPair() {
        secondary.health.role = secondary.health.instance = "secondary";
        secondary.health.on_duty = false;
        secondary.other = OtherInstance{"primary", true, true, true};
    }
    void exchange() {
        for (auto [from, to] : {std::pair{&primary, &secondary}, std::pair{&secondary, &primary}}) {
            const PairReport sent{.health = summarize(from->health), .problems = find_own_problems(*from)};
            const PairReport received = parse_pair_report(render(sent)).value();
            to->other_health = received.health;
            to->other_problems = received.problems;
            to->other_last_fork = from->health.configuration.last_fork;
        }
    }
    // The only root cause, which must be the same at both.
    Problem cause() {
        exchange();
        Problem here = only(primary);
        const Problem there = only(secondary);
        EXPECT_EQ(title_of(here), title_of(there));
        EXPECT_EQ(action_of(here), action_of(there));
        EXPECT_EQ(here.severity, there.severity);
        EXPECT_EQ(alert_of(here, primary), alert_of(there, secondary));
        return here;
    }
};

TEST(ProblemTable, EveryRowIsComplete_AndPlain) {
    std::set<std::string_view> names;
    for (const health::ProblemRow& row : health::problem_rows()) {
        EXPECT_TRUE(names.insert(row.name).second) << row.name;
        EXPECT_EQ(health::parse_problem_code(row.name), row.code);
        EXPECT_TRUE(row.event.empty() || !row.ended.empty()) << row.name << " has no all-clear";
        if (row.code == ProblemCode::kMissedDuties) continue;
        for (const char* machine : {"", "the witness"}) {
            const Problem problem{row.code, "", "p3", "now", machine};
            EXPECT_THAT(action_of(problem), testing::EndsWith(".")) << row.name;
            EXPECT_THAT(title_of(problem) + action_of(problem) + end_of(problem),
                        Not(ContainsRegex("[{}]|  | on [.,]|http|generation|fenced|voting|floor")))
                << row.name;
        }
    }
    for (const health::CheckRow& row : health::check_rows())
        EXPECT_NE(health::default_problem(row.id), ProblemCode::kUnknown) << row.name;
    EXPECT_EQ(health::parse_problem_code("of_a_later_release"), ProblemCode::kUnknown);
}

TEST(ProblemTable, AFieldIsNoPlaceholder) {
    EXPECT_EQ(title_of({ProblemCode::kProtectorDown, "", "{value}", "x", "{subject}"}),
              "Protector {value} on {subject} is unreachable");
}

TEST(Problems, NoneWhileHealthy) {
    StatusDocument status = some_status();
    EXPECT_THAT(find_problems(status), IsEmpty());
    status.other.reset();
    EXPECT_THAT(find_problems(status), IsEmpty()) << "a single instance is not a problem";
}

TEST(Problems, EveryFailingCheckOfAStandby_IsTheSameCauseAtBoth) {
    for (const health::CheckRow& row : health::check_rows()) {
        if (row.id == Check::kStandby) continue;
        InstalledPair pair;
        fail_checks(pair.secondary, {row.id});
        const Problem cause = pair.cause();
        EXPECT_EQ(cause.code, health::default_problem(row.id));
        if (row_of(cause.code).shared) continue;
        EXPECT_EQ(cause.machine, "the secondary's machine") << row.name;
        EXPECT_EQ(cause.severity == Severity::kCritical, row_of(cause.code).urgency == health::Urgency::kCritical) << row.name;
        EXPECT_EQ(id_of(cause), "secondary/" + std::string{row.name});
    }
}

TEST(Problems, TheSameFaultAtBothIsOneCriticalProblem) {
    InstalledPair pair;
    for (StatusDocument* status : {&pair.primary, &pair.secondary}) stop_node(*status);
    const Problem cause = pair.cause();
    EXPECT_EQ(title_of(cause), "On both machines, the beacon node does not respond");
    EXPECT_EQ(cause.effect, Effect::kStopped);
    EXPECT_EQ(cause.severity, Severity::kCritical);
}

TEST(Problems, WithoutDutiesAnOutageIsAWarning) {
    StatusDocument status = installed_status();
    stop_node(status);
    status.health.configuration.key_count = 1;
    validator::KeyCounts& keys = status.health.performance.emplace().progress.duty_keys.emplace();
    EXPECT_EQ(only(status).severity, Severity::kWarning);
    keys.loaded = 1;
    EXPECT_EQ(only(status).severity, Severity::kCritical);
}

TEST(Problems, ANodeThatFailsForOneReasonIsNamedByIt_WhateverItsText) {
    StatusDocument status = installed_status();
    beacon::NodeState& node = status.beacon_nodes.front();
    const auto code = [&status] {
        fail_checks(status, {Check::kBeaconNodes});
        return only(status).code;
    };
    node.fitness = beacon::Fitness::kFailing;
    node.detail = "it has lost all its peers";
    EXPECT_EQ(code(), ProblemCode::kNodeErrors);
    EXPECT_EQ(only(status).effect, health::Effect::kUnknown);
    EXPECT_EQ(only(status).severity, Severity::kCritical);
    node.no_peers = true;
    EXPECT_EQ(code(), ProblemCode::kNodeWithoutPeers);
}

TEST(Problems, ADeadMachineIsOneProblem) {
    StatusDocument status = installed_status();
    status.other = OtherInstance{"secondary", false, false, false};
    fail_checks(status, {Check::kStandby, Check::kKeymanager});
    EXPECT_EQ(title_of(only(status)), "On the secondary's machine, Holdfast does not respond");
    status.protectors[1].reachable = false;
    const Problem cause = only(status);
    EXPECT_EQ(title_of(cause), "The secondary's machine does not respond");
    EXPECT_EQ(id_of(cause), "standby");
    EXPECT_EQ(alert_of(cause, status), "HoldfastNoRelief");
    EXPECT_FALSE(cause.expected);
    status.facts.shutdowns.other_instance = status.now - seconds{899};
    EXPECT_TRUE(only(status).expected) << "a reboot";
    status.now += seconds{1};
    EXPECT_FALSE(only(status).expected);
}

TEST(Problems, AMachineThatReachesNoOtherDoesNotKnowTheEffect) {
    StatusDocument status = installed_status();
    status.other = OtherInstance{"secondary", false, false, false};
    status.protectors[1].reachable = status.protectors[2].reachable = false;
    fail_checks(status, {Check::kProtectors});
    EXPECT_EQ(only(status).code, ProblemCode::kIsolated);
    EXPECT_EQ(only(status).effect, Effect::kUnknown);
    status.machines = {};
    EXPECT_EQ(find_problems(status).front().code, ProblemCode::kNoQuorum);
    EXPECT_EQ(find_problems(status).front().effect, Effect::kUnknown);
}

TEST(Problems, AProtectorThatOnlyOneInstanceMissesIsABrokenLink) {
    InstalledPair pair;
    pair.secondary.protectors[2].reachable = false;
    EXPECT_EQ(title_of(pair.cause()), "Protector p3 on the witness is unreachable from the secondary's machine only");
    pair.primary.protectors[2].reachable = false;
    EXPECT_EQ(title_of(pair.cause()), "Protector p3 on the witness is unreachable");
}

TEST(Problems, AProtectorsWaitIsPlanned_UnlessItsClockCausedIt) {
    StatusDocument status = installed_status();
    for (protection::MemberStatus& member : status.protectors) member.slot = Slot{42};
    status.protectors[2].attests_from = status.now + seconds{60};
    EXPECT_TRUE(only(status).planned);
    EXPECT_THAT(title_of(only(status)), HasSubstr("until 10:31:00 UTC"));
    status.protectors[2].slot = Slot{66};
    EXPECT_EQ(only(status).code, ProblemCode::kProtectorClockWrong);
    EXPECT_FALSE(only(status).planned);
    status.protectors[2].slot = Slot{42};
    status.protectors[2].attests_from = status.now + std::chrono::hours{20};
    EXPECT_FALSE(only(status).planned) << "the clock was corrected, but the wait remains";
}

TEST(Problems, AFullDiskExplainsItsProtectorAndNode) {
    InstalledPair pair;
    stop_node(pair.secondary);
    pair.primary.protectors[1].reachable = pair.secondary.protectors[1].reachable = false;
    pair.secondary.facts.disk = {DiskFault::kFull, "no space left on device"};
    pair.secondary.facts.log_error = "the last write failed";
    EXPECT_EQ(title_of(pair.cause()), "On the secondary's machine, the disk is full, or cannot be written");
    EXPECT_EQ(pair.cause().effect, Effect::kNoSpare);
}

TEST(Problems, AHungDiskExplainsItsProtector_WhoeverNoticesIt) {
    InstalledPair pair;
    for (StatusDocument* status : {&pair.primary, &pair.secondary}) {
        status->protectors[0].state = "stalled";
        status->protectors[0].disk = DiskFault::kSlow;
    }
    EXPECT_EQ(title_of(pair.cause()), "On the primary's machine, the disk is too slow, or hangs");
    pair.primary.facts.disk = {DiskFault::kSlow, "a file access has been pending for 6 s"};
    EXPECT_EQ(title_of(pair.cause()), "On the primary's machine, the disk is too slow, or hangs");
    EXPECT_EQ(pair.cause().effect, Effect::kNoSpare);
}

TEST(Problems, AWitnessWhoseDiskHangs_IsNotCalledUnreachable) {
    InstalledPair pair;
    pair.primary.protectors[2].disk = pair.secondary.protectors[2].disk = DiskFault::kSlow;
    pair.primary.protectors[2].reachable = false;  // its last request for approval timed out
    EXPECT_EQ(title_of(pair.cause()), "On the witness, the disk is too slow, or hangs");
    EXPECT_EQ(std::ranges::count(find_problems(pair.primary), ProblemCode::kProtectorDown, &Problem::code), 0);
}

TEST(Problems, AWitnessWithAFullDisk_IsReportedWhileItStillApproves) {
    InstalledPair pair;
    pair.primary.protectors[2].disk = pair.secondary.protectors[2].disk = DiskFault::kFull;
    EXPECT_EQ(title_of(pair.cause()), "On the witness, the disk is full, or cannot be written");
    EXPECT_EQ(pair.cause().effect, Effect::kNone);
}

TEST(Problems, ASoleProtectorThatApprovesTooLate_StopsTheDuties) {
    StatusDocument status = InstalledPair{}.primary;
    status.machines = {};
    status.protectors.resize(1);
    status.quorum = 1;
    status.protectors[0].unresponsive = true;
    const Problem cause = find_problems(status).front();
    EXPECT_EQ(cause.code, ProblemCode::kDiskSlow);
    EXPECT_EQ(cause.effect, Effect::kStopped);
}

TEST(Problems, ABlockedLog_CostsNoDuty) {
    InstalledPair pair;
    pair.primary.facts.log_error = "a write has been blocked for 11 s";
    EXPECT_EQ(pair.cause().code, ProblemCode::kLogBlocked);
    EXPECT_EQ(pair.cause().effect, Effect::kNone);
}

TEST(Problems, AStandbysSpareNodeShowsAtBoth_WithoutSecrets) {
    InstalledPair pair;
    pair.secondary.beacon_nodes.push_back(
        {1, "http://key:secret@spare", beacon::Fitness::kBehind, "4 slots behind", Slot{38}, 40, "v1"});
    const Problem cause = pair.cause();
    EXPECT_EQ(title_of(cause), "On the secondary's machine, a spare beacon node is not in use: the beacon node is not synced");
    EXPECT_THAT(cause.detail + cause.subject, AllOf(HasSubstr("spare"), Not(HasSubstr("secret"))));
}

TEST(Problems, AStandbyWhoseNodeRefusesPublicationsIsNoSpare) {
    InstalledPair pair;
    pair.secondary.facts.refusing_nodes = {{"http://127.0.0.1:5052", "status 403"}};
    EXPECT_EQ(pair.cause().code, ProblemCode::kNodeRefusesMessages);
    EXPECT_EQ(pair.cause().effect, Effect::kNoSpare);
}

TEST(Problems, AStandbyWithFewerKeysHasAProblemAtBoth) {
    InstalledPair pair;
    pair.primary.comparison.peer.deficit = pair.secondary.comparison.ours.deficit = {Deficit::Kind::kKeys, "2 of 3 keys"};
    fail_checks(pair.primary, {Check::kStandby});
    EXPECT_EQ(pair.cause().code, ProblemCode::kFewerKeys);
}

TEST(Problems, AStartNamesWhatItWaitsFor) {
    StatusDocument status = starting_status();
    status.facts.start = StartFacts{StartFacts::Wait::kSigners, seconds{1}};
    EXPECT_TRUE(only(status).planned);
    status.facts.start->without_progress = seconds{5};
    EXPECT_EQ(only(status).code, ProblemCode::kSignerDown);
    EXPECT_EQ(only(status).severity, Severity::kCritical);
    status.facts.start = StartFacts{.error = "wrong password", .error_kind = "refused"};
    EXPECT_EQ(only(status).code, ProblemCode::kStartFailed);
    status.facts.start = StartFacts{.earlier_attempts = seconds{61}, .error = "cannot listen"};
    EXPECT_TRUE(only(status).lasted);
}

TEST(Problems, DuringAHoldNoAdviceTouchesANode) {
    InstalledPair pair;
    fail_checks(pair.primary, {Check::kChainSplit});
    stop_node(pair.secondary);
    EXPECT_EQ(pair.cause().code, ProblemCode::kChainSplit);
    StatusDocument restarted = starting_status();
    restarted.facts.start = StartFacts{.wait = StartFacts::Wait::kNodes, .without_progress = seconds{9}, .stored_hold = true};
    for (const StatusDocument& status : {pair.primary, pair.secondary, restarted}) {
        const std::vector<Problem> problems = find_problems(status);
        EXPECT_GT(problems.size(), 1U);
        EXPECT_THAT(action_of(problems.front()), testing::StartsWith(kDoNotResync));
        for (const Problem& problem : std::span{problems}.subspan(1))
            EXPECT_THAT(action_of(problem), Not(ContainsRegex("[Ss]tart|sync")));
    }
}

TEST(Problems, DuringAHoldAStuckOrOutdatedNodeWaitsForTheDecision) {
    InstalledPair pair;
    fail_checks(pair.primary, {Check::kChainSplit});
    fail_checks(pair.secondary, {Check::kChainHead, Check::kForks});
    pair.secondary.health.checks.back().problem = ProblemCode::kUpgradeDue;
    pair.primary.comparison.peer.deficit.kind = pair.secondary.comparison.ours.deficit.kind = Deficit::Kind::kBlocks;
    pair.exchange();
    for (const StatusDocument& status : {pair.primary, pair.secondary}) {
        const std::vector<Problem> problems = find_problems(status);
        ASSERT_THAT(problems, SizeIs(4));
        for (const Problem& problem : std::span{problems}.subspan(1))
            EXPECT_EQ(action_of(problem), "Decide the chain split first.") << title_of(problem);
    }
}

TEST(Problems, DuringAHoldALockoutDoesNotAdviseToDeclareTheRecordsComplete) {
    InstalledPair pair;
    fail_checks(pair.primary, {Check::kChainSplit, Check::kLockedOut});
    pair.exchange();
    const std::vector<Problem> problems = find_problems(pair.primary);
    const auto lockout = std::ranges::find(problems, ProblemCode::kLockedOut, &Problem::code);
    ASSERT_NE(lockout, problems.end());
    EXPECT_EQ(action_of(*lockout), "Decide the chain split first.");
}

constexpr const char* kFulu = "fork fulu 0x06000000 at epoch 0";

// It is slot 42, and an epoch has 96 s.
std::string gloas_at(std::uint64_t epoch) { return "fork gloas 0x07000000 at epoch " + std::to_string(epoch); }

TEST(Problems, ANodeThatLacksAForkIsNamedWithTheDeadline_AndWithdrawsFailoverADayBefore) {
    for (const bool primary_lacks : {false, true}) {
        InstalledPair pair;
        (primary_lacks ? pair.primary : pair.secondary).health.configuration.last_fork = kFulu;
        std::string& upgraded = (primary_lacks ? pair.secondary : pair.primary).health.configuration.last_fork;
        upgraded = gloas_at(906);
        EXPECT_EQ(title_of(pair.cause()), std::string{"On the "} + (primary_lacks ? "primary" : "secondary") +
                                              "'s machine, the beacon node does not know the fork gloas, which begins at "
                                              "2026-11-22 10:31:12 UTC");
        EXPECT_THAT(action_of(pair.cause()), AllOf(HasSubstr("Upgrade"), Not(HasSubstr("accept-drift"))));
        EXPECT_EQ(pair.cause().severity, Severity::kWarning);
        EXPECT_TRUE(verdict_of(pair.primary).failover_ready && verdict_of(pair.secondary).failover_ready);
        upgraded = gloas_at(905);
        EXPECT_EQ(pair.cause().severity, Severity::kCritical);
        EXPECT_FALSE(verdict_of(pair.primary).failover_ready || verdict_of(pair.secondary).failover_ready);
    }
}

TEST(Problems, AHoldNamesTheSideThatLacksTheCurrentFork) {
    InstalledPair pair;
    fail_checks(pair.primary, {Check::kChainSplit});
    pair.secondary.health.configuration.last_fork = kFulu;
    pair.primary.health.configuration.last_fork = gloas_at(6);
    EXPECT_THAT(action_of(pair.cause()), Not(HasSubstr("fork"))) << "it has not begun";
    pair.primary.health.configuration.last_fork = gloas_at(5);
    EXPECT_THAT(action_of(pair.cause()),
                AllOf(testing::StartsWith(kDoNotResync),
                      HasSubstr("The beacon nodes on the secondary's machine do not know the current fork, gloas.")));
}

TEST(Problems, ARescheduledForkBlamesNeitherSide) {
    InstalledPair pair;
    pair.primary.health.configuration.last_fork = gloas_at(5000);
    pair.secondary.health.configuration.last_fork = gloas_at(6);
    EXPECT_EQ(pair.cause().machine, "");
    EXPECT_THAT(title_of(pair.cause()), HasSubstr("begins at 10:31:12 UTC"));
    EXPECT_THAT(action_of(pair.cause()), HasSubstr("schedule the fork gloas differently"));
}

TEST(Problems, AnUnknownOrUnscheduledLastForkIsNoProblem) {
    StatusDocument status = installed_status();
    status.health.configuration.last_fork = kFulu;
    for (const std::string& fork : {std::string{}, std::string{"gloas"}, gloas_at(UINT64_MAX - 1)}) {
        status.other_last_fork = fork;
        EXPECT_THAT(find_problems(status), IsEmpty()) << fork;
    }
}

TEST(Problems, MissingAlarmsAreAdvice) {
    InstalledPair pair;
    pair.secondary.facts.lacks_notifications = true;
    EXPECT_EQ(pair.cause().code, ProblemCode::kNotificationsOneSided);
    EXPECT_EQ(pair.cause().machine, "the secondary's machine");
    pair.primary.facts.lacks_notifications = true;
    EXPECT_EQ(pair.cause().code, ProblemCode::kNoNotifications);
    EXPECT_TRUE(is_advisory(pair.cause()));
}

TEST(Problems, ARefusedProtectorIsNoOutage) {
    StatusDocument status = installed_status();
    status.protectors[2].reachable = false;
    status.protectors[2].unsupported_release = true;
    EXPECT_EQ(only(status).code, ProblemCode::kUnsupportedRelease);
    EXPECT_EQ(only(status).subject, status.protectors[2].name);
}

TEST(Problems, APauseIsPlannedOnlyWithAnEnd) {
    StatusDocument status = some_status();
    status.health.paused = true;
    EXPECT_THAT(title_of(only(status)), HasSubstr("until you resume it"));
    EXPECT_FALSE(only(status).planned);
    status.health.paused_until = status.now + seconds{3600};
    EXPECT_THAT(title_of(only(status)), HasSubstr("until 11:30:00"));
    status.protectors[2].reachable = false;
    for (const Problem& problem : find_problems(status)) EXPECT_TRUE(problem.planned);
}

TEST(Problems, ATimedPauseExcusesOneMachine) {
    StatusDocument status = installed_status();
    status.health.paused = true;
    status.health.paused_until = status.now + std::chrono::hours{48};
    const auto unexcused = [&status] {
        std::vector<std::string> machines;
        for (const Problem& problem : find_problems(status)) {
            if (!problem.planned) machines.push_back(problem.machine);
        }
        return machines;
    };
    status.protectors[2].reachable = false;
    EXPECT_THAT(unexcused(), IsEmpty());
    status.other = OtherInstance{"secondary", false, false, false};
    fail_checks(status, {Check::kStandby, Check::kKeymanager});
    EXPECT_THAT(unexcused(), testing::ElementsAre("the witness"));
    status.protectors[2].reachable = true;
    status.protectors[1].reachable = false;
    EXPECT_THAT(unexcused(), IsEmpty()) << "the secondary's instance and protector";
}

TEST(Problems, ANodeThatHasJustReturnedBlamesNoProxy) {
    StatusDocument status = installed_status();
    fail_checks(status, {Check::kHeadEvents});
    status.health.checks.push_back({"beacon_nodes", true, status.now - seconds{5}, ""});
    EXPECT_TRUE(only(status).planned);
    EXPECT_THAT(only(status).detail + action_of(only(status)), Not(HasSubstr("proxy")));
    status.now += seconds{60};
    EXPECT_THAT(action_of(only(status)), HasSubstr("proxy"));
}

TEST(Problems, TheLastHeartbeatsOfAKilledPrimaryAreNoBrokenLink) {
    StatusDocument status = InstalledPair{}.secondary;
    status.other = OtherInstance{"primary", false, false, false};
    status.comparison.by_heartbeats = true;
    status.peer.emplace().last_answer = status.now - seconds{1};
    EXPECT_EQ(only(status).code, ProblemCode::kInstanceDown);
    status.now += seconds{5};
    EXPECT_EQ(only(status).code, ProblemCode::kLinkDown);
}

TEST(Problems, AWaitThatTwoChecksReportIsListedOnce) {
    StatusDocument status = installed_status();
    status.health.checks = {{"doppelganger", true, status.now, ""}, {"missed_attestations", false, status.now, ""}};
    for (CheckState& check : status.health.checks) check.planned_until = status.now + seconds{600};
    EXPECT_THAT(find_problems(status), SizeIs(1));
}

TEST(Problems, ANodesErrorHasItsUrlOnce) {
    StatusDocument status = installed_status();
    status.beacon_nodes.front().detail = "GET http://127.0.0.1:5052/eth/v1/node/syncing: connection refused";
    stop_node(status);
    EXPECT_EQ(only(status).detail, "why; " + status.beacon_nodes.front().detail);
}

TEST(Problems, ExpiringCertificates) {
    StatusDocument status = some_status();
    status.certificate.expires = status.now + std::chrono::days{31};
    EXPECT_THAT(find_problems(status), IsEmpty());
    status.certificate.expires = status.now + std::chrono::days{9};
    EXPECT_THAT(title_of(only(status)), HasSubstr("certificate expires in 9 days"));
    EXPECT_EQ(only(status).severity, Severity::kWarning);
    status.certificate.expires = status.now;
    EXPECT_EQ(only(status).severity, Severity::kCritical);
    status.certificate = {{}, {}, "instance.pem: no such file"};
    EXPECT_THAT(only(status).detail, HasSubstr("no such file"));
}

// A status in which this problem has that deadline.
StatusDocument status_with_deadline(ProblemCode code, WallTime deadline) {
    StatusDocument status = some_status();
    if (code == ProblemCode::kCertificateExpires) status.certificate.expires = deadline;
    if (code == ProblemCode::kCaExpires) status.certificate.ca_expires = deadline;
    if (code == ProblemCode::kMevBoostEnds) status.facts.proposers = {.gloas_begins = deadline, .keys_on_mev_boost = 1};
    if (code == ProblemCode::kUpgradeDue) {
        fail_checks(status, {Check::kForks});
        status.health.checks.back().problem = code;
        status.facts.upgrade_deadline = deadline;
    }
    return status;
}

TEST(Problems, EveryDeadlineIsNamed_AndCriticalForTheLastDay) {
    using enum ProblemCode;
    const WallTime tomorrow = some_status().now + std::chrono::days{1};
    for (const ProblemCode code : {kCertificateExpires, kCaExpires, kMevBoostEnds, kUpgradeDue}) {
        const Problem early = only(status_with_deadline(code, tomorrow + seconds{1}));
        EXPECT_EQ(early.code, code);
        EXPECT_THAT(title_of(early), HasSubstr(" at 2026-11-22 10:30:01 UTC"));
        EXPECT_EQ(early.severity, Severity::kWarning) << title_of(early);
        const Problem late = only(status_with_deadline(code, tomorrow));
        EXPECT_EQ(late.severity, Severity::kCritical) << title_of(late);
        EXPECT_NE(late.revision, early.revision) << "it is notified again";
    }
}

TEST(Problems, OfTwoMachinesDeadlines_TheOneInItsLastDayIsNamed) {
    InstalledPair pair;
    pair.primary.certificate.expires = pair.primary.now + std::chrono::days{20};
    pair.secondary.certificate.expires = pair.primary.now + std::chrono::hours{1};
    EXPECT_THAT(title_of(pair.cause()), HasSubstr("at 11:30:00 UTC"));
    EXPECT_EQ(pair.cause().severity, Severity::kCritical);
}

TEST(Problems, MissedDutiesOfAllKindsAreOneProblem) {
    StatusDocument status = some_status();
    const MissedInSlot missed{duties::DutyKind::kAttestation, duties::MissedReason::kNoQuorum, 2, "p1 is silent"};
    for (SlotOutcome& outcome : status.slots) outcome.missed = {missed};
    EXPECT_EQ(sentence_of(only(status)), "6 attestations missed in slots 33 to 41, the last 12 s ago");
    EXPECT_EQ(only(status).detail, "too few protectors approved in time (p1 is silent)");
    EXPECT_NE(action_of(only(status)), "");
    status.slots[0].missed.push_back({duties::DutyKind::kProposal, duties::MissedReason::kNoBlock, 1, ""});
    status.slots[2].missed[0].reason = duties::MissedReason::kNoData;
    status.slots[2].missed.push_back({duties::DutyKind::kSyncMessage, duties::MissedReason::kNoHead, 9, ""});
    EXPECT_EQ(sentence_of(only(status)),
              "1 block proposal, 6 attestations and 9 other duties missed in slots 33 to 41, the last 12 s ago");
    EXPECT_THAT(only(status).detail, testing::StartsWith("no valid block was available to sign; the status page's table"))
        << "the most valuable duty determines the detail";
    status.epoch = Epoch{7};
    EXPECT_THAT(find_problems(status), IsEmpty()) << "old slots are not reported";
}

TEST(Problems, DutiesProbablyDoneByThePreviousInstanceAreNotReported) {
    StatusDocument status = some_status();
    status.slots[0].missed = {{duties::DutyKind::kAttestation, duties::MissedReason::kNotAdoptable, 2, ""}};
    EXPECT_THAT(find_problems(status), IsEmpty());
    status.slots[0].missed.push_back({duties::DutyKind::kAggregation, duties::MissedReason::kNoVote, 2, ""});
    EXPECT_THAT(find_problems(status), IsEmpty()) << "nor are the aggregates that depend on them";
}

TEST(Problems, TheAdviceFollowsTheMostFrequentReason) {
    validator::RecordFindings findings{.message_loss = duties::MissedReason::kSigningFailed};
    findings.failing = {{duties::DutyKind::kPayloadAttestation, 5, duties::MissedReason::kNoPayloadStatus, "status 404"}};
    std::vector<Problem> problems{{ProblemCode::kNotIncluded}};
    add_record_findings(findings, problems);
    ASSERT_EQ(problems.size(), 2U);
    EXPECT_THAT(action_of(problems[0]), HasSubstr("signer"));
    EXPECT_EQ(sentence_of(problems[1]), "the payload attestation duty keeps failing");
    EXPECT_THAT(problems[1].detail, HasSubstr("status 404"));
}

TEST(Problems, SuspendedProcess) {
    StatusDocument status = some_status();
    status.awake = {{Slot{20}, Slot{34}}, {Slot{38}, Slot{42}}};
    EXPECT_EQ(sentence_of(only(status)), "Holdfast did not run in slots 35 to 37, 60 s ago");
    status.epoch = Epoch{7};
    EXPECT_THAT(find_problems(status), IsEmpty()) << "old slots are not reported";
}

TEST(Problems, AnyNumberFitsIntoAPoll) {
    const std::string text(2000, '\n');
    PairReport report;
    report.problems.emplace().assign(80, {ProblemCode::kNodeDown, text, "p1", "", "the primary's machine"});
    EXPECT_LT(render(report).size(), 2000U);
}

// Seconds until the first problem is due, if it is present for `present` seconds of every `period`. 0: not within 10 minutes.
int seconds_until_due(int present, int period) {
    ProblemTimer timer;
    for (int second = 1; second < 600; ++second) {
        std::vector<Problem> problems;
        if (second % period < present)
            problems.push_back({second % 2 == 0 ? ProblemCode::kNodeDown : ProblemCode::kNodeSyncing});
        timer.update(problems, SteadyTime{seconds{second}});
        timer.mark(problems);
        if (!problems.empty() && problems.front().due) return second;
    }
    return 0;
}

TEST(ProblemTimerTest, AddsUpAFaultThatComesAndGoes_WhateverItsCode) {
    EXPECT_EQ(seconds_until_due(1, 1), 61);
    EXPECT_EQ(seconds_until_due(20, 40), 128);
    EXPECT_THAT(seconds_until_due(50, 200), AllOf(testing::Ge(211), testing::Le(212))) << "the second restart of a node";
    EXPECT_GT(seconds_until_due(6, 25), 0) << "no episode is long enough for its severity to settle";
}

// Whether the last of four episodes of 20 s is due.
bool short_episodes_are_due(const Problem& problem, Duration pause) {
    ProblemTimer timer;
    SteadyTime now{};
    std::vector<Problem> problems{problem};
    for (int episode = 0; episode < 4; ++episode) {
        timer.update({}, now += pause);
        for (int second = 0; second < 20; ++second) timer.update(problems, now += seconds{1});
    }
    problems.front().expected = false;
    timer.mark(problems);
    return problems.front().due;
}

TEST(ProblemTimerTest, OnlyTheUnexcusedTimeOfTheLastHourAddsUp) {
    const Problem node_down{ProblemCode::kNodeDown};
    EXPECT_TRUE(short_episodes_are_due(node_down, std::chrono::minutes{15}));
    EXPECT_FALSE(short_episodes_are_due(node_down, std::chrono::minutes{31}));
    EXPECT_FALSE(short_episodes_are_due({.code = node_down.code, .rebooting = true, .expected = true}, seconds{100}));
}

}  // namespace
}  // namespace holdfast::healthcheck
