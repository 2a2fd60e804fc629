#include "instance/notify/events.hpp"

#include <gmock/gmock.h>

namespace holdfast::instance {
namespace {

using health::Check;
using std::chrono::days;
using std::chrono::hours;
using std::chrono::seconds;
using testing::HasSubstr;
using testing::IsEmpty;

class NotableEventsTest : public testing::Test {
protected:
    NotableEventsTest() {
        now.health.role = "primary";
        now.health.on_duty = now.health.ready = true;
        now.other = {"secondary", true, false, true};
        now.protectors = 3;
        now.quorum = 2;
    }
    // Returns the notifications of that time, with one update per second.
    std::vector<Notification> pass(seconds time) {
        std::vector<Notification> all;
        for (seconds i{}; i < time; ++i) {
            steady += seconds{1};
            wall += seconds{1};
            if (other) events.on_other(*other, steady);
            for (Notification& one : events.update(now, steady, wall)) all.push_back(std::move(one));
        }
        return all;
    }
    // "warning quorum, info check". Sets `text` to the last one's.
    std::string sent(int time = 120) {
        std::string all;
        for (const Notification& one : pass(seconds{time})) {
            all += (all.empty() ? "" : ", ") + std::string{to_string(one.severity)} + " " + one.event;
            text = one.text;
        }
        return all;
    }
    void fail(std::initializer_list<Check> ids) {
        std::vector<validator::HealthCheck> samples;
        for (const Check id : ids) samples.push_back({id, false, "why"});
        healthcheck::Checks checks{1, 1};
        checks.sample(samples, {});
        now.health.checks = checks.all();
        now.health.ready = now.health.on_duty || samples.empty() || checks.able();
    }
    void hand_over() { std::swap(now.health.on_duty, now.other.on_duty); }
    void restart() {
        const std::string stored = render(events.record());
        events = {};
        events.restore(parse_notification_record(stored).value());
    }

    Condition now;
    std::optional<NotificationRecord> other;
    NotableEvents events;
    std::string text;
    SteadyTime steady{};
    WallTime wall{seconds{1'800'000'000}};
};

TEST_F(NotableEventsTest, EachStateOfTheQuorumIsReportedOnce) {
    now.unavailable = {"p2"};
    EXPECT_EQ(sent(15), "") << "a protector restart";
    EXPECT_EQ(sent(), "warning quorum");
    EXPECT_EQ(text, "protector p2 is not available, so signing stops if one more fails (2 of 3 available, 2 needed)");
    now.unavailable = {"p2", "p3"};
    fail({Check::kProtectors});
    EXPECT_EQ(sent(), "critical quorum");
    now.unavailable.clear();
    fail({});
    EXPECT_EQ(sent(), "info quorum");
    now.protectors = now.quorum = 1;
    EXPECT_EQ(sent(), "") << "a cluster without spares";
}

TEST_F(NotableEventsTest, OnlyTheInstanceOnDutyReportsOnTheInstallation) {
    hand_over();
    now.unavailable = {"p2", "p3"};
    now.slashed = 1;
    fail({Check::kHalts});
    EXPECT_EQ(sent(), "");
    hand_over();
    EXPECT_EQ(sent(), "critical slashing, critical check, critical quorum");
}

TEST_F(NotableEventsTest, AStandbyWarnsOfItsOwnFaults) {
    hand_over();
    for (const Check id :
         {Check::kBeaconNodes, Check::kProtectors, Check::kSigner, Check::kDuties, Check::kForks, Check::kClock,
          Check::kChainHead, Check::kAllDuties, Check::kPreparation, Check::kValidators, Check::kDoppelganger}) {
        const std::string name{health::row_of(id).name};
        fail({id});
        EXPECT_EQ(sent(), "warning check") << name;
        EXPECT_THAT(text, HasSubstr("the primary's machine"));
        fail({});
        EXPECT_EQ(sent(), "info check");
        EXPECT_EQ(text, name + " has recovered");
    }
}

TEST_F(NotableEventsTest, AStandbyThatHasReportedItselfIsNotReportedAgain) {
    fail({Check::kStandby});
    other = {.open = {"check/beacon_nodes"}, .delivered = true};
    EXPECT_EQ(sent(), "");
    other->delivered = false;
    EXPECT_EQ(sent(), "warning check");
}

TEST_F(NotableEventsTest, AStartIsAnOutageOnlyIfNoInstanceIsOnDuty) {
    hand_over();
    now.health.state = "starting";
    now.awaits_nodes = true;
    EXPECT_EQ(sent(), "warning check");
    now.other = {};
    EXPECT_EQ(sent(), "critical outage");
}

TEST_F(NotableEventsTest, AnOutageNamesItsCause_AndLastsUntilAnInstancePerforms) {
    fail({Check::kBeaconNodes, Check::kHeadEvents});
    EXPECT_EQ(sent(50), "") << "a beacon node restart";
    EXPECT_EQ(sent(), "critical outage");
    EXPECT_THAT(text, HasSubstr("too few beacon nodes are synced: why"));
    hand_over();
    fail({});
    other = {.current = {"outage"}};
    EXPECT_EQ(sent(), "");
    other->current.clear();
    EXPECT_EQ(sent(), "info outage");
}

TEST_F(NotableEventsTest, WithoutDutiesAnOutageIsAWarning) {
    now.health.configuration.key_count = 1;
    validator::KeyCounts& keys = now.health.performance.emplace().progress.duty_keys.emplace();
    fail({Check::kBeaconNodes});
    EXPECT_EQ(sent(), "warning outage");
    keys.loaded = 1;
    EXPECT_EQ(sent(), "critical outage");
}

TEST_F(NotableEventsTest, EveryStopIsCritical_AndHasAnAllClear) {
    for (const health::CheckRow& row : health::check_rows()) {
        // The last two have events of their own.
        if (!row.stop || row.id == Check::kProtectors || row.id == Check::kAlarm) continue;
        fail({row.id});
        EXPECT_THAT(sent(), testing::AnyOf("critical check", "critical outage")) << row.name;
        EXPECT_THAT(text + ".", testing::EndsWith(std::string{row.advice}));
        fail({});
        EXPECT_THAT(sent(), testing::AnyOf("info check", "info outage")) << row.name;
    }
    now.alarm = "NOBODY IS ON DUTY";
    EXPECT_EQ(sent(), "critical alarm");
    now.alarm.clear();
    EXPECT_EQ(sent(), "info alarm");
}

TEST_F(NotableEventsTest, ALockoutAfterARestartIsReportedOnlyIfItLasts) {
    validator::Outcome& outcome = now.health.performance.emplace().progress.outcome.emplace();
    outcome.poor = now.restart_bound_applies = true;
    fail({Check::kLockedOut});
    EXPECT_EQ(sent(), "");
    now.restart_bound_applies = false;
    EXPECT_EQ(sent(1), "critical check");
    fail({});
    EXPECT_EQ(sent(), "info check") << "the lockout explains the poor outcome";
    outcome.last_slot = Slot{9};
    EXPECT_EQ(sent(), "critical outage");
}

TEST_F(NotableEventsTest, NeitherAHandoverNorMissingEvidenceIsARecovery) {
    fail({Check::kLockedOut, Check::kPreparation});
    EXPECT_EQ(sent(), "critical check, warning check");
    hand_over();
    fail({Check::kBeaconNodes});
    EXPECT_EQ(sent(12), "");
    other = {.current = {"check/locked_out"}};
    EXPECT_EQ(sent(40), "");
    fail({});
    other->current.clear();
    EXPECT_EQ(sent(), "info check, info check");
}

TEST_F(NotableEventsTest, AnAllClearOutlastsRestartsUntilItIsDelivered) {
    now.unavailable = {"p3"};
    EXPECT_EQ(sent(), "warning quorum");
    hand_over();
    restart();
    EXPECT_EQ(sent(), "");
    now.unavailable.clear();
    EXPECT_EQ(sent(), "info quorum");
    restart();
    EXPECT_EQ(sent(), "info quorum");
    events.on_delivered();
    restart();
    EXPECT_EQ(sent(), "");
}

TEST_F(NotableEventsTest, ARebootWithholdsOnlyItsOwnEffects_For15Minutes) {
    now.shutdowns = {.other_instance = wall, .protectors = {{"p2", wall}}};
    now.unavailable = {"p2"};
    fail({Check::kStandby, Check::kDataDir});
    EXPECT_EQ(sent(899), "warning check");
    EXPECT_THAT(text, HasSubstr("data_dir"));
    EXPECT_EQ(sent(1), "warning quorum, warning check");
}

TEST_F(NotableEventsTest, ASecondFaultDuringARebootIsReported) {
    now.shutdowns.protectors = {{"p3", wall}};
    now.unavailable = {"p3"};
    fail({Check::kStandby});
    EXPECT_EQ(sent(61), "warning check");
    now.shutdowns.protectors["p2"] = wall;
    now.unavailable = {"p2", "p3"};
    EXPECT_EQ(sent(21), "critical quorum");
}

TEST_F(NotableEventsTest, ATimedPauseWithholdsTheLossOfSpares) {
    now.health.paused = true;
    now.health.paused_until = wall;
    now.unavailable = {"p2"};
    fail({Check::kStandby});
    EXPECT_EQ(sent(), "");
    now.health.paused = false;
    EXPECT_EQ(sent(1), "warning quorum, warning check");
}

TEST_F(NotableEventsTest, ATakeoverIsAWarningUnlessItWasPlanned) {
    events.on_change({"yielding", "on_duty", "nobody took it"}, steady);
    events.on_change({"on_duty", "standby", "fenced"}, steady);
    events.on_change({"taking_over", "on_duty", "handed over", true}, steady);
    EXPECT_EQ(sent(1), "info takeover");
    events.on_change({"taking_over", "on_duty", "it failed"}, steady);
    EXPECT_EQ(sent(4), "warning takeover");
    EXPECT_EQ(text, "on duty now: it failed");
    now.other.ready = false;
    events.on_change({"taking_over", "on_duty", "its node is down"}, steady);
    fail({Check::kStandby});
    EXPECT_EQ(sent(30), "warning takeover");
    fail({});
    EXPECT_EQ(sent(), "info check");
    events.on_change({"taking_over", "on_duty", "its node is down"}, steady);
    EXPECT_EQ(sent(20), "");
    now.shutdowns.other_instance = wall;
    EXPECT_EQ(sent(), "info takeover");
}

TEST_F(NotableEventsTest, MilestonesAreBatched_AndNotRepeated) {
    Milestones recent{{{ValidatorIndex{1}, Epoch{9}}}, {}};
    now.epoch = Epoch{10};
    now.milestones = [&recent] { return recent; };
    EXPECT_EQ(sent(), "") << "it was active before the first start";
    for (std::uint64_t index = 11; index < 19; ++index) {
        recent.activations.push_back({ValidatorIndex{index}, Epoch{index}});
        EXPECT_EQ(sent(384), index == 11 ? "info validator" : "");
    }
    EXPECT_EQ(sent(600), "info validator");
    EXPECT_EQ(text, "7 validators (12, 13, 14, 15, 16 and 2 more) became active in epochs 12 to 18");
    restart();
    EXPECT_EQ(sent(), "");
    recent.exits.push_back({ValidatorIndex{1}, Epoch{20}});
    other = {.exits = Epoch{20}};
    EXPECT_EQ(sent(), "") << "the other instance has sent it";
}

TEST_F(NotableEventsTest, AnExitSaysWhenTheLastDutyEnds) {
    const auto notice = [this](hours end, hours latest) {
        return exit_notice({{ValidatorIndex{1}, Epoch{20}, wall + end, wall + latest}}, wall).text;
    };
    EXPECT_EQ(notice(hours{0}, hours{0}), "validator 1 exited in epoch 20; its last duty ended at 2027-01-15 08:00:00 UTC");
    EXPECT_THAT(notice(hours{2}, hours{2}), HasSubstr("is in a sync committee and ends at 2027-01-15 10:00:00 UTC"));
    EXPECT_THAT(notice(hours{0}, hours{3}), HasSubstr("may be in a sync committee, and ends by 2027-01-15 11:00:00 UTC"));
}

TEST(NotificationRecordTest, RejectsDamage_AndIgnoresUnknownFields) {
    for (const char* json : {"", "{}", R"({"open":[""]})", R"({"open":["a\r\nb"]})", R"({"open":[],"exits":"x"})"})
        EXPECT_FALSE(parse_notification_record(json)) << json;
    EXPECT_EQ(render(parse_notification_record(R"({"open":["quorum"],"other_open":[],"exits":"7","later":1})").value()),
              R"({"open":["quorum"],"other_open":[],"exits":"7"})");
}

TEST_F(NotableEventsTest, CertificateExpiryIsReportedAMonthAWeekAndADayAhead) {
    now.certificate.expires = wall + days{31} + hours{1};
    hand_over();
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
    now.certificate.expires = wall + days{800};
    EXPECT_EQ(sent(), "info certificate");
    now.certificate.expires = wall + days{3};
    EXPECT_EQ(pass(seconds{3}).size(), 1U) << "a renewed certificate is reported too";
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

}  // namespace
}  // namespace holdfast::instance
