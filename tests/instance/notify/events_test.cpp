#include "instance/notify/events.hpp"

#include <gmock/gmock.h>

namespace holdfast::instance {
namespace {

using std::chrono::days;
using std::chrono::hours;
using std::chrono::seconds;
using testing::HasSubstr;
using testing::IsEmpty;

class NotableEventsTest : public testing::Test {
protected:
    NotableEventsTest() {
        now.on_duty = true;
        now.protectors = 4;
        now.quorum = 3;
        now.available = 4;
    }
    // Returns the notifications of that time, with one update per second.
    std::vector<Notification> pass(seconds time) {
        std::vector<Notification> all;
        for (seconds i{}; i < time; ++i) {
            steady += seconds{1};
            wall += seconds{1};
            for (Notification& one : events.update(now, steady, wall)) all.push_back(std::move(one));
        }
        return all;
    }
    Condition now;
    NotableEvents events;
    SteadyTime steady{};
    WallTime wall{seconds{1'800'000'000}};
};

TEST_F(NotableEventsTest, AMinimalQuorumIsReportedOnce_AndOnRecovery) {
    EXPECT_THAT(pass(seconds{60}), IsEmpty());
    now.available = 3;
    now.unavailable = {"p2"};
    const std::vector<Notification> reported = pass(seconds{600});
    ASSERT_EQ(reported.size(), 1U);
    EXPECT_EQ(reported[0].event, "quorum");
    EXPECT_EQ(reported[0].severity, Severity::kWarning);
    EXPECT_EQ(reported[0].text, "only 3 of 4 protectors are available, and 3 are needed: signing stops if one more fails (p2)");
    now.available = 4;
    const std::vector<Notification> over = pass(seconds{60});
    ASSERT_EQ(over.size(), 1U);
    EXPECT_EQ(over[0].severity, Severity::kInfo);
}

TEST_F(NotableEventsTest, QuorumLossIsCritical) {
    now.available = 2;
    const std::vector<Notification> reported = pass(seconds{60});
    ASSERT_EQ(reported.size(), 1U);
    EXPECT_EQ(reported[0].severity, Severity::kCritical);
    EXPECT_THAT(reported[0].text, HasSubstr("signing has stopped"));
}

TEST_F(NotableEventsTest, AProtectorRestartIsNotReported) {
    now.available = 3;
    EXPECT_THAT(pass(seconds{10}), IsEmpty());
    now.available = 4;
    EXPECT_THAT(pass(seconds{60}), IsEmpty());
}

TEST_F(NotableEventsTest, AClusterWithoutSparesIsNotReported) {
    now.protectors = now.quorum = now.available = 1;
    EXPECT_THAT(pass(seconds{60}), IsEmpty());
}

TEST_F(NotableEventsTest, OnlyTheInstanceOnDutyReports) {
    now.on_duty = false;
    now.available = 2;
    now.slashed = 1;
    EXPECT_THAT(pass(seconds{60}), IsEmpty());
    now.on_duty = true;
    const std::vector<Notification> reported = pass(seconds{60});
    ASSERT_EQ(reported.size(), 2U) << "existing problems are reported on going on duty";
    EXPECT_EQ(reported[0].event, "slashing");
    EXPECT_EQ(reported[1].event, "quorum");
}

TEST_F(NotableEventsTest, CertificateExpiryIsReportedAMonthAWeekAndADayAhead) {
    now.certificate_expires = wall + days{31} + hours{1};
    now.on_duty = false;
    EXPECT_THAT(pass(seconds{5}), IsEmpty());
    std::vector<Notification> all;
    for (int day = 0; day < 40; ++day) {
        wall += days{1};
        for (Notification& one : pass(seconds{3})) all.push_back(std::move(one));
    }
    ASSERT_EQ(all.size(), 3U);
    EXPECT_EQ(all[0].text, "the certificate expires in 29 days; renew it with `holdfast setup renew`");
    EXPECT_EQ(all[0].severity, Severity::kWarning);
    EXPECT_EQ(all[2].severity, Severity::kCritical);
    now.certificate_expires = wall + days{800};
    EXPECT_THAT(pass(seconds{3}), IsEmpty());
    now.certificate_expires = wall + days{3};
    EXPECT_EQ(pass(seconds{3}).size(), 1U) << "a renewed certificate is reported too";
}

TEST_F(NotableEventsTest, AnAlarmIsPassedOn) {
    now.alarm = "NOBODY IS ON DUTY";
    const std::vector<Notification> reported = pass(seconds{60});
    ASSERT_EQ(reported.size(), 1U);
    EXPECT_EQ(reported[0].text, "NOBODY IS ON DUTY");
}

TEST_F(NotableEventsTest, AnOutageIsReportedOnce_AndOnRecovery) {
    now.trouble = "duties are lost";
    EXPECT_THAT(pass(seconds{50}), IsEmpty()) << "a beacon node restart is not reported";
    const std::vector<Notification> reported = pass(seconds{600});
    ASSERT_EQ(reported.size(), 1U);
    EXPECT_EQ(reported[0].event, "outage");
    EXPECT_EQ(reported[0].severity, Severity::kCritical);
    EXPECT_EQ(reported[0].text, "duties are lost");
    now.trouble.clear();
    const std::vector<Notification> over = pass(seconds{60});
    ASSERT_EQ(over.size(), 1U);
    EXPECT_EQ(over[0].severity, Severity::kInfo);
    EXPECT_EQ(over[0].text, "resolved: duties are lost");
}

TEST(TroubleTest, OnDuty_NamesTheCauseUnlessAnotherEventCoversIt) {
    healthcheck::HealthDocument health;
    health.state = "on_duty";
    health.on_duty = health.ready = true;
    health.checks = {{"beacon_nodes", true, {}, "3 of 3 fit"}, {"forks", false, {}, "one ahead", false}};
    EXPECT_EQ(trouble_of(health, {}), "") << "a check that causes no failover loses no duties";
    health.checks[0].ok = false;
    health.checks[0].detail = "0 of 3 fit";
    EXPECT_EQ(trouble_of(health, {}),
              "duties are missed or late, and no other instance is taking over: beacon nodes: 0 of 3 fit");
    health.checks.push_back({"head_events", false, {}, "from 0 of 0 nodes"});
    EXPECT_THAT(trouble_of(health, {}), testing::EndsWith("0 of 3 fit")) << "the cause is enough";
    health.checks = {{"protectors", false, {}, "2 of 4 vote"}};
    EXPECT_EQ(trouble_of(health, {}), "") << "the event `quorum` covers it";
}

TEST(TroubleTest, NoInstanceIsKnownToBeOnDuty) {
    healthcheck::HealthDocument health;
    health.state = "standby";
    health.why_not_ready = "protectors: 2 of 4 vote";
    EXPECT_EQ(trouble_of(health, {}),
              "no instance is known to be on duty, and this instance is not ready: protectors: 2 of 4 vote");
    EXPECT_EQ(trouble_of(health, healthcheck::OtherInstance{"primary", true, true, true}), "");
    EXPECT_NE(trouble_of(health, healthcheck::OtherInstance{"primary", false, false, false}), "");
    health.ready = true;
    EXPECT_EQ(trouble_of(health, {}), "") << "it takes duty itself";
    health.ready = false;
    health.paused = true;
    EXPECT_EQ(trouble_of(health, {}), "") << "the alarm covers it";
    health.paused = false;
    health.state = "starting";
    health.reason = "waiting for beacon nodes";
    EXPECT_EQ(trouble_of(health, {}), "this instance has not finished starting: waiting for beacon nodes");
}

TEST_F(NotableEventsTest, ATakeoverIsReported) {
    const auto taken = NotableEvents::on_change({"taking_over", "on_duty", "the primary can't be reached"});
    ASSERT_TRUE(taken);
    EXPECT_EQ(taken->text, "on duty now: the primary can't be reached");
    EXPECT_EQ(taken->severity, Severity::kWarning);
    EXPECT_EQ(NotableEvents::on_change({"taking_over", "on_duty", "handed over", true}).value().severity, Severity::kInfo);
    EXPECT_FALSE(NotableEvents::on_change({"yielding", "on_duty", "nobody took it"}));
    EXPECT_FALSE(NotableEvents::on_change({"on_duty", "standby", "fenced"}));
}

TEST_F(NotableEventsTest, AnOrphanedBlockIsReported) {
    const Notification reported = NotableEvents::on_orphaned_block(Slot{77});
    EXPECT_EQ(reported.event, "proposal");
    EXPECT_EQ(reported.severity, Severity::kCritical);
    EXPECT_EQ(reported.text, "the block of slot 77 was published but is not in the chain");
}

TEST_F(NotableEventsTest, AMissedBlockIsReported) {
    duties::DutyReport report;
    report.kind = duties::DutyKind::kProposal;
    report.slot = Slot{77};
    report.due = 1;
    EXPECT_FALSE(NotableEvents::on_duty(report)) << "not over yet";
    report.miss(duties::MissedReason::kNoBlock, 1, "no node made one");
    const auto reported = NotableEvents::on_duty(report);
    ASSERT_TRUE(reported);
    EXPECT_EQ(reported->text, "the block of slot 77 was missed: no valid block was available to sign (no node made one)");
    report.missed.clear();
    report.miss(duties::MissedReason::kAlreadyRecorded, 1, "another block is recorded");
    EXPECT_EQ(NotableEvents::on_duty(report).value_or(Notification{}).severity, Severity::kCritical);
    report.taken_over = true;
    EXPECT_THAT(NotableEvents::on_duty(report).value_or(Notification{}).text, testing::HasSubstr("left to the other instance"));
    report.only_decided = true;
    EXPECT_FALSE(NotableEvents::on_duty(report)) << "another instance was on duty";
    report.only_decided = false;
    report.kind = duties::DutyKind::kSyncMessage;
    EXPECT_FALSE(NotableEvents::on_duty(report));
}

TEST_F(NotableEventsTest, EveryStopIsCritical_AndSaysHowToEndIt) {
    for (const health::CheckRow& row : health::check_rows()) {
        // The last three have events of their own.
        if (!row.stop || row.name == "protectors" || row.name == "slashing" || row.name == "alarm") {
            continue;
        }
        healthcheck::Checks checks{1, 1};
        checks.sample({{row.id, false, "why"}}, {});
        healthcheck::HealthDocument health;
        health.on_duty = true;
        health.checks = checks.all();
        EXPECT_EQ(health.checks[0].remedy, row.advice);
        now.trouble = trouble_of(health, {});
        now.warnings = warnings_of(health);
        const std::vector<Notification> sent = pass(seconds{61});
        EXPECT_EQ(std::ranges::count(sent, Severity::kCritical, &Notification::severity), 1) << row.name;
        now.trouble.clear();
        now.warnings.clear();
        static_cast<void>(pass(seconds{2}));
    }
}

TEST(TroubleTest, APoorOutcomeIsTroubleWithoutAFailingCheck) {
    healthcheck::HealthDocument health;
    health.on_duty = true;
    validator::Outcome& outcome = health.performance.emplace().progress.outcome.emplace();
    EXPECT_EQ(trouble_of(health, {}), "");
    outcome.poor = true;
    EXPECT_THAT(trouble_of(health, {}), testing::StartsWith("attestations are being lost"));
}

TEST_F(NotableEventsTest, ACheckWithoutFailoverIsReportedOnce_AndOnRecovery) {
    healthcheck::HealthDocument health;
    health.on_duty = true;
    health.checks = {{"all_duties", false, {}, "no proposer duties", false, false, healthcheck::Impact::kWarning},
                     {"locked_out", false, {}, "epoch 9", false, false, healthcheck::Impact::kSafetyStop}};
    now.warnings = warnings_of(health);
    const std::vector<Notification> sent = pass(seconds{600});
    ASSERT_EQ(sent.size(), 2U);
    EXPECT_THAT(sent[0].text, testing::StartsWith("locked_out: epoch 9. Wait until the named epoch is justified."));
    EXPECT_EQ(sent[0].severity, Severity::kCritical);
    EXPECT_EQ(
        sent[1].text,
        "all_duties: no proposer duties. Unknown duties are missed. The detail shows the beacon node's error; check its log");
    EXPECT_EQ(sent[1].severity, Severity::kWarning);
    health.checks[0].ok = true;
    now.warnings = warnings_of(health);
    const std::vector<Notification> over = pass(seconds{600});
    ASSERT_EQ(over.size(), 1U);
    EXPECT_EQ(over[0].text, "all_duties has recovered");
    now.on_duty = health.on_duty = false;
    now.warnings = warnings_of(health);
    EXPECT_THAT(pass(seconds{600}), IsEmpty()) << "a handover does not end a safety stop";
}

TEST_F(NotableEventsTest, DuringMaintenance_OnlyTheLossOfSparesIsNotReported) {
    now.warnings = {{"standby", false, {}, "secondary is down", false, false, healthcheck::Impact::kWarning}};
    now.on_duty = now.maintenance = true;
    now.protectors = 3;
    now.available = now.quorum = 2;
    EXPECT_THAT(pass(seconds{600}), IsEmpty());
    now.available = 1;
    EXPECT_EQ(pass(seconds{600}).size(), 1U) << "signing has stopped";
    now.maintenance = false;
    EXPECT_EQ(pass(seconds{600}).size(), 1U) << "the standby is still down";
}

}  // namespace
}  // namespace holdfast::instance
