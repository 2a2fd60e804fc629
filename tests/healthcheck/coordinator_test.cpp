// Tests the coordinator's readiness, alarms, and operator overrides across restarts, with the real rules of both roles, a fake
// engine and simulated time.
#include "healthcheck/coordinator.hpp"

#include "primary/traits.hpp"
#include "secondary/traits.hpp"
#include "tests/healthcheck/rules_fixture.hpp"

namespace holdfast::healthcheck {
namespace {

using namespace std::chrono_literals;
using testing::HasSubstr;
using testing::IsEmpty;
using What = Order::What;

class View final : public DutyView {
public:
    [[nodiscard]] std::vector<validator::HealthCheck> checks() const override {
        std::vector<validator::HealthCheck> all{{Check::kBeaconNodes, true, "fit"}};
        if (all_halted) all.push_back({Check::kHalts, false, "all active validators are halted"});
        if (wrong_clock) all.push_back({Check::kClock, false, "a day behind"});
        if (one_halted) all.push_back({Check::kHalts, false, "one validator is halted", validator::Extent::kPartial});
        return all;
    }
    [[nodiscard]] DrainView drain_view() const override { return {}; }
    [[nodiscard]] std::optional<std::string> fenced_by() const override { return std::nullopt; }
    [[nodiscard]] bool has_twin() const override { return twin; }
    bool twin{false};
    bool all_halted{false};
    bool one_halted{false};
    bool wrong_clock{false};
};

class CoordinatorTest : public testing::Test {
protected:
    static PolledAnswer performing(const std::string& fees = "us", bool paused = false) {
        PolledAnswer answer;
        answer.health.emplace();
        answer.health->state = "on_duty";
        answer.health->on_duty = answer.health->healthy = true;
        answer.health->paused = paused;
        answer.health->pause_version = paused ? PauseVersion{1, 0} : PauseVersion{};
        answer.health->configuration = {"cluster", "chain", "keys", 1, fees, 2, "1"};
        answer.poll = poll_of(*answer.health);
        return answer;
    }
    static PolledAnswer refused() {
        PolledAnswer answer;
        answer.poll.outcome = Poll::Outcome::kRefused;
        return answer;
    }

    Coordinator& make(std::unique_ptr<Role> its_role, std::optional<OperatorOverrides> orders = {}) {
        coordinator.reset();
        role = std::move(its_role);
        options.orders = orders;
        coordinator.emplace(*role, view, options, now);
        coordinator->start(now);
        return *coordinator;
    }
    Coordinator& make_secondary(std::optional<OperatorOverrides> orders = {}) {
        return make(std::make_unique<Role>(secondary::kTraits, RoleOptions{}), orders);
    }
    // Executes the pending orders that matter to these tests, and returns the kinds of all of them.
    std::vector<What> run_orders() {
        std::vector<What> all;
        while (const auto order = coordinator->next()) {
            all.push_back(order->what);
            if (order->what == What::kAlarm) alarms.push_back(order->text);
            if (order->what == What::kLook) looks = true;
        }
        if (std::exchange(looks, false)) coordinator->on_sight(sight, now);
        return all;
    }
    void pass(Duration time) {
        const SteadyTime end = now.steady + time;
        while (coordinator->wake_at() <= end) {
            const Duration step = std::max(coordinator->wake_at() - now.steady, Duration{});
            now = {now.steady + step, now.wall + step};
            coordinator->wake(now);
            ++wakes;
            run_orders();
        }
        now = {end, now.wall + (end - now.steady)};
    }
    void poll(const PolledAnswer& answer) {
        coordinator->on_poll(answer, now);
        run_orders();
    }
    [[nodiscard]] bool ordered(What what) {
        const std::vector<What> all = run_orders();
        return std::ranges::find(all, what) != all.end();
    }

    [[nodiscard]] CheckState check(const std::string& name) const {
        return *std::ranges::find(coordinator->checks().all(), name, &CheckState::name);
    }
    void start_primary_on_duty(std::optional<OperatorOverrides> orders = {}) {
        sight = vacant();
        make(std::make_unique<Role>(primary::kTraits, RoleOptions{}), orders);
        run_orders();
        run_orders();
        coordinator->on_duty_begun(now);
    }

    View view;
    Moment now{SteadyTime{1h}, WallTime{1'800'000'000s}};
    CoordinatorOptions options{{}, {"cluster", "chain", "keys", 1, "us", 2, "1"}, {}, {}};
    std::unique_ptr<Role> role;
    std::optional<Coordinator> coordinator;
    Sight sight{nobody_heard()};
    bool looks{false};
    std::size_t wakes{0};
    std::vector<std::string> alarms;
};

TEST_F(CoordinatorTest, DifferentFeeRecipients_AreReported_AndBlockNoTakeover) {
    make_secondary();
    poll(performing("somebody"));
    pass(1s);
    EXPECT_EQ(role->rules_state(), "armed");
    EXPECT_THAT(check("configuration").detail, HasSubstr("fee recipients"));
    EXPECT_EQ(check("configuration").impact, Impact::kWarning);
    EXPECT_THAT(check("configuration").remedy, IsEmpty());
    poll(refused());
    pass(100ms);
    EXPECT_EQ(role->rules_state(), "taking_over");
}

PolledAnswer with_other_keys(PolledAnswer answer) {
    answer.health->configuration.keys = "others";
    answer.health->configuration.key_count = 3;
    answer.poll = poll_of(*answer.health);
    return answer;
}

TEST_F(CoordinatorTest, KeyChangeInProgress_DoesNotBlockTakeover) {
    make_secondary();
    poll(performing());
    pass(2500ms);
    poll(with_other_keys(performing()));
    poll(refused());
    pass(5s);
    EXPECT_EQ(role->rules_state(), "taking_over");
}

TEST_F(CoordinatorTest, FewerKeys_BlockNoTakeover_AndAreReportedUntilTheyArrive) {
    make_secondary();
    poll(with_other_keys(performing()));
    pass(5s);
    EXPECT_TRUE(check("missing_keys").ok) << "the primary signs with them";
    poll(refused());
    pass(1s);
    ASSERT_EQ(role->rules_state(), "taking_over");
    coordinator->on_duty_begun(now);
    pass(1s);
    EXPECT_EQ(check("missing_keys").detail, "this instance is on duty without 2 of the primary's 3 keys");
    EXPECT_THAT(check("missing_keys").remedy, HasSubstr("give the secondary the keys"));
    coordinator->use_configuration(with_other_keys(performing()).health->configuration);
    pass(1s);
    EXPECT_TRUE(check("missing_keys").ok);
    EXPECT_THAT(coordinator->differences(), IsEmpty()) << "although the primary is still down";
}

TEST_F(CoordinatorTest, SecondaryThatLosesDutiesAndCannotCompare_AsksForATakeoverInItsHeartbeats) {
    make_secondary();
    poll(performing());
    pass(1s);
    poll(refused());
    pass(1s);
    coordinator->on_duty_begun(now);
    EXPECT_TRUE(coordinator->well());
    view.wrong_clock = true;
    pass(2s);
    EXPECT_FALSE(coordinator->well());
}

TEST_F(CoordinatorTest, AnotherCluster_BlocksATakeoverAtOnce) {
    make_secondary();
    poll(performing());
    pass(1s);
    PolledAnswer other = performing();
    other.health->configuration.cluster = "other";
    poll(other);
    poll(refused());
    pass(5s);
    EXPECT_EQ(role->rules_state(), "standby");
    EXPECT_EQ(check("configuration").impact, Impact::kSafetyStop);
    EXPECT_THAT(check("configuration").remedy, HasSubstr("same cluster file"));
}

TEST_F(CoordinatorTest, SecondaryThatHasRun_IsMissedAfterRestarts_UntilTheOperatorRemovesIt) {
    start_primary_on_duty();
    sight.other.clear();
    pass(1min);
    EXPECT_FALSE(coordinator->operator_overrides().secondary_seen);
    Sight with_secondary = sight;
    with_secondary.other = "secondary";
    with_secondary.other_lives = true;
    coordinator->on_sight(with_secondary, now);
    EXPECT_TRUE(ordered(What::kPersist));
    const OperatorOverrides kept = parse_operator_overrides(render(coordinator->operator_overrides())).value();
    start_primary_on_duty(kept);
    pass(1min);
    EXPECT_FALSE(check("standby").ok);
    options.expect_secondary = ExpectSecondary::kNo;
    start_primary_on_duty(kept);
    pass(1min);
    EXPECT_TRUE(check("standby").ok);
    EXPECT_FALSE(coordinator->operator_overrides().secondary_seen);
}

TEST_F(CoordinatorTest, ExpectedSecondary_IsMissedBeforeItHasEverRun) {
    start_primary_on_duty();
    pass(1min);
    EXPECT_TRUE(check("standby").ok);
    options.expect_secondary = ExpectSecondary::kYes;
    start_primary_on_duty();
    pass(1min);
    EXPECT_THAT(check("standby").detail, HasSubstr("set expect-secondary to no"));
    EXPECT_THAT(check("standby").remedy, IsEmpty()) << "signing has not stopped";
}

TEST_F(CoordinatorTest, SomeValidatorsHalted_IsAStop_ButTheInstanceIsHealthy) {
    view.one_halted = true;
    start_primary_on_duty();
    pass(10s);
    EXPECT_THAT(check("halts").remedy, HasSubstr("holdfast protection lift"));
    EXPECT_TRUE(coordinator->healthy());
}

TEST_F(CoordinatorTest, SteadyState_WakesRarely) {
    make_secondary();
    poll(performing());
    pass(20s);
    wakes = 0;
    pass(10s);
    EXPECT_LE(wakes, 21U);
    PolledAnswer silent;
    silent.poll.outcome = Poll::Outcome::kSilent;
    poll(silent);
    wakes = 0;
    pass(2s);
    EXPECT_GE(wakes, 18U) << "it ticks every 100 ms again";
}

TEST_F(CoordinatorTest, NoInstanceOnDutyDuringAPause_RaisesARepeatingAlarm) {
    make_secondary();
    poll(performing());
    pass(1s);
    ASSERT_TRUE(coordinator->command(Command::kPause, now));
    pass(1min);
    EXPECT_THAT(alarms, IsEmpty()) << "the primary is on duty";
    poll(refused());
    pass(65s);
    EXPECT_EQ(alarms.size(), 3U);
    EXPECT_THAT(coordinator->alarm(), HasSubstr("NO INSTANCE IS ON DUTY since 2027-01-15 08:01:01 UTC: paused by the operator "
                                                "since 2027-01-15 08:00:01 UTC; holdfast resume"));
    EXPECT_EQ(role->rules_state(), "armed");
    EXPECT_THAT(check("alarm").remedy, HasSubstr("holdfast resume"));
    poll(performing());
    pass(200ms);
    EXPECT_THAT(coordinator->alarm(), IsEmpty());
}

TEST_F(CoordinatorTest, OperatorOverrides_ArePersisted) {
    make_secondary();
    run_orders();
    ASSERT_TRUE(coordinator->command(Command::kPause, now));
    EXPECT_TRUE(ordered(What::kPersist));
    const OperatorOverrides kept = parse_operator_overrides(render(coordinator->operator_overrides())).value();
    EXPECT_EQ(kept, (OperatorOverrides{now.wall, false, {}, false, coordinator->operator_overrides().pause_version}));
    now = {now.steady + 1h, now.wall + 1h};
    make_secondary(kept);
    EXPECT_TRUE(role->paused());
    EXPECT_FALSE(ordered(What::kPersist)) << "nothing has changed";
    EXPECT_EQ(coordinator->operator_overrides(), kept) << "the pause keeps its original start time";
    ASSERT_TRUE(coordinator->command(Command::kResume, now));
    EXPECT_TRUE(ordered(What::kPersist));
    EXPECT_FALSE(coordinator->operator_overrides().paused_since);
    EXPECT_FALSE(kept.pause_version.includes(coordinator->operator_overrides().pause_version));
}

TEST_F(CoordinatorTest, TimedPause_Expires_EvenAfterARestart) {
    make_secondary();
    run_orders();
    ASSERT_TRUE(coordinator->command(Command::kPause, now, 1h));
    EXPECT_TRUE(ordered(What::kPersist));
    const OperatorOverrides kept = parse_operator_overrides(render(coordinator->operator_overrides())).value();
    EXPECT_EQ(kept,
              (OperatorOverrides{now.wall, false, now.wall + 1h, false, coordinator->operator_overrides().pause_version}));
    make_secondary(kept);
    poll(performing());
    pass(1s);
    poll(refused());
    pass(58min);
    EXPECT_TRUE(role->paused());
    EXPECT_THAT(coordinator->alarm(), HasSubstr(" until 2027-01-15 09:00:00 UTC; holdfast resume"));
    pass(2min);
    EXPECT_FALSE(role->paused());
    EXPECT_EQ(coordinator->operator_overrides(), (OperatorOverrides{{}, false, {}, false, kept.pause_version}));
    // A new pause without a limit replaces the timed one.
    ASSERT_TRUE(coordinator->command(Command::kPause, now, 1h));
    ASSERT_TRUE(coordinator->command(Command::kPause, now));
    pass(2h);
    EXPECT_TRUE(role->paused());
}

TEST_F(CoordinatorTest, PauseLostInARestart_IsRestoredFromTheOtherInstance) {
    make_secondary();
    poll(performing("us", true));
    EXPECT_TRUE(role->paused());
    // The primary is restarted.
    poll(refused());
    coordinator->on_poll(performing("us", false), now);
    EXPECT_TRUE(ordered(What::kPause));
    coordinator->on_poll(performing("us", false), now);
    EXPECT_FALSE(ordered(What::kPause)) << "it is not repeated with every poll";
    PolledAnswer resumed = performing();
    resumed.health->pause_version = PauseVersion{2, 0};
    poll(resumed);
    EXPECT_FALSE(role->paused());
}

TEST_F(CoordinatorTest, OfTwoPauses_TheLaterWins_OrElseResumeOrTheShorter) {
    const std::vector<std::array<Pause, 3>> cases{
        {Pause{true, {}, {1, 9}}, Pause{false, {}, {0, 9}}, Pause{true, {}, {1, 9}}},
        {Pause{true, {}, {9, 0}}, Pause{false, {}, {9, 1}}, Pause{false, {}, {9, 1}}},
        {Pause{true, {}, {9, 0}}, Pause{false, {}, {0, 1}}, Pause{false, {}, {9, 1}}},
        {Pause{true, {}, {9, 0}}, Pause{true, now.wall, {0, 1}}, Pause{true, now.wall, {9, 1}}}};
    for (const auto& [one, other, merged] : cases) {
        EXPECT_EQ(merge(one, other), merged);
        EXPECT_EQ(merge(other, one), merged);
    }
}

TEST_F(CoordinatorTest, PauseStoredByAnEarlierRelease_ReachesThePrimary) {
    make_secondary(parse_operator_overrides(R"({"paused_since":"2026-11-21T10:30:00.125Z","held":false})").value());
    PolledAnswer answer = performing();
    answer.health->pause_version = PauseVersion{};
    coordinator->on_poll(answer, now);
    EXPECT_TRUE(role->paused());
    EXPECT_TRUE(ordered(What::kPause));
}

TEST_F(CoordinatorTest, PauseEndedWhileThePrimaryWasDown_EndsThereToo) {
    make_secondary();
    poll(performing("us", true));
    poll(refused());
    ASSERT_TRUE(coordinator->command(Command::kResume, now));
    pass(3s);
    coordinator->on_poll(performing("us", true), now);
    EXPECT_TRUE(ordered(What::kResume));
    EXPECT_FALSE(role->paused());
}

TEST_F(CoordinatorTest, ProcessWithTheSameName_IsReportedAndLeftOnDuty) {
    sight = vacant();
    make(std::make_unique<Role>(primary::kTraits, RoleOptions{}));
    run_orders();
    run_orders();
    coordinator->on_duty_begun(now);
    ASSERT_TRUE(role->on_duty());
    view.twin = true;
    pass(100ms);
    EXPECT_THAT(coordinator->alarm(), HasSubstr("another process has the name"));
    sight.under_our_name = true;
    make(std::make_unique<Role>(primary::kTraits, RoleOptions{}));
    pass(1min);
    EXPECT_EQ(role->rules_state(), "standby") << "otherwise the two would take duty from each other indefinitely";
    view.twin = false;
    pass(1s);
    EXPECT_THAT(coordinator->alarm(), IsEmpty());
}

// healthy() selects 200 or 503 for /healthz.
TEST_F(CoordinatorTest, AllValidatorsHalted_PrimaryIsUnhealthyButStaysOnDuty) {
    sight = vacant();
    make(std::make_unique<Role>(primary::kTraits, RoleOptions{}));
    run_orders();
    run_orders();
    coordinator->on_duty_begun(now);
    ASSERT_TRUE(role->on_duty());
    ASSERT_TRUE(coordinator->healthy());
    view.all_halted = true;
    pass(10s);
    EXPECT_FALSE(coordinator->healthy()) << "without a secondary";
    sight.other = "secondary";
    sight.other_lives = true;
    coordinator->on_sight(sight, now);
    EXPECT_FALSE(coordinator->healthy()) << "beside a current secondary whose beacon node is down";
    EXPECT_TRUE(role->on_duty());
}

TEST(PollSummary, NamesTheFencedStateOnce) {
    HealthDocument health;
    health.instance = "primary";
    health.state = "fenced";
    health.reason = "replaced by secondary";
    EXPECT_EQ(poll_of(health).sentence, "primary is off duty (replaced by secondary)");
}

TEST_F(CoordinatorTest, MalformedOverrides_AreRejected) {
    EXPECT_FALSE(parse_operator_overrides(""));
    EXPECT_FALSE(parse_operator_overrides(R"({"held":1})"));
    EXPECT_FALSE(parse_operator_overrides(R"({"paused_since":"yesterday"})"));
    EXPECT_EQ(parse_operator_overrides(R"({"held":true,"later":{"x":[1]}})").value(), (OperatorOverrides{std::nullopt, true}));
}

}  // namespace
}  // namespace holdfast::healthcheck
