// What the validators with keys have gained or lost on one branch, relative to their effective balances. Pure.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <utility>
#include <vector>

#include "simulator/chain_config.hpp"

namespace holdfast::sim {

inline constexpr std::int64_t kGweiOfEth = 1'000'000'000;

struct BranchState;

// Copies share the amounts of past epochs.
class Balances {
public:
    // The balance of a validator that has an effective balance of `eth`.
    [[nodiscard]] std::uint64_t gwei(const ChainConfig& config, std::uint64_t validator, std::uint64_t eth) const;

    // Adds a block's rewards and penalties, by validator. Validators without keys are ignored.
    void add(const ChainConfig& config, const std::map<std::uint64_t, std::int64_t>& amounts);
    // The transition at the end of `state`'s epoch: the previous epoch's attestation rewards, then top-ups, then sweeps.
    void end_epoch(const ChainConfig& config, const BranchState& state);

private:
    std::shared_ptr<const std::vector<std::int64_t>> settled_;      // counted from ChainConfig::first_index; null: all 0
    std::vector<std::pair<std::uint64_t, std::int64_t>> in_epoch_;  // from this epoch's blocks, sorted by validator

    [[nodiscard]] std::int64_t surplus(const ChainConfig& config, std::uint64_t validator) const;
};

}  // namespace holdfast::sim
