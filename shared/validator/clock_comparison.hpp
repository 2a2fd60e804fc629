// This machine's clock beside those of the beacon nodes, which say in which slot their head lies and how far that is behind.
// Pure.
#pragma once

#include <string>
#include <vector>

#include "shared/beacon/beacon_nodes.hpp"
#include "shared/ethereum/chain_spec.hpp"

namespace holdfast::validator {

// As far as clocks of a network may be apart.
inline constexpr Duration kClocksApart = std::chrono::milliseconds{500};

// Where more than half of the nodes that call themselves synced are in another slot than this machine, a sentence that says so,
// in which direction and how far; else empty. A clock that is wrong by less than a slot or two shows in the blocks' times only.
// Teku and Lodestar report a sync distance of 0 however old their head is. Unless `blocks_arrive`, such a head may be the last
// one before a run of empty slots, and is no evidence of a clock that is ahead.
[[nodiscard]] std::string compare_clocks(const std::vector<beacon::NodeState>& nodes, const ethereum::SlotClock& slots,
                                         WallTime now, bool blocks_arrive = true);

}  // namespace holdfast::validator
