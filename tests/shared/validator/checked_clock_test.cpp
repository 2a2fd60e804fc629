#include "shared/validator/clock/checked_clock.hpp"

#include <gtest/gtest.h>

#include <boost/asio/io_context.hpp>

#include "shared/base/virtual_clock.hpp"

namespace holdfast::validator {
namespace {

using namespace std::chrono_literals;

class CheckedClockTest : public ::testing::Test {
protected:
    boost::asio::io_context io;
    VirtualTime time{io};
    VirtualClock machine{time};
    CheckedClock clock{machine, 1};
    const ethereum::ChainSpec spec =
        ethereum::ChainSpec::parse(
            {{"SECONDS_PER_SLOT", "12"}, {"SLOTS_PER_EPOCH", "32"}, {"GENESIS_FORK_VERSION", "0x00000000"}})
            .value();
    const ethereum::SlotClock slots{spec, time.wall()};

    void see_blocks(std::uint64_t from, std::uint64_t count) {
        for (std::uint64_t slot = from; slot < from + count; ++slot) {
            time.advance(slots.start_of(Slot{slot}) + 1s - time.wall());
            clock.on_block(0, Slot{slot}, slots, clock.steady());
        }
    }
};

TEST_F(CheckedClockTest, FollowsTheSystemClock_UnlessBlocksContradictIt) {
    machine.set_wall_error(1h);
    EXPECT_EQ(clock.now(), time.wall() + 1h);
    machine.set_wall_error(0s);
    EXPECT_EQ(clock.now(), time.wall());
    EXPECT_EQ(clock.problem(), "");
}

TEST_F(CheckedClockTest, KeepsThePreviousTime_WhenTheSystemClockIsSetWrong) {
    see_blocks(1, 4);
    for (const Duration off : {Duration{72h}, Duration{-72h}, Duration{20s}, Duration{-20s}}) {
        machine.set_wall_error(off);
        EXPECT_EQ(clock.now(), time.wall()) << to_ms(off);
        EXPECT_NE(clock.problem(), "") << to_ms(off);
        time.advance(500ms);
        EXPECT_EQ(clock.now(), time.wall()) << to_ms(off);
    }
    machine.set_wall_error(20s);
    EXPECT_EQ(clock.problem(),
              "the system clock was changed and is about 20 s ahead according to block arrival times; correct it");
    machine.set_wall_error(0s);
    EXPECT_EQ(clock.problem(), "");
}

TEST_F(CheckedClockTest, SmallCorrectionsAreFollowed) {
    see_blocks(1, 4);
    for (const Duration off : {Duration{50ms}, Duration{700ms}, Duration{-300ms}}) {
        machine.set_wall_error(off);
        EXPECT_EQ(clock.now(), time.wall() + off);
        EXPECT_EQ(clock.problem(), "");
    }
}

}  // namespace
}  // namespace holdfast::validator
