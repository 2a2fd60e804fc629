// Which of two live instances performs the duties. Runs the real coordinator and the secondary's rules against a scripted
// primary that takes no reports, as when --primary names its --listen address. Its health document passes through JSON.
#include "healthcheck/coordinator.hpp"
#include "secondary/traits.hpp"
#include "shared/health/problems.hpp"
#include "tests/healthcheck/rules_fixture.hpp"

namespace holdfast::healthcheck {
namespace {

using namespace std::chrono_literals;
using testing::HasSubstr;

constexpr Duration kSlotLength = 12s;

// What one instance's beacon nodes see, and its checks.
class ScriptedEngine final : public DutyView {
public:
    [[nodiscard]] bool has_twin() const override { return false; }
    [[nodiscard]] std::vector<validator::HealthCheck> checks() const override {
        std::vector<validator::HealthCheck> all;
        for (const char* name : {"beacon_nodes", "last_duties", "inclusion", "head_events", "clock", "checkpoints",
                                 "locked_out", "proposer_settings", "keymanager"}) {
            all.push_back({health::find_row(name)->id, name != bad, "scripted"});
        }
        return all;
    }
    [[nodiscard]] validator::Progress progress() const override { return state; }
    [[nodiscard]] DrainView drain_view() const override { return {}; }
    [[nodiscard]] std::optional<std::string> fenced_by() const override { return fence; }
    [[nodiscard]] std::optional<Sight> glance() const override { return heartbeats; }

    void import_block(std::uint64_t slot, bool own = false) {
        if (stuck && !own) return;
        Root root;
        root.bytes[0] = own ? std::uint8_t{0xff} : branch;
        root.bytes[1] = static_cast<std::uint8_t>(slot);
        root.bytes[2] = static_cast<std::uint8_t>(slot >> 8U);
        state.heads.insert(state.heads.begin(), {Slot{slot}, root, own});
        state.heads.resize(std::min<std::size_t>(state.heads.size(), 16));
    }

    std::string bad;
    bool stuck{false};
    std::uint8_t branch{0};
    validator::Progress state{{}, 100, false};
    std::optional<std::string> fence;
    std::optional<Sight> heartbeats;
};

class PairOutcomeTest : public testing::Test {
protected:
    PairOutcomeTest() {
        coordinator.start(now);
        pass_slots(5);
    }

    [[nodiscard]] PolledAnswer ask_primary() const {
        Checks checks{1, 1};
        checks.sample(primary.checks(), now.wall);
        const auto bad = [&](Impact impact) { return checks.first_bad(impact) == nullptr ? std::string{} : primary.bad; };
        HealthDocument document;
        document.instance = "primary";
        document.on_duty = primary_on_duty;
        document.state = primary_on_duty ? "on_duty" : "standby";
        document.healthy = checks.healthy();
        document.checks = checks.all();
        document.pause_version = PauseVersion{};
        document.configuration.version = primary_version;
        document.configuration.fee_recipients = primary_fee_recipients;
        document.configuration.key_count = primary_key_count;
        document.configuration.excluded = primary_excluded;
        document.ready = primary_on_duty || checks.able();
        document.wants_duty = !primary_on_duty && checks.able();
        document.performance = {checks.able(), bad(Impact::kLosesDuties), bad(Impact::kImpaired), primary.bad == "checkpoints",
                                primary.state};
        PolledAnswer answer;
        answer.poll.outcome = unreachable.value_or(Poll::Outcome::kAnswered);
        if (unreachable) return answer;
        answer.health = parse_health(render(document)).value();
        answer.poll = poll_of(*answer.health);
        answer.report = PairReport{.branch_chosen = primary_branch_chosen};
        return answer;
    }

    [[nodiscard]] Sight ask_protectors() const {
        if (unreachable == Poll::Outcome::kRefused) return nobody_heard();
        Sight sight = primary.bad == "beacon_nodes" || primary.bad == "inclusion" ? other_unwell() : other_performs();
        sight.other_lives = true;
        if (primary.state.heads.empty()) return sight;
        const validator::RecentHead& head = primary.state.heads.front();
        sight.other_head = {head.slot, head.root, head.own};
        return sight;
    }

    void run_orders() {
        while (const auto order = coordinator.next()) {
            if (order->what == Order::What::kLook) coordinator.on_sight(ask_protectors(), now);
            if (order->what != Order::What::kGoOnDuty) continue;
            secondary.fence.reset();
            primary_on_duty = false;
            ++moves;
            coordinator.on_duty_begun(now);
        }
        if (!rules.drained() || primary_on_duty) return;
        secondary.fence = "fenced by the primary";
        primary_on_duty = true;
        ++moves;
    }

    void pass(Duration time) {
        for (Duration passed{}; passed < time; passed += 250ms) {
            now = {now.steady + 250ms, now.wall + 250ms};
            coordinator.wake(now);
            run_orders();
            if (now.steady.time_since_epoch() % 500ms != Duration{}) continue;
            secondary.heartbeats = ask_protectors();
            coordinator.on_poll(ask_primary(), now);
            run_orders();
        }
    }

    void pass_slots(int count) {
        for (int i = 0; i < count; ++i) {
            primary.import_block(++slot);
            secondary.import_block(slot);
            pass(kSlotLength);
        }
    }

    [[nodiscard]] CheckState check_named(const std::string& name) const {
        return *std::ranges::find(coordinator.checks().all(), name, &CheckState::name);
    }

    ScriptedEngine primary;
    ScriptedEngine secondary;
    bool primary_on_duty{true};
    std::string primary_fee_recipients;  // a digest; the secondary's is empty
    std::size_t primary_key_count{0};    // configured; the secondary's is 0
    std::string primary_excluded;        // a digest of its disabled and deleted keys
    std::string primary_version{"0.5.0+cd8e1f7"};
    bool primary_branch_chosen{false};  // the operator has forced duty to the primary during the split
    std::optional<Poll::Outcome> unreachable;
    std::uint64_t slot{0};
    int moves{0};
    Moment now{SteadyTime{1h}, WallTime{1'800'000'000s}};
    Role rules{secondary::kTraits, {}};
    Coordinator coordinator{rules, secondary, {.times = {}, .accepted_drift = {"keys"}}, now};
};

TEST_F(PairOutcomeTest, KeyRemovedAtTheSecondaryFirst_DoesNotPreventAFailover) {
    secondary.state.signable_keys = primary.state.signable_keys - 1;
    pass_slots(4);
    EXPECT_FALSE(coordinator.well()) << "a signer lacks the key";
    primary_key_count = 1;
    pass_slots(4);
    EXPECT_TRUE(coordinator.well());
    EXPECT_TRUE(coordinator.command(Command::kFailover, now));
}

TEST_F(PairOutcomeTest, AdditionalKeyMovesDuty_OnlyIfItIsNotDisabledAtThePrimaryAndCanSign) {
    Configuration here;
    here.key_count = 1;
    coordinator.use_configuration(here);
    secondary.state.signable_keys = primary.state.signable_keys + 1;
    pass_slots(4);
    EXPECT_EQ(moves, 0) << "the primary has not said yet which keys are disabled";
    primary_excluded = "list";
    pass_slots(4);
    EXPECT_EQ(moves, 0) << "its list has not arrived yet";
    here.peer_excluded = "list";
    coordinator.use_configuration(here);
    secondary.state.waiting_keys = 1;
    pass_slots(4);
    EXPECT_EQ(moves, 0) << "the key is in its doppelganger wait";
    secondary.state.waiting_keys = 0;
    pass_slots(2);
    EXPECT_TRUE(rules.on_duty());
}

TEST_F(PairOutcomeTest, NoFailbackToAPrimaryWithOtherFeeRecipientsThatCannotReadItsSettings) {
    primary.bad = "beacon_nodes";
    pass_slots(2);
    ASSERT_FALSE(primary_on_duty);
    primary.bad = "proposer_settings";
    primary_fee_recipients = "outdated";
    pass_slots(100);
    EXPECT_FALSE(primary_on_duty);
    primary_fee_recipients.clear();
    pass_slots(100);
    EXPECT_TRUE(primary_on_duty) << "an unreadable source alone does not prevent a failback";
}

TEST_F(PairOutcomeTest, NoFailbackToAPrimaryWithOtherFeeRecipientsThatIsNotSynchronized) {
    primary.bad = "beacon_nodes";
    pass_slots(2);
    ASSERT_FALSE(primary_on_duty);
    primary.bad.clear();
    primary_fee_recipients = "outdated";
    secondary.bad = "keymanager";
    pass_slots(100);
    EXPECT_FALSE(primary_on_duty);
    secondary.bad.clear();
    pass_slots(100);
    EXPECT_TRUE(primary_on_duty);
}

TEST_F(PairOutcomeTest, DegradedSecondaryReplacesADeadPrimary) {
    secondary.bad = "head_events";
    pass_slots(2);
    EXPECT_EQ(moves, 0);
    EXPECT_TRUE(rules.ready());
    unreachable = Poll::Outcome::kRefused;
    pass(500ms);
    EXPECT_TRUE(rules.on_duty());
    EXPECT_TRUE(coordinator.well()) << "otherwise the primary would take duty back as soon as it starts";
    EXPECT_EQ(rules.reason(), "took over from the primary");
}

TEST_F(PairOutcomeTest, OutageOfBothCausesNoTakeover_EvenIfThePrimaryReportsItFirst) {
    primary.bad = "beacon_nodes";
    pass(1s);
    secondary.bad = "beacon_nodes";
    pass_slots(3);
    EXPECT_EQ(moves, 0);
    EXPECT_FALSE(rules.ready());
}

TEST_F(PairOutcomeTest, StuckPrimaryIsReplacedAfterThreeBlocks_AndGetsDutyBackOnlyWhenItHasCaughtUp) {
    primary.stuck = true;
    pass_slots(2);
    EXPECT_EQ(moves, 0);
    pass_slots(1);
    ASSERT_TRUE(rules.on_duty());
    EXPECT_THAT(coordinator.changes().front().change.why, HasSubstr("are at slot 5, and the chain is at slot 8"));
    pass_slots(100);
    EXPECT_EQ(moves, 1);
    EXPECT_FALSE(coordinator.command(Command::kFailback, now));
    EXPECT_FALSE(check_named("standby").ok);
    primary.stuck = false;
    pass_slots(27);
    EXPECT_TRUE(primary_on_duty);
}

TEST_F(PairOutcomeTest, StuckPrimaryIsReplacedAsSoonIfEmptySlotsFollow) {
    primary.stuck = true;
    pass_slots(1);
    pass(kSlotLength + 5s);
    EXPECT_EQ(moves, 0);
    pass(2s);
    EXPECT_TRUE(rules.on_duty());
}

TEST_F(PairOutcomeTest, WithoutTheLinkHeartbeatsAreCompared_InBothDirections) {
    unreachable = Poll::Outcome::kSilent;
    pass_slots(20);
    EXPECT_EQ(moves, 0);
    primary.stuck = true;
    pass_slots(3);
    ASSERT_TRUE(rules.on_duty());
    primary.stuck = false;
    pass_slots(20);
    EXPECT_EQ(moves, 1);
    secondary.stuck = true;
    pass_slots(3);
    EXPECT_TRUE(primary_on_duty);
}

TEST_F(PairOutcomeTest, WithoutTheLink_AHeadThatJumpsIsNotAnotherBranch) {
    unreachable = Poll::Outcome::kSilent;
    primary.stuck = true;
    pass_slots(4);
    ASSERT_TRUE(rules.on_duty());
    secondary.stuck = true;
    pass_slots(4);
    primary.stuck = false;
    pass_slots(9);
    EXPECT_TRUE(check_named("pair_chain").ok);
    EXPECT_TRUE(primary_on_duty);
}

TEST_F(PairOutcomeTest, WithoutTheLink_MovesThatDoNotHelpBackOff) {
    unreachable = Poll::Outcome::kSilent;
    const auto secondary_tries = [this] {
        primary.bad = "inclusion";
        pass_slots(1);
        ASSERT_TRUE(rules.on_duty());
        primary.bad.clear();
        secondary.bad = "inclusion";
        pass_slots(1);
    };
    secondary_tries();
    ASSERT_TRUE(primary_on_duty);
    secondary.bad.clear();
    pass_slots(1);
    secondary_tries();
    pass_slots(20);
    EXPECT_EQ(moves, 3);
}

TEST_F(PairOutcomeTest, ConflictEndsWhenThePrimarysBranchHasNoBlockForTwoEpochs) {
    primary_branch_chosen = true;
    secondary.branch = 1;
    pass_slots(4);
    primary.stuck = true;
    pass_slots(63);
    EXPECT_FALSE(check_named("pair_chain").ok);
    EXPECT_EQ(moves, 0);
    pass_slots(3);
    EXPECT_TRUE(check_named("pair_chain").ok);
    primary_branch_chosen = false;  // a primary forgets the choice when the split ends
    pass_slots(1);
    EXPECT_TRUE(rules.on_duty());
}

TEST_F(PairOutcomeTest, ConflictLastsWhileBothBranchesGrow_AndEndsWhenTheStandbysStops) {
    secondary.branch = 1;
    pass_slots(100);
    EXPECT_FALSE(check_named("pair_chain").ok);
    secondary.stuck = true;
    pass_slots(67);
    EXPECT_TRUE(check_named("pair_chain").ok);
    EXPECT_EQ(moves, 0);
}

TEST_F(PairOutcomeTest, OwnBlockOnAnIsolatedNodeIsNotAnotherBranch) {
    primary.stuck = true;
    primary.import_block(++slot, true);
    pass(kSlotLength);
    pass_slots(3);
    EXPECT_TRUE(rules.on_duty());
}

TEST_F(PairOutcomeTest, OwnBlockThatBothHaveAsTheirHeadIsNotALag) {
    for (int i = 0; i < 5; ++i) secondary.import_block(++slot);
    primary.import_block(++slot, true);
    secondary.import_block(slot, true);
    secondary.state.heads.front().own = false;
    pass(kSlotLength);
    EXPECT_EQ(moves, 0);
}

TEST_F(PairOutcomeTest, StuckSecondaryHandsBackAtOnce_EvenAfterAForcedFailover) {
    ASSERT_TRUE(coordinator.command(Command::kForceFailover, now));
    pass_slots(1);
    secondary.stuck = true;
    pass_slots(3);
    EXPECT_TRUE(primary_on_duty);
    pass_slots(50);
    EXPECT_EQ(moves, 2);
    EXPECT_FALSE(coordinator.command(Command::kFailover, now));
    EXPECT_FALSE(coordinator.well()) << "so the primary does not count on it";
    EXPECT_TRUE(rules.ready());
}

TEST_F(PairOutcomeTest, AfterTheOperatorHasChosenThePrimarysBranch_ALongerOneMovesNoDuty) {
    primary_branch_chosen = true;
    secondary.branch = 1;
    pass_slots(1);
    primary.stuck = true;
    primary.bad = "inclusion";
    pass_slots(60);
    EXPECT_EQ(moves, 0);
    EXPECT_FALSE(check_named("pair_chain").ok);
    unreachable = Poll::Outcome::kSilent;
    pass_slots(1);
    EXPECT_EQ(moves, 0) << "the protectors still receive its heartbeats";
    unreachable.reset();
    primary.stuck = false;
    primary.bad.clear();
    secondary.branch = 0;
    pass_slots(1);
    EXPECT_TRUE(check_named("pair_chain").ok);
}

TEST_F(PairOutcomeTest, PauseThatKeepsDutyAtAStuckPrimaryIsAnAlarm) {
    ASSERT_TRUE(coordinator.command(Command::kPause, now));
    primary.stuck = true;
    pass_slots(4);
    EXPECT_EQ(moves, 0);
    EXPECT_THAT(coordinator.alarm(), HasSubstr("the pause keeps duty there"));
}

TEST_F(PairOutcomeTest, SafetyStopsCauseNoFailover) {
    for (const char* stop : {"checkpoints", "locked_out"}) {
        primary.bad = stop;
        pass_slots(30);
        EXPECT_EQ(moves, 0) << stop;
        EXPECT_FALSE(ask_primary().health->healthy) << stop;
    }
}

TEST_F(PairOutcomeTest, PrimaryWhoseAttestationsAreNotIncludedIsReplaced_EvenByAnImpairedSecondary) {
    secondary.bad = "head_events";
    primary.bad = "inclusion";
    pass(1s);
    EXPECT_TRUE(rules.on_duty());
    primary.bad.clear();
    pass_slots(20);
    EXPECT_EQ(moves, 1);
}

TEST_F(PairOutcomeTest, MovesThatDoNotHelpAreRepeatedEverMoreSlowly) {
    std::vector<Duration> times;
    const SteadyTime start = now.steady;
    for (int i = 0; i < 400; ++i) {
        // Only the instance on duty can find out.
        primary.bad = primary_on_duty ? "inclusion" : "";
        secondary.bad = primary_on_duty ? "" : "inclusion";
        const int before = moves;
        pass_slots(1);
        if (moves > before) times.push_back(now.steady - start);
    }
    ASSERT_GE(times.size(), 4U);
    EXPECT_EQ(times[1], 2 * kSlotLength);
    EXPECT_GE(times[2] - times[1], 10min);
    EXPECT_LE(times.size(), 8U) << "in 80 minutes";
}

TEST_F(PairOutcomeTest, MoveThatHelpedEndsTheBackOff) {
    for (int round = 1; round <= 3; ++round) {
        primary.bad = "inclusion";
        primary.state.included = false;
        pass_slots(1);
        primary.bad.clear();
        secondary.bad = "inclusion";
        pass_slots(1);
        secondary.bad.clear();
        primary.state.included = true;
        pass_slots(1);
        EXPECT_EQ(moves, 2 * round);
    }
}

TEST_F(PairOutcomeTest, MoreKeysMoveDutyInBothDirections_UnlessTheDifferenceIsBrief) {
    primary.state.signable_keys = 40;
    pass(5s);
    primary.state.signable_keys = 100;
    pass_slots(2);
    EXPECT_EQ(moves, 0);
    primary.state.signable_keys = 40;
    pass_slots(2);
    EXPECT_TRUE(rules.on_duty());
    secondary.state.signable_keys = 10;
    pass_slots(2);
    EXPECT_TRUE(primary_on_duty);
}

TEST_F(PairOutcomeTest, ImpairedPrimaryIsReplacedOnlyByABetterSecondary) {
    primary.bad = secondary.bad = "head_events";
    pass_slots(5);
    EXPECT_EQ(moves, 0);
    secondary.bad.clear();
    pass_slots(60);
    EXPECT_EQ(moves, 1);
    ASSERT_TRUE(coordinator.command(Command::kFailback, now));
    pass_slots(30);
    EXPECT_TRUE(primary_on_duty) << "the operator has accepted it";
}

TEST_F(PairOutcomeTest, MissingStandbyFailsACheck) {
    unreachable = Poll::Outcome::kRefused;
    pass(5s);
    EXPECT_TRUE(check_named("standby").ok) << "it may be restarting";
    pass(10s);
    EXPECT_EQ(
        check_named("standby").detail,
        "primary is down, not ready, behind, short of keys or on another branch, so a failure of this instance is not covered");
    EXPECT_FALSE(check_named("standby").ok);
    EXPECT_TRUE(coordinator.healthy());
    unreachable.reset();
    pass(3s);
    EXPECT_TRUE(check_named("standby").ok);
}

TEST_F(PairOutcomeTest, PrimaryBefore050_IsRefusedAndNeverReplaced_UntilItIsUpgraded) {
    primary_version = "0.4.0";
    primary.stuck = true;
    pass_slots(10);
    EXPECT_EQ(moves, 0);
    EXPECT_FALSE(rules.ready());
    EXPECT_EQ(check_named("configuration").code(), health::ProblemCode::kUnsupportedRelease);
    EXPECT_EQ(check_named("configuration").detail,
              "the primary runs Holdfast 0.4.0, which this release refuses: upgrade it to 0.5.0 first");
    primary_version = "0.5.0";
    pass_slots(4);
    EXPECT_TRUE(rules.on_duty());
}

}  // namespace
}  // namespace holdfast::healthcheck
