// Distinguishes a lagging node from one that is on a conflicting branch.
#pragma once

#include <cstddef>
#include <memory>
#include <optional>

#include "shared/beacon/node_set.hpp"

namespace holdfast::beacon {

// False if the heads are equal or the higher one descends from the lower one. Returns nullopt if that is unknown.
Task<std::optional<bool>> check_branches_conflict(std::shared_ptr<NodeSet> set, std::size_t one, std::size_t other);

}  // namespace holdfast::beacon
