#include "shared/validator/clock/block_times.hpp"

#include <gtest/gtest.h>

#include <map>

namespace holdfast::validator {
namespace {

using namespace std::chrono_literals;

// Steady time equals wall time here if the clock is correct.
class BlockTimesTest : public ::testing::Test {
protected:
    const ethereum::ChainSpec spec =
        ethereum::ChainSpec::parse(
            {{"SECONDS_PER_SLOT", "12"}, {"SLOTS_PER_EPOCH", "32"}, {"GENESIS_FORK_VERSION", "0x00000000"}})
            .value();
    const ethereum::SlotClock slots{spec, WallTime{}};
    BlockTimes blocks{2};

    void block(std::uint64_t slot, Duration into_slot, std::size_t nodes = 2) {
        for (std::size_t node = 0; node < nodes; ++node) {
            blocks.announced(node, Slot{slot}, slots, SteadyTime{slots.start_of(Slot{slot}).time_since_epoch() + into_slot});
        }
    }
};

TEST_F(BlockTimesTest, WithoutBlocks_AnyClockMayBeRight) {
    EXPECT_TRUE(blocks.is_plausible(1000h));
    block(100, 1s, 1);
    EXPECT_TRUE(blocks.is_plausible(1000h)) << "one node is not enough";
}

TEST_F(BlockTimesTest, ClockThatIsWrong) {
    for (std::uint64_t slot = 100; slot < 104; ++slot) block(slot, 1s);
    for (const Duration off : {Duration{0s}, Duration{-1400ms}, Duration{4s}})
        EXPECT_TRUE(blocks.is_plausible(off)) << to_ms(off);
    for (const Duration off : {Duration{-1600ms}, Duration{-24h}, Duration{6s}, Duration{12s}, Duration{24h}}) {
        EXPECT_FALSE(blocks.is_plausible(off)) << to_ms(off);
    }
}

TEST_F(BlockTimesTest, UnconfirmedBlocks_DoNotEvictConfirmedOnes) {
    for (std::uint64_t slot = 100; slot < 104; ++slot) block(slot, 1s);
    for (std::uint64_t slot = 104; slot < 130; ++slot) block(slot, 1s, 1);
    EXPECT_FALSE(blocks.accepts_step(25min, 0s));
    block(129, 1s);
    for (std::uint64_t slot = 130; slot < 140; ++slot) block(slot, 7s);
    EXPECT_FALSE(blocks.is_plausible(0s)) << "the newest blocks count once enough nodes announce them";
}

TEST_F(BlockTimesTest, OneLateBlockIsNoEvidence) {
    for (std::uint64_t slot = 100; slot < 103; ++slot) block(slot, 1s);
    block(103, 9s);
    EXPECT_TRUE(blocks.is_plausible(0s));
    EXPECT_FALSE(blocks.is_plausible(-5s)) << "the previous block would then have been early";
}

TEST_F(BlockTimesTest, AStep_IsAcceptedUnlessBlocksContradictOnlyTheNewTime) {
    EXPECT_TRUE(blocks.accepts_step(1h, 0s));
    for (std::uint64_t slot = 100; slot < 104; ++slot) block(slot, 1s);
    EXPECT_FALSE(blocks.accepts_step(1h, 0s));
    EXPECT_FALSE(blocks.accepts_step(-1h, 0s));
    EXPECT_TRUE(blocks.accepts_step(0s, 1h));
    EXPECT_TRUE(blocks.accepts_step(2h, 1h)) << "both clocks are implausible";
}

TEST_F(BlockTimesTest, AfterAPause_LateBlocksDoNotValidateAWrongClock) {
    for (std::uint64_t slot = 100; slot < 104; ++slot) block(slot, 1s);
    block(104, 40s);
    block(105, 28s);
    EXPECT_FALSE(blocks.accepts_step(-18s, 0s));
    EXPECT_TRUE(blocks.accepts_step(-3s, 0s));
}

// The steady clock stands still while a machine sleeps.
TEST_F(BlockTimesTest, AfterASleep_TheFirstBlockDecides) {
    for (std::uint64_t slot = 100; slot < 104; ++slot) block(slot, 1s);
    const Duration slept = 1h;
    EXPECT_FALSE(blocks.accepts_step(slept, 0s)) << "nothing is known yet";
    const Slot slot{403};
    for (std::size_t node = 0; node < 2; ++node) {
        blocks.announced(node, slot, slots, SteadyTime{slots.start_of(slot).time_since_epoch() + 1s - slept});
    }
    EXPECT_TRUE(blocks.accepts_step(slept, 0s));
}

}  // namespace
}  // namespace holdfast::validator
