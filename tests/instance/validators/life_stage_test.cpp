// Goal: the estimated activation and the last duty agree with the consensus specification. Method: random queues against an
// epoch-by-epoch model, and the boundaries of sync committee periods.
#include "instance/validators/life_stage.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <array>
#include <random>

namespace holdfast::instance {
namespace {

constexpr std::uint64_t kGweiPerEther = 1'000'000'000;

beacon::PendingDeposit pending_deposit(std::uint8_t key, std::uint64_t ether) {
    return {{PublicKey{{key}}, {}}, Gwei{ether * kGweiPerEther}, {}};
}

// The epoch at whose end process_pending_deposits applies the last deposit.
std::uint64_t epoch_that_empties(const std::vector<beacon::PendingDeposit>& queue) {
    std::uint64_t carried = 0;
    std::size_t next = 0;
    for (std::uint64_t epoch = 0;; ++epoch) {
        std::uint64_t available = std::exchange(carried, 0) + 256 * kGweiPerEther;
        for (int count = 0; count < 16; ++count) {
            if (queue[next].amount.value > available) {
                carried = available;
                break;
            }
            available -= queue[next].amount.value;
            if (++next == queue.size()) return epoch;
        }
    }
}

TEST(LifeStageTest, TheEstimateFollowsBothLimitsOfTheQueue) {
    constexpr std::array<std::uint64_t, 6> kAmounts{1, 1, 31, 32, 32, 2048};
    for (unsigned seed = 0; seed < 300; ++seed) {
        std::mt19937 random{seed};
        std::vector<beacon::PendingDeposit> queue(seed);
        for (auto& deposit : queue) deposit = pending_deposit(0, kAmounts.at(random() % (1 + seed % kAmounts.size())));
        queue.push_back(pending_deposit(1, 32));
        const auto found = beacon::find_queued_deposits(queue, {{{queue.back().key, Gwei{}}}, Epoch{100}});
        EXPECT_EQ(found.at(queue.back().key).activation, Epoch{108 + epoch_that_empties(queue)}) << seed;
    }
}

TEST(LifeStageTest, APartialDepositWaitsForItsTopUp) {
    ValidatorRow row{PublicKey{{1}}};
    row.chain = beacon::Validator{ValidatorIndex{7}, row.key, "pending_initialized"};
    row.chain->balance = Gwei{kGweiPerEther};
    const auto stage_with = [&row](const std::vector<beacon::PendingDeposit>& queue) {
        auto reading = std::make_shared<QueueReading>();
        reading->searched = {row.key};
        reading->deposits = beacon::find_queued_deposits(queue, {{{row.key, row.chain->balance}}});
        return life_stage_of(row, {.queues = {reading}});
    };
    EXPECT_EQ(stage_with({}).stage, Stage::kIncompleteDeposit);
    EXPECT_EQ(stage_with({pending_deposit(1, 30)}).note, "31.00 ETH of 32.00 ETH");
    EXPECT_EQ(stage_with({pending_deposit(2, 2048), pending_deposit(1, 31), pending_deposit(1, 2000)}).activation, Epoch{16});
}

TEST(LifeStageTest, AReadingSaysNothingAboutOtherKeys) {
    auto reading = std::make_shared<QueueReading>();
    reading->searched = {PublicKey{{1}}};
    EXPECT_EQ(life_stage_of({PublicKey{{1}}}, {.queues = {reading}}).stage, Stage::kNoDeposit);
    EXPECT_EQ(life_stage_of({PublicKey{{2}}}, {.queues = {reading}}).stage, Stage::kUnknown);
}

TEST(LifeStageTest, TheLastDutyCoversEveryPossibleSyncCommittee) {
    const auto ends = [](std::uint64_t exit, std::uint64_t now, validator::SyncMembership membership) {
        const validator::LastDuty last = validator::last_duty(Epoch{exit}, membership, Epoch{now}, 256);
        return std::pair{last.end.value, last.latest_end.value};
    };
    using testing::Pair;
    EXPECT_THAT(ends(512, 300, {false, false}), Pair(512U, 512U)) << "not active at the selection in epoch 512";
    EXPECT_THAT(ends(513, 300, {false, false}), Pair(513U, 1024U));
    EXPECT_THAT(ends(513, 512, {false, false}), Pair(513U, 1024U)) << "a reorganisation can change the selection";
    EXPECT_THAT(ends(513, 513, {false, false}), Pair(513U, 513U));
    EXPECT_THAT(ends(513, 600, {true, false}), Pair(768U, 768U));
    EXPECT_THAT(ends(513, 600, {false, true}), Pair(1024U, 1024U));
    EXPECT_THAT(ends(513, 600, {false, std::nullopt}), Pair(513U, 1024U));
    EXPECT_THAT(ends(513, 800, {false, std::nullopt}), Pair(513U, 513U));
    EXPECT_THAT(ends(513, 1023, {}), Pair(513U, 1024U));
    EXPECT_THAT(ends(513, 1024, {}), Pair(513U, 513U));
}

}  // namespace
}  // namespace holdfast::instance
