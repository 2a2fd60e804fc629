#include "simulator/rewards.hpp"

#include <cmath>
#include <utility>

namespace holdfast::sim {
namespace {

constexpr std::int64_t kEthOfEach = 32;
constexpr std::int64_t kWeights = 64;                            // of all duties together
constexpr std::array<std::int64_t, 3> kFlagWeights{14, 26, 14};  // source, target, head
constexpr std::int64_t kSyncWeight = 2;
constexpr std::int64_t kProposerWeight = 8;
constexpr std::int64_t kInactivityQuotient = 1 << 24;

std::int64_t signed_number(std::uint64_t number) { return static_cast<std::int64_t>(number); }

std::int64_t staked_eth(const ChainConfig& config) { return signed_number(config.validators + config.others) * kEthOfEach; }

std::int64_t base_reward_per_eth(const ChainConfig& config) {
    const std::int64_t factor = config.preset == "gnosis" ? 25 : 64;  // BASE_REWARD_FACTOR
    const auto root = static_cast<std::int64_t>(std::sqrt(static_cast<double>(staked_eth(config) * kGweiOfEth)));
    return kGweiOfEth * factor / root;
}

// The share of one block in an epoch's base rewards, for duties of this weight.
std::int64_t reward_per_block(const ChainConfig& config, std::int64_t weight) {
    return base_reward_per_eth(config) * staked_eth(config) * weight / kWeights / signed_number(config.slots_per_epoch);
}

EpochRewards::Flags timely_flags(const ChainConfig& config, const Vote& vote) {
    const std::uint64_t distance = vote.distance;
    return {distance > 0 && distance * distance <= config.slots_per_epoch, vote.right_target, vote.right_head && distance == 1};
}

}  // namespace

EpochRewards::EpochRewards(const ChainConfig& config, BranchState state)
    : config_{config},
      state_{std::move(state)},
      base_reward_per_eth_{base_reward_per_eth(config)},
      active_{signed_number(config.validators + config.others_in(state_.epoch - 1))} {
    attesters_.fill(config.realistic() ? signed_number(state_.others_previous) : active_);
    if (!config.realistic()) return;
    for (const Vote& vote : *state_.previous) {
        const Flags flags = timely_flags(config, vote);
        for (std::size_t flag = 0; flag < flags.size(); ++flag) attesters_.at(flag) += flags.at(flag) ? 1 : 0;
    }
}

AttestationAmounts EpochRewards::amounts(std::uint64_t eth, const Flags& flags) const {
    const std::int64_t base = signed_number(eth) * base_reward_per_eth_;
    std::array<std::int64_t, 3> by_flag{};
    for (std::size_t flag = 0; flag < flags.size(); ++flag) {
        const std::int64_t full = base * kFlagWeights.at(flag);
        if (flags.at(flag) && !state_.leaking()) by_flag.at(flag) = full * attesters_.at(flag) / active_ / kWeights;
        if (!flags.at(flag) && flag != 2) by_flag.at(flag) = -full / kWeights;
    }
    // As if the validator had been offline throughout the leak.
    const std::int64_t leaked = state_.leaking() && !flags[1] ? signed_number(state_.leaked_epochs) : 0;
    return {by_flag[0], by_flag[1], by_flag[2], -signed_number(eth) * kGweiOfEth * leaked / kInactivityQuotient};
}

EpochRewards::Flags EpochRewards::flags_of(std::uint64_t validator) const {
    return timely_flags(config_, state_.previous->at(validator - config_.first_index));
}

ProposerReward proposer_reward(const ChainConfig& config) {
    const std::int64_t total = reward_per_block(config, kProposerWeight);
    return {total, total * kSyncWeight / (kWeights - kProposerWeight)};
}

std::map<std::uint64_t, std::int64_t> sync_committee_rewards(const ChainConfig& config,
                                                             const std::vector<ValidatorIndex>& members,
                                                             std::span<const std::uint8_t> bits) {
    const std::int64_t reward = reward_per_block(config, kSyncWeight) / signed_number(config.sync_committee_size);
    std::map<std::uint64_t, std::int64_t> rewards;
    for (std::size_t position = 0; position < members.size(); ++position) {
        rewards[members[position].value] += (bits[position / 8] & (1U << (position % 8))) != 0 ? reward : -reward;
    }
    return rewards;
}

}  // namespace holdfast::sim
