// The rules give the same result whichever instance is on duty, and whether or not the primary takes the secondary's reports.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <random>
#include <tuple>

#include "healthcheck/pair/rules.hpp"
#include "tests/healthcheck/pair/simulated_pair.hpp"

namespace holdfast::healthcheck {
namespace {

using namespace std::chrono_literals;
using testing::HasSubstr;

class RunningPair : public testing::Test, protected SimulatedPair {
protected:
    RunningPair() {
        first.start();
        second.start();
        pass_slots(4);
        moves = 0;
    }

    Result<void> request_duty(Instance& target) {
        return &target == &first ? second.coordinator->command(Command::kFailback, now)
                                 : first.coordinator->command(Command::kFailover, now);
    }
    Result<void> force_duty(Instance& target) {
        return target.coordinator->command(&target == &first ? Command::kForceFailback : Command::kForceFailover, now);
    }
    void lose_duties_at_the_primary() {
        first.loses_on_duty = true;
        pass_slots(1);
        ASSERT_TRUE(second.on_duty());
        first.loses_on_duty = false;
    }
    // Returns the moves within 50 minutes. The refusal shows with the first duty, and the loss later.
    int moves_while_the_signer_refuses(Instance& holder, Instance& other) {
        moves = 0;
        holder.signer_refuses = other.signer_refuses = holder.loses_on_duty = true;
        pass_slots(1);
        other.loses_on_duty = true;
        pass_slots(250);
        return moves;
    }
};

// Whether the secondary is on duty, and whether the primary accepts reports.
class EitherRole : public RunningPair, public testing::WithParamInterface<std::tuple<bool, bool>> {
protected:
    void SetUp() override {
        accepts_reports = std::get<1>(GetParam());
        if (&active == &second) {
            ASSERT_TRUE(request_duty(second));
        }
        pass_slots(2);
        ASSERT_TRUE(active.on_duty());
        moves = 0;
    }

    // 20 if duty stays.
    int slots_until_move() {
        int slots = 0;
        for (; slots < 20 && !standby.on_duty(); ++slots) pass_slots(1);
        return slots;
    }

    // Both instances are unable for three slots. The check for lost duties keeps failing afterwards.
    void lose_duties_in_a_shared_outage() {
        first.failing = second.failing = {Check::kBeaconNodes};
        pass_slots(1);
        active.loses_on_duty = true;
        pass_slots(2);
        active.last_loss = Slot{0};
        first.failing = second.failing = {};
    }

    // Compares what the instances predict for the status with what happens when the node on duty gets stuck.
    void expect_stuck_node_is_replaced(bool expected) {
        pass_slots(4);
        for (const Instance* one : {&first, &second}) {
            // Without the reports, the primary shows what the secondary predicts.
            if (!one->role->informed()) continue;
            const Reason predicted = one->role->decision_if_stuck();
            EXPECT_EQ(step_of(predicted) == Step::kMove, expected) << one->name << ": " << to_string(predicted);
        }
        Instance& holder = first.on_duty() ? first : second;
        holder.block_every = 0;
        pass_slots(12);
        EXPECT_EQ(!holder.on_duty(), expected);
    }

    Instance& active{std::get<0>(GetParam()) ? second : first};
    Instance& standby{std::get<0>(GetParam()) ? first : second};
};

TEST_P(EitherRole, ARefusedBlockMovesDutyAtOnce) {
    active.state.block_refused = true;
    pass(1500ms);
    EXPECT_TRUE(standby.on_duty());
}

TEST_P(EitherRole, ARefusedBlockStaysIfTheStandbyWouldFailToo) {
    standby.failing.insert(Check::kClock);
    pass_slots(1);
    active.state.block_refused = true;
    pass_slots(1);
    EXPECT_EQ(moves, 0);
}

TEST_P(EitherRole, ARefusedBlockStaysIfTheStandbyLacksKeys) {
    standby.state.signable_keys = 5;
    pass_slots(2);
    active.state.block_refused = true;
    pass_slots(1);
    EXPECT_EQ(moves, 0);
}

TEST_P(EitherRole, AnExecutionFaultMovesDutyEveryTime) {
    for (int fault = 1; fault <= 4; ++fault) {
        Instance& holder = first.on_duty() ? first : second;
        holder.failing.insert(Check::kExecutionClients);
        pass_slots(1);
        EXPECT_FALSE(holder.on_duty());
        holder.failing.clear();
        pass_slots(2);
        EXPECT_EQ(moves, fault);
    }
}

TEST_P(EitherRole, AnExecutionFaultStaysIfTheStandbyLacksKeys) {
    standby.state.signable_keys = 5;
    pass_slots(2);
    active.failing.insert(Check::kExecutionClients);
    pass_slots(2);
    EXPECT_EQ(moves, 0);
}

TEST_P(EitherRole, StuckNodeLosesDutyAtTheThirdBlock) {
    active.block_every = 0;
    EXPECT_EQ(slots_until_move(), 3);
    pass_slots(40);
    EXPECT_EQ(moves, 1);
    EXPECT_FALSE(request_duty(active));
}

TEST_P(EitherRole, NodeOnAnOrphanLosesDutyAtTheFourthBlock) {
    active.branch = 1;
    active.block_every = 0;
    active.import_block(++slot);
    EXPECT_EQ(slots_until_move(), 4);
    pass_slots(80);
    EXPECT_EQ(moves, 1);
}

TEST_P(EitherRole, NodeOnAnOrphanLosesDutyWithoutTheLink) {
    linked = false;
    active.branch = 1;
    active.block_every = 0;
    active.import_block(++slot);
    EXPECT_EQ(slots_until_move(), 4);
}

TEST_P(EitherRole, DutyDoesNotReturnToABranchWithFewerBlocks) {
    active.branch = 1;
    active.block_every = 4;
    EXPECT_LE(slots_until_move(), 5);
    pass_slots(80);
    EXPECT_EQ(moves, 1);
}

TEST_P(EitherRole, OwnProposalsDoNotCountForABranch) {
    active.branch = 1;
    pass_slots(1);
    active.block_every = 0;
    for (int i = 0; i < 3; ++i) {
        active.import_block(++slot, true);
        pass_slots(1);
    }
    EXPECT_TRUE(standby.on_duty());
}

TEST_P(EitherRole, BranchesThatLeadInTurnMoveDutyWithBackoff) {
    active.branch = 1;
    active.state.included = standby.state.included = true;
    pass_slots(1);
    for (int turn = 0; turn < 5; ++turn) {
        active.block_every = turn % 2 == 0 ? 4 : 1;
        standby.block_every = turn % 2 == 0 ? 1 : 4;
        pass_slots(12);
    }
    EXPECT_EQ(moves, 2);
}

TEST_P(EitherRole, InabilityMovesDutyAtOnceInASplit) {
    standby.branch = 1;
    standby.block_every = 4;
    pass_slots(8);
    ASSERT_EQ(moves, 0);
    active.failing = {Check::kBeaconNodes};
    EXPECT_EQ(slots_until_move(), 1);
}

TEST_P(EitherRole, LossOnAnotherBranchStartsNoTry) {
    standby.branch = 1;
    pass_slots(1);
    active.loses_on_duty = true;
    pass_slots(10);
    EXPECT_EQ(moves, 0);
}

TEST_P(EitherRole, ForcedBranchKeepsDutyUntilTheBranchesJoin) {
    standby.branch = 1;
    standby.block_every = 4;
    pass_slots(8);
    EXPECT_FALSE(request_duty(standby));
    ASSERT_TRUE(force_duty(standby));
    pass_slots(20);
    active.start();
    pass_slots(20);
    EXPECT_EQ(moves, 1);
    standby.branch = 0;
    standby.block_every = 1;
    pass_slots(1);
    standby.block_every = 0;
    pass_slots(3);
    EXPECT_TRUE(active.on_duty());
}

TEST_P(EitherRole, AcceptedBranchGetsAndKeepsDuty) {
    standby.branch = 1;
    standby.block_every = 4;
    pass_slots(8);
    standby.accepted = true;
    EXPECT_EQ(slots_until_move(), 1);
    active.start();
    pass_slots(10);
    linked = false;
    pass_slots(10);
    EXPECT_EQ(moves, 1);
}

TEST_P(EitherRole, LateNodeLosesDutyAtTheSixthBlock) {
    active.late = true;
    EXPECT_EQ(slots_until_move(), 6);
}

TEST_P(EitherRole, BlocksThatAreLateAtBothDoNotExcuseALateNode) {
    active.late = true;
    for (int i = 0; i < 9; ++i) {
        standby.late = i % 3 == 1;
        pass_slots(1);
    }
    EXPECT_TRUE(standby.on_duty());
}

TEST_P(EitherRole, OwnProposalsDoNotExcuseALateNode) {
    active.late = true;
    pass_slots(3);
    active.late = false;
    active.import_block(++slot, true);
    standby.import_block(slot);
    active.late = true;
    EXPECT_EQ(slots_until_move(), 3);
}

TEST_P(EitherRole, NodeThatIsLateForMostBlocksLosesDuty) {
    for (int i = 0; i < 11; ++i) {
        active.late = i % 4 != 3;
        pass_slots(1);
    }
    EXPECT_TRUE(standby.on_duty());
}

TEST_P(EitherRole, BlocksThatAreLateEverywhereMoveNothing) {
    active.late = standby.late = true;
    pass_slots(8);
    linked = false;
    pass_slots(8);
    linked = true;
    pass_slots(2);
    // A process that starts, or gets no events, does not know when blocks arrived.
    standby.coordinator.reset();
    pass_slots(1);
    for (validator::RecentHead& head : standby.state.heads) head.late = false;
    standby.start();
    pass_slots(5);
    standby.failing = {Check::kHeadEvents};
    standby.late = false;
    pass_slots(8);
    standby.failing.clear();
    standby.late = true;
    pass_slots(5);
    EXPECT_EQ(moves, 0);
}

TEST_P(EitherRole, ImpairedInstanceLosesDutyUnlessTheOperatorAcceptsIt) {
    active.failing = {Check::kHeadEvents};
    EXPECT_EQ(slots_until_move(), 11);
    pass_slots(1);
    ASSERT_TRUE(request_duty(active));
    pass_slots(20);
    EXPECT_EQ(moves, 2);
}

TEST_P(EitherRole, EachGetsOneTryBeforeTheBackoff) {
    active.loses_on_duty = standby.loses_on_duty = true;
    pass_slots(20);
    EXPECT_EQ(moves, 2);
}

TEST_P(EitherRole, LossesWhileNeitherWasAbleStartNoTry_ButTheNextLossDoes) {
    lose_duties_in_a_shared_outage();
    pass_slots(20);
    EXPECT_EQ(moves, 0);
    EXPECT_TRUE(active.coordinator->healthy());
    active.last_loss = Slot{1};
    pass_slots(1);
    EXPECT_EQ(moves, 1);
}

TEST_P(EitherRole, LossesOfASharedOutageStartNoTry_EvenIfTheChainShowsThemLater) {
    lose_duties_in_a_shared_outage();
    active.loses_on_duty = false;
    pass_slots(2);
    active.loses_on_duty = true;
    pass_slots(20);
    EXPECT_EQ(moves, 0);
}

TEST_P(EitherRole, InstanceThatStillFailsDoesNotWinDutyBackWithAFewMoreBlocks) {
    active.failing = {Check::kClock};
    EXPECT_EQ(slots_until_move(), 1);
    standby.block_every = 0;
    pass_slots(5);
    EXPECT_EQ(moves, 1);
    active.failing.clear();
    pass_slots(1);
    EXPECT_TRUE(active.on_duty());
}

TEST_P(EitherRole, InstanceThatStillFailsReplacesOneThatIsEightBlocksBehind) {
    active.failing = {Check::kClock};
    ASSERT_EQ(slots_until_move(), 1);
    standby.block_every = 0;
    pass_slots(7);
    EXPECT_EQ(moves, 1);
    pass_slots(1);
    EXPECT_TRUE(active.on_duty());
    pass_slots(10);
    EXPECT_EQ(moves, 2);
}

TEST_P(EitherRole, TriesOnOneBranchDoNotDelayAMoveFromAnOrphan) {
    active.loses_on_duty = standby.loses_on_duty = true;
    pass_slots(4);
    ASSERT_EQ(moves, 2);
    active.branch = 1;
    active.block_every = 0;
    active.import_block(++slot);
    EXPECT_EQ(slots_until_move(), 4);
}

TEST_P(EitherRole, NodeOnAnOrphanLosesDutyAtTheEighthBlockDespiteTheBackoff) {
    active.branch = 1;
    active.state.included = standby.state.included = true;
    for (int turn = 0; turn < 3; ++turn) {
        active.block_every = turn % 2 == 0 ? 4 : 1;
        standby.block_every = turn % 2 == 0 ? 1 : 4;
        pass_slots(12);
    }
    ASSERT_EQ(moves, 2);
    active.block_every = 0;
    active.import_block(++slot);
    EXPECT_EQ(slots_until_move(), 8);
}

TEST_P(EitherRole, OnlyKeysWithDutiesAreCompared) {
    active.state.duty_keys = standby.state.duty_keys = validator::KeyCounts{2, 2, 0};
    active.state.signable_keys = 3;
    pass_slots(4);
    EXPECT_EQ(moves, 0);
    active.state.duty_keys->signable = 1;
    EXPECT_EQ(slots_until_move(), 2);
}

TEST_P(EitherRole, HandoverIsRefusedAsSoonAsTheStandbyHasFewerKeys) {
    standby.state.signable_keys = 5;
    pass(1s);
    // Without the reports, only the secondary can compare the two.
    Instance& asked = accepts_reports ? active : second;
    const Result<void> refused = asked.coordinator->command(&standby == &first ? Command::kFailback : Command::kFailover, now);
    ASSERT_FALSE(refused);
    EXPECT_THAT(refused.error().message, HasSubstr("can sign for only 5 of 10 keys"));
}

TEST_P(EitherRole, DisputeMovesNothing) {
    standby.failing = {Check::kCheckpoints};
    active.block_every = 0;
    pass_slots(10);
    EXPECT_EQ(moves, 0);
}

TEST_P(EitherRole, ShutdownHandsOverDuringAPauseWithoutTheLink) {
    ASSERT_TRUE(first.coordinator->command(Command::kPause, now));
    pass_slots(1);
    linked = false;
    pass_slots(1);
    active.coordinator->request_stop(now);
    pass(3s);
    EXPECT_TRUE(standby.on_duty());
    EXPECT_TRUE(active.role->may_stop());
}

TEST_P(EitherRole, PredictionHoldsForAHealthyPair) { expect_stuck_node_is_replaced(true); }

TEST_P(EitherRole, PredictionHoldsForAStandbyThatStillFails) {
    active.failing = {Check::kClock};
    expect_stuck_node_is_replaced(true);
}

TEST_P(EitherRole, PredictionHoldsDuringTheBackoff) {
    active.loses_on_duty = standby.loses_on_duty = true;
    expect_stuck_node_is_replaced(true);
}

TEST_P(EitherRole, PredictionHoldsForAnUnableStandby) {
    standby.failing = {Check::kBeaconNodes};
    expect_stuck_node_is_replaced(false);
}

TEST_P(EitherRole, PredictionHoldsDuringAPause) {
    ASSERT_TRUE(first.coordinator->command(Command::kPause, now));
    expect_stuck_node_is_replaced(false);
}

TEST_P(EitherRole, PredictionHoldsDuringADispute) {
    standby.failing = {Check::kCheckpoints};
    expect_stuck_node_is_replaced(false);
}

TEST_P(EitherRole, PredictionHoldsOnAnAcceptedBranch) {
    standby.branch = 1;
    active.accepted = true;
    expect_stuck_node_is_replaced(false);
}

INSTANTIATE_TEST_SUITE_P(Pair, EitherRole, testing::Combine(testing::Bool(), testing::Bool()));

TEST_F(RunningPair, BothInstancesReportASplitAndAForcedBranch) {
    second.branch = 1;
    second.block_every = 4;
    pass_slots(8);
    ASSERT_TRUE(force_duty(second));
    pass_slots(1);
    for (const Instance* one : {&first, &second}) {
        const CheckState* check = find_failing(one->coordinator->checks().all(), Check::kPairChain);
        ASSERT_NE(check, nullptr) << one->name;
        EXPECT_THAT(check->detail,
                    HasSubstr("the branch of the secondary has fewer blocks; duty stays where --force moved it"));
    }
}

TEST_F(RunningPair, InstanceThatDoesNotKnowOfAKeysDutiesGetsNoHandover) {
    first.state.duty_keys = validator::KeyCounts{2, 2, 0};
    second.state.duty_keys = validator::KeyCounts{1, 1, 0};
    pass_slots(2);
    EXPECT_FALSE(request_duty(second));
}

TEST_F(RunningPair, BackoffSurvivesARestartOfTheStandby) {
    first.loses_on_duty = second.loses_on_duty = true;
    pass_slots(2);
    ASSERT_EQ(moves, 2);
    second.start();
    pass_slots(10);
    EXPECT_EQ(moves, 2);
}

// A standby of 0.4.0 that has failed on duty does not take it by itself.
TEST(FarBehind, InstanceOnDutyHandsOverIfItKnowsTheStandbysState) {
    Comparison comparison;
    comparison.ours.deficit.kind = Deficit::Kind::kBlocks;
    PairView view{.own = {.on_duty = true}, .peer = {.ready = true}, .comparison = comparison, .past = {}, .informed = true};
    EXPECT_EQ(decide(view), Reason::kNone);
    comparison.ours.far_behind = true;
    EXPECT_EQ(decide(view), Reason::kBehind);
    view.informed = false;
    EXPECT_EQ(decide(view), Reason::kNone);
}

TEST_F(RunningPair, EachInstanceKnowsTheOthersLastFork_WhichIsNoDrift) {
    first.configuration.last_fork = "gloas";
    second.configuration.last_fork = "fulu";
    second.start();
    pass_slots(80);
    EXPECT_THAT(second.coordinator->differences(), testing::IsEmpty());
    linked = false;
    pass_slots(1);
    EXPECT_EQ(first.coordinator->peer_last_fork(), "fulu");
    EXPECT_EQ(second.coordinator->peer_last_fork(), "gloas");
}

TEST_F(RunningPair, HandoverCarriesItsReason) {
    ASSERT_TRUE(request_duty(second));
    pass_slots(1);
    second.coordinator->request_stop(now);
    pass(3s);
    ASSERT_TRUE(first.on_duty());
    EXPECT_THAT(first.coordinator->changes().front().change.why, HasSubstr("has handed over duty: stopping"));
}

TEST_F(RunningPair, ASignerThatRefusesBothCostsOneTry_AndDefersNoFailback) {
    EXPECT_EQ(moves_while_the_signer_refuses(first, second), 1);
    for (Instance* one : {&first, &second}) one->signer_refuses = one->loses_on_duty = false;
    pass_slots(30);
    EXPECT_TRUE(first.on_duty());
}

TEST_F(RunningPair, ASignerThatRefusesBothCostsOneTry_AlsoWithTheSecondaryOnDuty) {
    ASSERT_TRUE(request_duty(second));
    pass_slots(2);
    EXPECT_EQ(moves_while_the_signer_refuses(second, first), 1);
}

TEST_F(RunningPair, AfterATryFailbackWaitsForADay) {
    const SteadyTime begun = now.steady;
    lose_duties_at_the_primary();
    pass_slots(40);
    EXPECT_EQ(moves, 1);
    ASSERT_TRUE(second.role->failback_at());
    EXPECT_EQ(std::chrono::round<std::chrono::minutes>(*second.role->failback_at() - begun), 24h);
}

TEST_F(RunningPair, AfterATryARestartOfThePrimaryAllowsFailback) {
    lose_duties_at_the_primary();
    first.start();
    pass_slots(27);
    EXPECT_TRUE(first.on_duty());
}

TEST_F(RunningPair, AfterATryTheReturnOfThePrimarysNodeAllowsFailback) {
    lose_duties_at_the_primary();
    first.failing = {Check::kBeaconNodes};
    pass_slots(1);
    first.failing.clear();
    pass_slots(27);
    EXPECT_TRUE(first.on_duty());
}

TEST_F(RunningPair, AfterATryResumeAllowsFailback) {
    lose_duties_at_the_primary();
    ASSERT_TRUE(first.coordinator->command(Command::kResume, now));
    pass_slots(27);
    EXPECT_TRUE(first.on_duty());
}

TEST_F(RunningPair, AfterATryALostLinkIsNoRepair) {
    lose_duties_at_the_primary();
    linked = false;
    pass_slots(2);
    linked = true;
    pass_slots(30);
    EXPECT_EQ(moves, 1);
}

TEST_F(RunningPair, CorrectedClockAllowsFailback) {
    first.failing = {Check::kClock};
    pass_slots(30);
    ASSERT_EQ(moves, 1);
    first.failing.clear();
    pass_slots(27);
    EXPECT_TRUE(first.on_duty());
}

// One block in so many is late, independently at each node.
class EqualNodes : public testing::TestWithParam<std::uint64_t>, protected SimulatedPair {};

TEST_P(EqualNodes, NeitherIsFoundLateInADay) {
    constexpr std::uint64_t kDaySlots = 7200;
    std::mt19937_64 random{GetParam()};
    Comparer comparer{{"the primary", "the secondary"}};
    int found = 0;
    for (slot = 1; slot <= kDaySlots; ++slot) {
        for (Instance* one : {&first, &second}) {
            one->late = random() % GetParam() == 0;
            one->import_block(slot);
        }
        const Comparison result =
            comparer.compare({true, {}, {}, false, first.state}, Performance{true, {}, {}, false, second.state}, kSlot, 32, {});
        found += result.ours.late || result.peer.late ? 1 : 0;
    }
    EXPECT_EQ(found, 0);
}

INSTANTIATE_TEST_SUITE_P(Jitter, EqualNodes, testing::Values(18, 10));

}  // namespace
}  // namespace holdfast::healthcheck
