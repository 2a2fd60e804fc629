// Raw checks: each shows what is wrong, and only that.
#include <gmock/gmock.h>

#include "tests/shared/validator/engine_fixture.hpp"

namespace holdfast::validator {
namespace {

class EngineChecksTest : public EngineFixture {
protected:
    std::string bad() const {
        std::string names;
        for (const HealthCheck& check : engine->checks()) {
            if (!check.ok) names += (names.empty() ? "" : " ") + std::string{health::row_of(check.id).name};
        }
        return names;
    }
    HealthCheck named(const std::string& name) const {
        for (const HealthCheck& check : engine->checks()) {
            if (std::string{health::row_of(check.id).name} == name) return check;
        }
        return {};
    }
};

TEST_F(EngineChecksTest, AllIsWell_OnDutyAndOff) {
    begin_warm();
    go_to(24, 0s);
    EXPECT_EQ(bad(), "");
    std::string names;
    for (const HealthCheck& check : engine->checks()) names += std::string{health::row_of(check.id).name} + " ";
    EXPECT_EQ(
        names,
        "beacon_nodes protectors signer duties all_duties duty_loop last_duties clock head_events forks execution_clients "
        "doppelganger slashing chain_head inclusion missed_attestations proposals refusals locked_out sync_committee "
        "preparation validators "
        "checkpoints halts ");
}

TEST_F(EngineChecksTest, ProtectorsThatHaveRejoined_DoNotCount) {
    begin_warm();
    go_to(17, 0s);
    quorum.attests_from = clock.now() + 60s;
    EXPECT_EQ(bad(), "protectors");
    EXPECT_EQ(named("protectors").detail, "2 of 4 available, 3 needed");
    EXPECT_EQ(named("protectors").extent, Extent::kTotal);
    EXPECT_TRUE(named("protectors").safety_stop) << "blocks and sync committee messages need an instance on duty";
    quorum.proposes_from = std::exchange(quorum.attests_from, std::nullopt);
    EXPECT_EQ(bad(), "protectors");
    EXPECT_EQ(named("protectors").detail, "2 of 4 available, 3 needed: no block can be signed");
    EXPECT_FALSE(moves_duty(named("protectors").impact())) << "votes can be signed, here as well as anywhere";
}

TEST_F(EngineChecksTest, OneMissedSlotIsNothing_TwoInARowAreBad) {
    begin();
    go_to(17, 0s);
    for (std::uint64_t index = 0; index < kKeys; ++index) door->missing.insert(key_of(index));
    go_to(18, 0s);
    EXPECT_EQ(bad(), "");
    go_to(19, 0s);
    EXPECT_EQ(bad(), "last_duties inclusion");
    door->missing.clear();
    go_to(20, 0s);
    EXPECT_EQ(bad(), "");
}

TEST_F(EngineChecksTest, TheLoopStandsStill) {
    begin();
    go_to(17, 0s);
    EXPECT_EQ(bad(), "");
    engine->request_stop();
    go_to(18, 0s);
    ASSERT_TRUE(start.ended) << "nothing turns any more";
    EXPECT_FALSE(named("duty_loop").ok);
}

// As Lodestar, which tells attester duties from one epoch before genesis on.
TEST_F(EngineChecksTest, DutiesThatNoNodeTellsLongBeforeGenesis_AreNotBad_AndHalfAnEpochBeforeItTheyAre) {
    chain.genesis.time = time.wall() + 8 * kSlotTime;
    for (FakeNode::Control& control : controls) control.duties_refused = true;
    begin_warm();
    time.advance(2 * kSlotTime);
    EXPECT_EQ(bad(), "");
    EXPECT_THAT(named("all_duties").detail,
                ::testing::HasSubstr("attester duties of epoch 0 are not known: all beacon nodes failed: not there yet"));
    time.advance(2 * kSlotTime);
    EXPECT_EQ(bad(), "duties all_duties");
    for (FakeNode::Control& control : controls) control.duties_refused = false;
    time.advance(kSlotTime);
    EXPECT_EQ(bad(), "");
}

// The other instance asks the same nodes, so it must not take over for that, nor call itself unready.
TEST_F(EngineChecksTest, DutiesThatNoNodeTells_AreNamedInTheNodesWords_AndMoveNoDuty) {
    for (FakeNode::Control& control : controls) control.sync_duties_refused = true;
    begin();
    go_to(18, 0s);
    EXPECT_EQ(bad(), "all_duties");
    EXPECT_EQ(named("all_duties").detail, "sync committee duties of epoch 2 are not known: not there yet");
    EXPECT_FALSE(moves_duty(named("all_duties").impact()));
    for (FakeNode::Control& control : controls) control.sync_duties_refused = false;
    go_to(19, 0s);
    EXPECT_EQ(bad(), "");
}

TEST_F(EngineChecksTest, NoNodeNamesADutyForAnyOfOurs) {
    for (FakeNode::Control& control : controls) control.leaves_out_attesters = true;
    begin_warm();
    go_to(17, 0s);
    EXPECT_EQ(bad(), "") << "they may just have left";
    go_to(18, 6s);
    EXPECT_EQ(bad(), "duties all_duties");
    EXPECT_EQ(named("duties").detail,
              "attester duties of epoch 2 are not known: no beacon node returned a duty for 16 of 16 active validators");
    for (FakeNode::Control& control : controls) control.leaves_out_attesters = false;
    go_to(20, 0s);
    EXPECT_EQ(bad(), "");
}

TEST_F(EngineChecksTest, AClockThatIsBehind) {
    nodes_have_their_own_clock = true;
    begin_warm();
    go_to(20, 0s);
    clock.set_wall_error(-5s);
    go_to(25, 0s);
    EXPECT_EQ(named("clock").ok, false) << named("clock").detail;
    clock.set_wall_error(0s);
    go_to(30, 0s);
    EXPECT_TRUE(named("clock").ok) << named("clock").detail;
}

// Heads lie ahead of such a clock in a part of each slot only. Who judges by a verdict that holds for seconds must see it all
// the time, from the moment when the clock is set.
TEST_F(EngineChecksTest, AClockThatIsSetBack_IsBadAtOnceAndAllTheTime) {
    nodes_have_their_own_clock = true;
    begin_warm();
    go_to(20, 6s);
    EXPECT_TRUE(named("clock").ok) << named("clock").detail;
    clock.set_wall_error(-5s);
    for (int quarter = 0; quarter < 6 * 48; ++quarter) {
        ASSERT_FALSE(named("clock").ok) << "after " << quarter << " quarters of a second: " << named("clock").detail;
        time.advance(250ms);
    }
    clock.set_wall_error(0s);
    time.advance(250ms);
    EXPECT_TRUE(named("clock").ok) << named("clock").detail;
}

TEST_F(EngineChecksTest, AClockThatIsFarAhead) {
    nodes_have_their_own_clock = true;
    begin_warm();
    go_to(20, 0s);
    clock.set_wall_error(7s);
    go_to(30, 0s);
    EXPECT_FALSE(named("clock").ok) << named("clock").detail;
}

TEST_F(EngineChecksTest, NodesThatCatchUpAreNotMistakenForAWrongClock) {
    begin_warm();
    go_to(20, 0s);
    for (FakeNode::Control& control : controls) control.block_delay = 8 * kSlotTime + 7s;
    go_to(20, 1s);
    for (FakeNode::Control& control : controls) {
        control.block_delay = 300ms;
        control.last_block = Slot{20};
    }
    go_to(29, 6900ms);
    for (FakeNode::Control& control : controls) control.last_block.reset();
    go_to(29, 11s);
    EXPECT_EQ(named("clock").detail, "the last block arrived 7000 ms into its slot");
}

TEST_F(EngineChecksTest, FailuresFromBeforeAClockStepNoLongerCount) {
    begin();
    for (std::uint64_t index = 0; index < kKeys; ++index) door->missing.insert(key_of(index));
    go_to(20, 6s);
    ASSERT_FALSE(named("last_duties").ok);
    for (const int slots : {24, -8}) {
        clock.set_wall_error(slots * kSlotTime);
        EXPECT_TRUE(named("last_duties").ok) << slots;
    }
    clock.set_wall_error(0s);
}

TEST_F(EngineChecksTest, AClockThatWasAheadAtTheStart_BlindsNoCheck) {
    nodes_have_their_own_clock = true;
    clock.set_wall_error(2h);
    begin();
    go_to(17, 1s);
    clock.set_wall_error(0s);
    go_to(32, 0s);
    expect_all_attested(3, 1, controls[0]);
    EXPECT_EQ(bad(), "");
    EXPECT_THAT(named("clock").detail, ::testing::HasSubstr("the last block arrived"));
    for (std::uint64_t index = 0; index < kKeys; ++index) door->missing.insert(key_of(index));
    go_to(36, 0s);
    EXPECT_FALSE(named("inclusion").ok);
}

}  // namespace
}  // namespace holdfast::validator
