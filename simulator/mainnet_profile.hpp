// The sizes and timings of `holdfast-sim --profile mainnet`. simulator/README.md lists the values and their sources.
// Pure: results depend only on the seed and the arguments. Times are those of 12 s slots, scaled to config.slot_ms.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string_view>
#include <vector>

#include "shared/base/random.hpp"
#include "simulator/chain_config.hpp"

namespace holdfast::sim {

inline constexpr std::int64_t kMainnetGenesisTime = 1'606'824'023;
inline constexpr std::uint64_t kMainnetSlotMs = 12'000;

// With 1,000 keys and mainnet's genesis. The start slot is left to the caller.
[[nodiscard]] ChainConfig mainnet_config();
[[nodiscard]] Root mainnet_validators_root();
// Sets the versions of all forks, and the epochs up to Electra.
void use_mainnet_forks(std::vector<ForkEntry>& forks);

// 2,048 for every twentieth validator in the mainnet profile, otherwise 32.
[[nodiscard]] std::uint64_t effective_balance_eth(const ChainConfig& config, std::uint64_t validator);

struct PayloadSize {
    std::uint64_t transactions{0};
    std::uint64_t transaction_bytes{0};  // total
    std::uint64_t blobs{0};
};
// There are no transactions without ChainConfig::transactions.
[[nodiscard]] PayloadSize payload_size(const ChainConfig& config, Slot slot);

[[nodiscard]] inline std::uint64_t scaled_ms(const ChainConfig& config, std::uint64_t ms) {
    return ms * config.slot_ms / kMainnetSlotMs;
}
// When another proposer's block reaches the first node, measured from the start of its slot. Nullopt if the slot is empty.
[[nodiscard]] std::optional<std::uint64_t> block_arrival_ms(const ChainConfig& config, Slot slot);
// The additional time until `node` has received and imported the block.
[[nodiscard]] std::uint64_t block_import_ms(const ChainConfig& config, Slot slot, std::size_t node);
// Excludes the wait for a builder.
[[nodiscard]] std::uint64_t api_latency_ms(const ChainConfig& config, std::string_view path, Random& random);

// One node stops responding while it computes the epoch transition.
struct TransitionStall {
    std::size_t node{0};
    std::uint64_t begin_ms{0};  // into the last slot of the epoch
    std::uint64_t length_ms{0};
};
[[nodiscard]] TransitionStall transition_stall(const ChainConfig& config, Epoch epoch, std::size_t nodes);

}  // namespace holdfast::sim
