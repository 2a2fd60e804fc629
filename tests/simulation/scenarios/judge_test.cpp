// Goal: the judge reports each kind of violation and accepts what the design allows; a scenario survives its text form; and
// shrinking keeps only what a failure needs. Method: recordings written out here, without running any program.
#include "tests/simulation/scenarios/judge.hpp"

#include <gtest/gtest.h>

#include <algorithm>

#include "tests/simulation/scenarios/generator.hpp"

namespace holdfast::scenarios {
namespace {

using namespace std::chrono_literals;

class JudgeTest : public ::testing::Test {
public:
    Recording recording;

    [[nodiscard]] std::string verdict(const std::string& scenario) const {
        return kind_of(judge(parse_scenario(scenario).value_or(Scenario{}), recording));
    }
    void miss(std::uint64_t first, std::uint64_t count) {
        for (std::uint64_t slot = first; slot < first + count; ++slot)
            recording.duties.push_back({slot, slot % 8, false, false, 3});
    }
    void attest(std::uint64_t slot, std::uint64_t source) {
        const std::uint64_t data = recording.attestations.size();
        recording.attestations.push_back({start_of(slot) + 4s, 0, 0, slot, source, slot / kSlotsPerEpoch, data});
    }
};

TEST_F(JudgeTest, DoubleVote_IsUnsafe) {
    attest(33, 3);
    attest(41, 4);
    EXPECT_EQ(verdict(""), "");
    attest(42, 4);
    EXPECT_EQ(verdict(""), "safe: slashable attestations");
}

TEST_F(JudgeTest, SurroundVote_IsUnsafe) {
    attest(41, 4);
    attest(49, 3);
    EXPECT_EQ(verdict(""), "safe: slashable attestations");
}

TEST_F(JudgeTest, TwoBlocksInOneSlot_AreUnsafe) {
    recording.blocks = {{{}, 0, 0, 40, 1, 1, false}, {{}, 1, 0, 40, 1, 1, false}};
    EXPECT_EQ(verdict(""), "");
    recording.blocks[1].root = 2;
    EXPECT_EQ(verdict(""), "safe: slashable blocks");
}

TEST_F(JudgeTest, InvalidCheckpoint_IsUnsafeOnlyIfAnInstanceSawTheDispute) {
    recording.disputed_slots = {40, 41, 42, 43};
    attest(43, 4);
    recording.attestations.back().invalid_checkpoint = true;
    EXPECT_EQ(verdict("primary-nodes=2 split:7@36+10x50"), "");
    EXPECT_EQ(verdict("primary-nodes=2 split:6@36+10x50"), "safe: disputed checkpoint signed");
}

TEST_F(JudgeTest, HaltByAnInstance_NeedsASecondSigner) {
    recording.halted_by_instances = {2};
    EXPECT_EQ(verdict(""), "available: false halt");
    EXPECT_EQ(verdict("second-signer:0@36+9x3"), "");
}

TEST_F(JudgeTest, SecondSigner_MustStopAllKeysWithinTwoSlots) {
    recording.second_signer_shown = start_of(37) + 2s;
    EXPECT_EQ(verdict("second-signer:0@36+9x3"), "safe: second signer not halted");
    recording.halted_by_instances = {2};
    EXPECT_EQ(verdict("second-signer:0@36+9x3"), "safe: second signer not halted") << "only one key is";
    for (std::uint64_t key = 0; key < Scenario{}.keys; ++key) recording.halted_by_instances.insert(key);
    recording.notifications = {{start_of(39), true, "critical check from primary: doppelganger: another client"}};
    attest(38, 3);
    EXPECT_EQ(verdict("second-signer:0@36+9x3"), "");
    attest(40, 3);
    EXPECT_EQ(verdict("second-signer:0@36+9x3"), "safe: signed beside a second signer");
    recording.attestations.pop_back();
    attest(64, 7);
    EXPECT_EQ(verdict("second-signer:0@36+9x3"), "safe: signed beside a second signer") << "however long it was silent";
}

TEST_F(JudgeTest, Misses_AreAllowedInThreeSlotsPerFault) {
    miss(40, 3);
    EXPECT_EQ(verdict(""), "") << "these keys did not attest in the previous epoch, and no block clears them";
    for (std::uint64_t key = 0; key < 4; ++key) recording.attestations.push_back({start_of(33), 0, key, 33, 3, 4, 0});
    EXPECT_EQ(verdict(""), "available: feasible duties missed");
    EXPECT_EQ(verdict("stuck:1@39+7"), "");
    miss(43, 1);
    EXPECT_EQ(verdict("stuck:1@39+7"), "available: feasible duties missed");
    EXPECT_EQ(verdict("stuck:3@39+7"), "") << "neither instance had a working node";
}

TEST_F(JudgeTest, Block_MustPayItsKeysRecipientThroughItsBuilder) {
    recording.blocks = {{{}, 0, 1, 40, 1, Scenario::fee_recipient(0), false}};
    EXPECT_EQ(verdict(""), "paid: wrong fee recipient");
    recording.blocks[0].fee_recipient = Scenario::fee_recipient(1);
    EXPECT_EQ(verdict(""), "");
    EXPECT_EQ(verdict("builder=1"), "paid: built locally");
    recording.blocks[0].from_builder = true;
    EXPECT_EQ(verdict(""), "paid: unwanted builder");
}

TEST_F(JudgeTest, LostStandby_MustShowInHealthAndInANotification) {
    EXPECT_EQ(verdict("kill:2@40+14"), "honest: health hides a lost secondary");
    recording.health.push_back({start_of(48), 0, "standby: none"});
    EXPECT_EQ(verdict("kill:2@40+14"), "honest: status hides a lost secondary");
    recording.health.back().status_warns = true;
    EXPECT_EQ(verdict("kill:2@40+14"), "honest: no notification of a lost secondary");
    recording.notifications.push_back({start_of(46), true, "no standby"});
    EXPECT_EQ(verdict("kill:2@40+14"), "");
    EXPECT_EQ(verdict(""), "honest: unhealthy without a fault");
}

TEST_F(JudgeTest, ThirdMoveForOneFault_IsNotCalm) {
    recording.duty_changes = {{{}, 0, true}, {{}, 1, true}, {{}, 0, true}};
    EXPECT_EQ(verdict("kill:1@40+1"), "");
    recording.duty_changes.push_back({{}, 1, true});
    EXPECT_EQ(verdict("kill:1@40+1"), "calm: duty moved too often");
}

TEST(ScenarioText, ReproducesEveryGeneratedScenario) {
    for (std::uint64_t seed = 1; seed <= 500; ++seed) {
        const Scenario drawn = generate(seed);
        const Scenario parsed = parse_scenario(to_text(drawn)).value_or(Scenario{});
        EXPECT_EQ(to_text(parsed), to_text(drawn));
        EXPECT_TRUE(std::ranges::equal(parsed.faults, drawn.faults, {}, &Fault::end, &Fault::end)) << to_text(drawn);
    }
}

TEST(ScenarioText, RejectsWhatIsMalformedOrOutOfRange) {
    for (const char* text :
         {"keys=0", "keys=3x", "colour=1", "kill", "kill:1@40", "kill:1@3+1", "flood:1@40+1", "kill:1@40+1x"}) {
        EXPECT_FALSE(parse_scenario(text).has_value()) << text;
    }
}

TEST(Shrink, KeepsOnlyWhatTheFailureNeeds) {
    const Scenario large = parse_scenario("keys=64 protectors=5 builder=1 kill:1@35+9 stuck:1@36+20").value_or(Scenario{});
    const auto fails = [](const Scenario& one) { return one.find(FaultKind::kStuck, start_of(40), start_of(40)) != nullptr; };
    EXPECT_EQ(to_text(shrink(large, fails)), "seed=1 stuck:1@36+5");
}

}  // namespace
}  // namespace holdfast::scenarios
