// Lost sync committee messages are noticed beside the network's, and ordinary losses are not.
#include "shared/validator/reports/sync_outcome.hpp"

#include <gtest/gtest.h>

#include "shared/base/random.hpp"

namespace holdfast::validator {
namespace {

class SyncOutcomeTest : public ::testing::Test {
protected:
    static constexpr std::uint64_t kSubnetSeats = 128;
    std::vector<SlotFigures> slots;
    Slot slot{1000};
    SyncCounts other_subnet{0, 0, kSubnetSeats, kSubnetSeats};

    // One slot. The block has the message of seat 0 or not, `percent` of the rest of subnet 0, and all of the other subnets.
    // Returns whether a loss is reported.
    bool block(bool ours, std::uint64_t percent = 100) {
        const SyncCounts subnet{1, ours ? 1U : 0U, kSubnetSeats - 1, std::min(kSubnetSeats - 1, percent * kSubnetSeats / 100)};
        SlotFigures figures{.slot = slot, .tried_sync = {subnet, other_subnet, other_subnet, other_subnet}};
        for (const SyncCounts& one : figures.tried_sync) figures.sync.add(one);
        if (slots.size() > kSyncWindowSlots) slots.erase(slots.begin());
        slots.push_back(figures);
        return next_slot();
    }
    bool next_slot() {
        ++slot;
        return !find_sync_loss(slots, slot).empty();
    }
    // 100 if it is not noticed.
    int blocks_to_notice(std::uint64_t percent = 100) {
        int blocks = 1;
        while (!block(false, percent) && blocks < 100) ++blocks;
        return blocks;
    }
};

TEST_F(SyncOutcomeTest, TotalLossShowsInEightBlocksAndEndsWithTheFirstMessage) {
    for (int i = 0; i < 100; ++i) block(true);
    EXPECT_EQ(blocks_to_notice(), 8);
    EXPECT_EQ(find_sync_loss(slots, slot),
              "on subnet 0, only 0 of the last 8 sync committee messages are on the chain (network: 100 %)");
    EXPECT_EQ(count_sync_messages(slots, slot), (SyncCounts{64, 56, 64UL * 511, 64UL * 511}));
    for (int i = 0; i < 30; ++i) EXPECT_TRUE(block(false));
    for (int i = 0; i < 8; ++i) EXPECT_FALSE(block(true));
    EXPECT_FALSE(block(false)) << "a single loss does not revive the earlier one";
}

TEST_F(SyncOutcomeTest, LowParticipationNeedsMoreEvidence) {
    EXPECT_EQ(blocks_to_notice(80), 9);
    slots.clear();
    EXPECT_EQ(blocks_to_notice(50), 20);
}

TEST_F(SyncOutcomeTest, SubnetThatTheBlocksLeaveOutIsNoEvidence) { EXPECT_EQ(blocks_to_notice(10), 100); }

TEST_F(SyncOutcomeTest, MembersOnOtherSubnetsDoNotHideALoss) {
    other_subnet = {2, 2, kSubnetSeats - 2, kSubnetSeats - 2};
    EXPECT_EQ(blocks_to_notice(), 8);
}

TEST_F(SyncOutcomeTest, LossOfEverySecondMessageIsReportedWithoutInterruption) {
    for (int i = 0; i < 40; ++i) block(i % 2 == 0);
    for (int i = 0; i < 100; ++i) EXPECT_TRUE(block(i % 2 == 0)) << i;
}

TEST_F(SyncOutcomeTest, EmptySlotsNeitherCountNorInterrupt) {
    for (int blocks = 1; blocks <= 8; ++blocks) {
        block(false);
        EXPECT_EQ(next_slot(), blocks == 8);
    }
}

TEST_F(SyncOutcomeTest, LossEndsAfterTheSeatOrAHalt) {
    blocks_to_notice();
    for (int i = 0; i < 7; ++i) EXPECT_TRUE(next_slot());
    EXPECT_FALSE(next_slot());
}

// Our message fares like any other online member's, and another 3 % are lost.
TEST_F(SyncOutcomeTest, PeriodWithLateBlocksAndPoorAggregatesRaisesNothing) {
    SeededRandom random{1};
    for (int i = 0; i < 8192; ++i) {
        const std::uint64_t online = i < 4096 ? 99 : 80;
        const std::uint64_t carried = random.below(4) == 0 ? random.below(100) : 100;
        ASSERT_FALSE(block(random.below(100) < carried && random.below(100) >= 3, online * carried / 100)) << i;
    }
}

}  // namespace
}  // namespace holdfast::validator
