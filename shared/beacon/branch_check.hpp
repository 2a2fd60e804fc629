// Tells a node that lags behind another from one that is on a conflicting branch.
#pragma once

#include <cstddef>
#include <memory>
#include <optional>

#include "shared/beacon/node_set.hpp"

namespace holdfast::beacon {

// Asks both nodes for their block at the slot of the lower head. False: the higher head descends from the lower one, or both
// are the same. Nothing if the nodes do not say.
Task<std::optional<bool>> check_branches_conflict(std::shared_ptr<NodeSet> set, std::size_t one, std::size_t other);

}  // namespace holdfast::beacon
