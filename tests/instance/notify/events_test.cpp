// Goal: one warning for each root cause and one all-clear, from a pair as from one instance. Method: the statuses of both
// instances pass through the list, its timer and the notifications, once a second.
#include "instance/notify/events.hpp"

#include <gmock/gmock.h>

#include "healthcheck/other_instance.hpp"
#include "healthcheck/page/verdict.hpp"
#include "healthcheck/problems/problem_list.hpp"
#include "healthcheck/problems/timers.hpp"
#include "tests/healthcheck/page/some_status.hpp"

namespace holdfast::instance {
namespace {

using health::Check;
using healthcheck::StatusDocument;
using std::chrono::days;
using std::chrono::hours;
using std::chrono::seconds;
using testing::HasSubstr;
using testing::StartsWith;

struct NotifyingInstance {
    StatusDocument status{healthcheck::installed_status()};
    ValidatorFacts validators;
    healthcheck::ProblemTimer timer;
    NotableEvents events;
    bool runs{true};
    bool delivers{true};
    std::vector<Notification> undelivered;

    void restart() {
        const std::string stored = render(events.record());
        timer = {};
        events = {};
        events.restore(parse_notification_record(stored).value());
    }
    void hear(const NotifyingInstance& other, bool connected) {
        const healthcheck::HealthDocument& health = other.status.health;
        status.other = {health.instance, other.runs, other.runs && health.on_duty, other.runs && health.ready};
        status.other_health.reset();
        status.other_problems.reset();
        if (!other.runs || !connected) return;
        status.other_health = summarize(health);
        status.other_problems = find_own_problems(other.status);
        events.on_other(parse_notification_record(render(other.events.record())).value(), status.steady_now);
    }
    std::vector<Notification> update() {
        status.health.performance.emplace().able = find_failing(status.health.checks, Check::kBeaconNodes) == nullptr;
        describe_signing(status.health, 4, 0);
        status.problems = find_problems(status);
        timer.update(status.problems, status.steady_now);
        timer.mark(status.problems);
        status.verdict = verdict_of(status);
        std::vector<Notification> sent = events.update(status, validators);
        if (!delivers) {
            undelivered.append_range(sent);
            return {};
        }
        for (const Notification& one : sent) events.warnings().on_delivered(one);
        return sent;
    }
};

class NotableEventsTest : public testing::Test {
protected:
    NotableEventsTest() {
        secondary.status.health.role = secondary.status.health.instance = "secondary";
        secondary.status.health.on_duty = false;
    }
    // "primary warning quorum, secondary info check". Sets `text` and `faults` to the last one's.
    std::string sent(int time = 120) {
        std::string all;
        for (int second = 0; second < time; ++second) {
            for (auto [own, other] : {std::pair{&primary, &secondary}, std::pair{&secondary, &primary}}) {
                own->status.now += seconds{1};
                own->status.steady_now += seconds{1};
                if (!own->runs) continue;
                own->hear(*other, connected);
                for (const Notification& one : own->update()) {
                    all += (all.empty() ? "" : ", ") + own->status.health.role + " " + std::string{to_string(one.severity)} +
                           " " + one.event;
                    text = one.whole_text();
                    faults = one.faults;
                }
            }
        }
        return all;
    }
    void set_protector(std::size_t index, bool reachable) {
        primary.status.protectors[index].reachable = secondary.status.protectors[index].reachable = reachable;
    }
    static void repair_node(NotifyingInstance& instance) {
        instance.status.beacon_nodes.front().fitness = beacon::Fitness::kFit;
        fail_checks(instance.status, {});
    }
    void take_over(bool planned = false) {
        std::swap(primary.status.health.on_duty, secondary.status.health.on_duty);
        secondary.events.on_change({"taking_over", "on_duty", "the primary failed: GET http://primary", planned},
                                   secondary.status.steady_now);
    }
    void cut_primarys_power() {
        primary.runs = false;
        set_protector(0, false);
        take_over();
    }

    NotifyingInstance primary;
    NotifyingInstance secondary;
    bool connected{true};
    std::string text;
    std::vector<FaultId> faults;
};

TEST_F(NotableEventsTest, ALastingFaultGetsOneWarningAndOneAllClear) {
    set_protector(2, false);
    EXPECT_EQ(sent(15), "") << "a protector restart";
    EXPECT_EQ(sent(3000), "primary warning quorum");
    EXPECT_THAT(text, StartsWith("The validators are working, but one more fault could stop them. Protector p3 on the witness "
                                 "is unreachable. Check"));
    set_protector(2, true);
    EXPECT_EQ(sent(), "primary info quorum");
    EXPECT_EQ(text, "The validators are working. Protector p3 on the witness is available again.");
}

TEST_F(NotableEventsTest, AShortFaultThatKeepsReturningGetsOneWarningAndOneAllClear) {
    std::string all;
    for (int episode = 0; episode < 20; ++episode) {
        set_protector(2, false);
        all += sent(15);
        set_protector(2, true);
        all += sent(105);
    }
    EXPECT_EQ(all, "primary warning quorum");
    EXPECT_EQ(sent(600), "primary info quorum");
}

TEST_F(NotableEventsTest, AFaultThatGetsWorseIsReportedAgain_AndSoIsItsImprovement) {
    stop_node(secondary.status);
    EXPECT_EQ(sent(), "primary warning check");
    stop_node(primary.status);
    EXPECT_EQ(sent(), "primary critical outage");
    EXPECT_THAT(text, StartsWith("The validators are not working. On both machines, the beacon node does not respond."));
    repair_node(primary);
    EXPECT_EQ(sent(), "primary warning check");
    repair_node(secondary);
    EXPECT_EQ(sent(), "primary info check");
}

TEST_F(NotableEventsTest, TheStandbySendsWhatTheInstanceOnDutyCannotDeliver) {
    primary.delivers = false;
    set_protector(2, false);
    EXPECT_EQ(sent(), "secondary warning quorum");
    EXPECT_THAT(primary.events.warnings().take_withdrawn(), testing::SizeIs(1));
    set_protector(2, true);
    EXPECT_EQ(sent(), "secondary info quorum");
    EXPECT_FALSE(primary.events.warnings().is_open(health::ProblemCode::kProtectorDown));
}

TEST_F(NotableEventsTest, InstancesThatCouldNotReachEachOtherSendOneAllClear) {
    connected = false;
    set_protector(2, false);
    EXPECT_EQ(sent(), "primary warning quorum, secondary warning quorum");
    connected = true;
    EXPECT_EQ(sent(), "");
    set_protector(2, true);
    EXPECT_EQ(sent(), "primary info quorum");
}

TEST_F(NotableEventsTest, NeitherARestartNorATakeoverRepeatsAWarning_AndTheSurvivorSendsItsAllClear) {
    set_protector(2, false);
    EXPECT_EQ(sent(), "primary warning quorum");
    primary.restart();
    secondary.restart();
    EXPECT_EQ(sent(), "");
    primary.runs = false;
    take_over();
    EXPECT_EQ(sent(), "secondary warning takeover");
    set_protector(2, true);
    EXPECT_EQ(sent(), "secondary info quorum");
    EXPECT_THAT(text, HasSubstr("Still open: on the primary's machine, Holdfast does not respond."));
    primary.restart();
    primary.runs = true;
    EXPECT_EQ(sent(), "secondary info check");
}

TEST_F(NotableEventsTest, ADeadMachineIsOneMessage_AndItsAllClearWaitsForItsNode) {
    cut_primarys_power();
    EXPECT_EQ(sent(1000), "secondary warning takeover");
    EXPECT_EQ(text,
              "The validators are working: the secondary has taken over. The primary's machine does not respond. Check its "
              "power and its network connection. If you are replacing it, continue with `sudo holdfast setup replace`.");
    primary.runs = true;
    set_protector(0, true);
    stop_node(primary.status);
    EXPECT_EQ(sent(800), "");
    repair_node(primary);
    EXPECT_EQ(sent(), "secondary info check");
}

TEST_F(NotableEventsTest, ANodeThatDoesNotReturnWithItsMachineIsReported) {
    cut_primarys_power();
    EXPECT_EQ(sent(), "secondary warning takeover");
    primary.runs = true;
    set_protector(0, true);
    stop_node(primary.status);
    EXPECT_EQ(sent(1000), "secondary warning check, secondary info check");
    EXPECT_THAT(text, HasSubstr("Still open: on the primary's machine, the beacon node does not respond."));
}

TEST_F(NotableEventsTest, MissingEvidenceIsNoRecovery) {
    fail_checks(secondary.status, {Check::kPreparation});
    EXPECT_EQ(sent(), "primary warning check");
    secondary.runs = false;
    EXPECT_EQ(sent(), "primary warning check");
    secondary.runs = true;
    stop_node(secondary.status);
    EXPECT_EQ(sent(), "primary info check, primary warning check") << "the node's own problem hides the first";
    repair_node(secondary);
    EXPECT_EQ(sent(), "primary info check, primary info check");
}

TEST_F(NotableEventsTest, ARebootWithholdsOnlyItsOwnEffects_For15Minutes) {
    secondary.status.facts.shutdowns.other_instance = secondary.status.now;
    cut_primarys_power();
    fail_checks(secondary.status, {Check::kDataDir});
    EXPECT_EQ(sent(899), "secondary info takeover, secondary warning check");
    EXPECT_THAT(text, HasSubstr("data directory"));
    EXPECT_EQ(sent(2), "secondary warning check");
}

TEST_F(NotableEventsTest, ATakeoverWithoutALastingCauseIsNoWarning) {
    take_over();
    EXPECT_EQ(sent(), "secondary info takeover");
    EXPECT_THAT(text, testing::AllOf(HasSubstr("a short fault on the primary's machine"), testing::Not(HasSubstr("http"))));
}

TEST_F(NotableEventsTest, ATakeoverThatHasEndedIsNotReportedAsCurrent) {
    take_over(true);
    std::swap(primary.status.health.on_duty, secondary.status.health.on_duty);
    EXPECT_EQ(sent(), "secondary info takeover");
    EXPECT_THAT(text, StartsWith("The secondary was briefly on duty"));
}

TEST_F(NotableEventsTest, AWarningThatArrivesAfterItsWithdrawalGetsAnAllClear) {
    connected = false;
    secondary.delivers = false;
    set_protector(2, false);
    EXPECT_EQ(sent(), "primary warning quorum");
    ASSERT_THAT(secondary.undelivered, testing::SizeIs(1));
    const Notification late = secondary.undelivered.front();
    connected = true;
    secondary.delivers = true;
    EXPECT_EQ(sent(2), "");
    secondary.events.warnings().on_delivered(late);
    set_protector(2, true);
    EXPECT_EQ(sent(), "primary info quorum");
    EXPECT_THAT(faults, testing::Contains(late.faults.front()));
}

TEST_F(NotableEventsTest, EveryStopIsCritical_AndHasAnAllClear) {
    for (const health::CheckRow& row : health::check_rows()) {
        // A slashing has an event of its own.
        if (!row.stop || row.id == Check::kSlashing) continue;
        // Stops of one component would count as one recurring fault, whose all-clear waits.
        primary.events = {};
        secondary.events = {};
        primary.timer = {};
        secondary.timer = {};
        fail_checks(primary.status, {row.id});
        if (row.id == Check::kConfiguration) primary.status.health.checks.front().problem = health::ProblemCode::kOtherCluster;
        EXPECT_THAT(sent(), testing::MatchesRegex("primary critical [a-z]*")) << row.name;
        fail_checks(primary.status, {});
        EXPECT_THAT(sent(), testing::MatchesRegex("primary info [a-z]*")) << row.name;
    }
    primary.validators.slashed = 1;
    fail_checks(primary.status, {Check::kSlashing, Check::kHalts});
    EXPECT_EQ(sent(), "primary critical slashing");
}

TEST_F(NotableEventsTest, ALockoutAfterARestartIsReportedOnlyIfItLasts) {
    primary.status.facts.restart_bound_applies = true;
    fail_checks(primary.status, {Check::kLockedOut});
    EXPECT_EQ(sent(), "");
    primary.status.facts.restart_bound_applies = false;
    EXPECT_EQ(sent(1), "primary critical check");
}

TEST_F(NotableEventsTest, MilestonesAreBatched_AndNotRepeated) {
    Milestones recent{{{ValidatorIndex{1}, Epoch{9}}}, {}};
    primary.validators.epoch = Epoch{10};
    primary.validators.milestones = [&recent] { return recent; };
    EXPECT_EQ(sent(), "") << "it was active before the first start";
    for (std::uint64_t index = 11; index < 19; ++index) {
        recent.activations.push_back({ValidatorIndex{index}, Epoch{index}});
        EXPECT_EQ(sent(384), index == 11 ? "primary info validator" : "");
    }
    EXPECT_EQ(sent(600), "primary info validator");
    EXPECT_EQ(text, "7 validators (12, 13, 14, 15, 16 and 2 more) became active in epochs 12 to 18.");
    primary.restart();
    EXPECT_EQ(sent(), "");
    recent.exits.push_back({ValidatorIndex{1}, Epoch{20}});
    secondary.events.restore({.exits = Epoch{20}});
    EXPECT_EQ(sent(), "") << "the other instance has sent it";
}

TEST_F(NotableEventsTest, AnExitSaysWhenTheLastDutyEnds) {
    const WallTime wall{seconds{1'800'000'000}};
    const auto notice = [wall](hours end, hours latest) {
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
              R"({"open":["quorum"],"exits":"7"})");
}

TEST_F(NotableEventsTest, CertificateExpiryIsReportedAMonthAWeekAndADayAhead) {
    StatusDocument& status = secondary.status;
    status.certificate.expires = status.now + days{31} + hours{1};
    std::string all;
    for (int day = 0; day < 40; ++day) {
        status.now += days{1};
        all += sent(30);
    }
    EXPECT_EQ(all, "primary warning certificateprimary warning certificateprimary critical certificate");
    EXPECT_THAT(text, HasSubstr("On the secondary's machine, the instance's certificate expires in less than a day"));
    status.certificate.expires = status.now + days{800};
    EXPECT_EQ(sent(), "primary info certificate");
}

void lose(NotifyingInstance& instance, std::uint64_t slot, duties::MissedReason reason,
          duties::DutyKind kind = duties::DutyKind::kProposal) {
    instance.events.proposals().on_outcome({Slot{slot}, kind, duties::DutyResult::kMissed, {ValidatorIndex{5}}, reason, "why"},
                                           instance.status.steady_now);
}

TEST_F(NotableEventsTest, ALostBlockOrPayloadIsReportedOnce_ByTheInstanceThatKnowsWhy) {
    using enum duties::MissedReason;
    EXPECT_EQ(sent(), "");
    lose(primary, 77, kNoBlock);
    lose(secondary, 77, kOffDuty);
    EXPECT_EQ(sent(), "primary critical proposal");
    EXPECT_THAT(text, testing::ContainsRegex("block of slot 77 was missed: no valid block.*validator 5.* Detail: why"));
    lose(primary, 78, kNotIncluded, duties::DutyKind::kEnvelope);
    EXPECT_EQ(sent(), "primary critical proposal");
    EXPECT_THAT(text, HasSubstr("without its payload"));
    std::swap(primary.status.health.on_duty, secondary.status.health.on_duty);
    lose(primary, 79, kNotIncluded);
    lose(secondary, 79, kOffDuty);
    EXPECT_EQ(sent(), "primary critical proposal");
    EXPECT_THAT(text, HasSubstr("block of slot 79 was published but is not in the chain"));
    lose(primary, 80, kNoBlock);
    lose(secondary, 80, kNoBlock);
    EXPECT_EQ(sent(), "secondary critical proposal");
    lose(secondary, 81, kOffDuty);
    EXPECT_EQ(sent(), "secondary critical proposal") << "the primary has restarted, and knows nothing of it";
}

TEST_F(NotableEventsTest, ALossIsLeftToAnInstanceThatSendsNoRecord_AlsoAfterAFailover) {
    secondary.status.slot = Slot{70};
    secondary.hear(primary, false);
    LostProposals& proposals = secondary.events.proposals();
    EXPECT_TRUE(proposals.update(secondary.status, false).empty());
    secondary.status.slot = Slot{80};
    EXPECT_TRUE(proposals.update(secondary.status, false).empty());
    std::swap(primary.status.health.on_duty, secondary.status.health.on_duty);
    secondary.hear(primary, false);
    lose(secondary, 77, duties::MissedReason::kOffDuty);
    lose(secondary, 80, duties::MissedReason::kOffDuty);
    secondary.status.steady_now += hours{1};
    EXPECT_THAT(proposals.update(secondary.status, false),
                testing::ElementsAre(testing::Field(&Notification::text, HasSubstr("slot 80"))));
}

TEST_F(NotableEventsTest, NoBlockIsReportedTwice_NorOneThatOnlyTheStandbyMisses) {
    using enum duties::MissedReason;
    EXPECT_EQ(sent(), "");
    EXPECT_FALSE(primary.events.proposals().is_unreported(Slot{41})) << "it was before the first start";
    lose(primary, 77, kNoBlock);
    EXPECT_EQ(sent(), "primary critical proposal");
    primary.restart();
    EXPECT_FALSE(primary.events.proposals().is_unreported(Slot{77}));
    EXPECT_TRUE(primary.events.proposals().is_unreported(Slot{76}));
    lose(secondary, 78, kOffDuty);
    lose(primary, 79, kNoQuorum, duties::DutyKind::kSyncMessage);
    EXPECT_EQ(sent(), "");
}

}  // namespace
}  // namespace holdfast::instance
