// Compares the system clock with the beacon nodes' clocks, derived from their head slot and sync distance. No I/O.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "shared/beacon/beacon_nodes.hpp"
#include "shared/ethereum/chain_spec.hpp"

namespace holdfast::validator {

struct ClockError {
    std::string text{};             // empty if the clocks agree
    bool may_be_old_blocks{false};  // nodes that catch up look the same
};

// The maximum clock disparity that the network tolerates.
inline constexpr Duration kClockDisparityMax = std::chrono::milliseconds{500};

// How many of `nodes` must contradict the system clock: a threshold of them, and so many that the rest are fewer than that.
[[nodiscard]] std::size_t nodes_to_refute_clock(std::size_t nodes, std::size_t threshold);

// Describes the direction and size of the error if that many of the synced nodes are in a different slot than this
// machine; otherwise empty. An error below one or two slots shows only in block arrival times. Teku and Lodestar report a sync
// distance of 0 however old their head is. Such a head may be the last one before a run of empty slots, so it shows a clock
// that is ahead only together with `new_block`: the slot of a block that a node has just announced.
[[nodiscard]] ClockError compare_clocks(const std::vector<beacon::NodeState>& nodes, std::size_t threshold,
                                        const ethereum::SlotClock& slots, WallTime now,
                                        std::optional<Slot> new_block = std::nullopt);

}  // namespace holdfast::validator
