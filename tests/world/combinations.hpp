// Faults and actions that matter only together, and that independent draws would seldom combine.
#pragma once

#include "tests/world/scenario.hpp"

namespace holdfast::world {

// Adds one such combination to a topology without faults. The seed selects it, and its times and amounts.
[[nodiscard]] Scenario with_combination(const Scenario& topology);

}  // namespace holdfast::world
