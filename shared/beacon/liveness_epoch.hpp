// Prysm reads liveness from its head state, and rejects a request for an epoch in which it has no block yet.
#pragma once

#include <algorithm>

#include "shared/beacon/beacon_nodes.hpp"

namespace holdfast::beacon {

// The newest epoch for which a refusal means that a node does not track liveness: `current`, or else the one before it.
[[nodiscard]] inline Epoch newest_liveness_epoch(const BeaconNodes& nodes, Epoch current) {
    const Slot first = nodes.spec().first_slot(current);
    const auto has_no_block = [first](const NodeState& node) {
        return node.fitness == Fitness::kFit && node.head_slot < first;
    };
    return std::ranges::any_of(nodes.states(), has_no_block) ? current - 1 : current;
}

}  // namespace holdfast::beacon
