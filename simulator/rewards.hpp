// The amounts of rewards and penalties, in Gwei. Pure. Specification: consensus-specs, altair/beacon-chain.md:
// get_flag_index_deltas, get_inactivity_penalty_deltas and process_sync_aggregate.
#pragma once

#include <array>
#include <cstdint>
#include <map>
#include <span>
#include <vector>

#include "simulator/chain.hpp"

namespace holdfast::sim {

// Penalties are negative.
struct AttestationAmounts {
    std::int64_t source{0};
    std::int64_t target{0};
    std::int64_t head{0};
    std::int64_t inactivity{0};

    [[nodiscard]] std::int64_t total() const { return source + target + head + inactivity; }
};

class EpochRewards {
public:
    using Flags = std::array<bool, 3>;  // timely source, target and head

    // `state` is at the end of the epoch after the one that is rewarded. `config` must outlive the object.
    EpochRewards(const ChainConfig& config, BranchState state);

    // For an effective balance of `eth`.
    [[nodiscard]] AttestationAmounts amounts(std::uint64_t eth, const Flags& flags) const;
    [[nodiscard]] Flags flags_of(std::uint64_t validator) const;

private:
    const ChainConfig& config_;
    BranchState state_;
    std::int64_t base_reward_per_eth_;
    std::int64_t active_;
    std::array<std::int64_t, 3> attesters_{};
};

struct ProposerReward {
    std::int64_t total{0};
    std::int64_t sync_aggregate{0};  // part of the total
};

// Every block earns the reward of a block with all attestations and sync committee messages.
[[nodiscard]] ProposerReward proposer_reward(const ChainConfig& config);
// By validator, for a block with these sync committee bits.
[[nodiscard]] std::map<std::uint64_t, std::int64_t> sync_committee_rewards(const ChainConfig& config,
                                                                           const std::vector<ValidatorIndex>& members,
                                                                           std::span<const std::uint8_t> bits);

}  // namespace holdfast::sim
