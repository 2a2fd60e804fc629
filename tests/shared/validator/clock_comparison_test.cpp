// A wrong clock is distinguished from lagging nodes and from empty slots.
#include "shared/validator/clock/clock_comparison.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "tests/shared/validator/fake_chain.hpp"

namespace holdfast::validator {
namespace {

using namespace std::chrono_literals;
using ::testing::HasSubstr;

// The nodes are in slot 100.
struct ClockComparisonTest : ::testing::Test {
    const testing::FakeChain chain{WallTime{1'000'000s}};
    const ethereum::SlotClock slots{chain.spec, chain.genesis.time};
    std::size_t threshold{2};

    static beacon::NodeState node(std::uint64_t head, std::optional<std::uint64_t> distance) {
        beacon::NodeState state;
        state.head_slot = Slot{head};
        state.distance = distance;
        return state;
    }
    [[nodiscard]] std::string at(std::uint64_t slot, const std::vector<beacon::NodeState>& nodes,
                                 std::optional<Slot> new_block = Slot{100}) const {
        return compare_clocks(nodes, threshold, slots, slots.start_of(Slot{slot}) + 3s, new_block).text;
    }
};

TEST_F(ClockComparisonTest, SameSlot_NothingIsReported) {
    EXPECT_EQ(at(100, {node(100, 0), node(99, 1), node(100, 0)}), "");
    EXPECT_EQ(at(101, {node(100, 0), node(99, 1), node(100, 0)}), "") << "the nodes' state may be slightly stale";
    EXPECT_EQ(at(100, {}), "");
}

TEST_F(ClockComparisonTest, Ahead_ReportsTheOffset) {
    const std::string message = at(120, {node(100, 0), node(100, 0), node(99, 1)});
    EXPECT_THAT(message, HasSubstr("240 s ahead"));
    EXPECT_THAT(message, HasSubstr("slot 120"));
    EXPECT_THAT(at(103, {node(98, 2)}), HasSubstr("36 s ahead"));
}

TEST_F(ClockComparisonTest, OldHeadWithoutSyncDistance_NamesBothCauses) {
    const std::string message = at(120, {node(100, 0), node(100, 0), node(99, 1)});
    EXPECT_THAT(message, HasSubstr("importing old blocks"));
    EXPECT_THAT(message, HasSubstr("or the system clock is about 240 s ahead"));
    EXPECT_THAT(at(120, {node(100, 0), node(99, 1), node(99, 1)}), ::testing::StartsWith("the system clock is"));
    EXPECT_EQ(at(120, {node(100, 20)}), "");
}

TEST_F(ClockComparisonTest, Behind_ReportsTheOffset) {
    EXPECT_THAT(at(95, {node(100, 0), node(100, 0)}), HasSubstr("60 s behind"));
}

// Some nodes always report a sync distance of 0.
TEST_F(ClockComparisonTest, EmptySlots_AreNoWrongClock) { EXPECT_EQ(at(105, {node(100, 0), node(100, 0)}), ""); }

TEST_F(ClockComparisonTest, LongGap_IsNoWrongClock_WhileItLastsAndAtItsEnd) {
    EXPECT_EQ(at(140, {node(100, 0), node(100, 0), node(100, 40)}, std::nullopt), "");
    EXPECT_EQ(at(140, {node(140, 0), node(100, 0), node(100, 0)}, Slot{140}), "");
}

TEST_F(ClockComparisonTest, SyncingNodes_AreIgnored) {
    EXPECT_EQ(at(200, {node(100, std::nullopt), node(100, std::nullopt), node(200, 0)}), "");
}

TEST_F(ClockComparisonTest, WrongSpares_AreIgnored) {
    const std::vector nodes{node(100, 0), node(100, 20), node(100, 20)};
    EXPECT_THAT(at(100, nodes), HasSubstr("behind"));
    threshold = 1;
    EXPECT_EQ(at(100, nodes), "");
}

}  // namespace
}  // namespace holdfast::validator
