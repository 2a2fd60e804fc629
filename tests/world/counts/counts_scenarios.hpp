// The scenarios of `--counts`.
#pragma once

#include <vector>

#include "tests/world/enumeration.hpp"

namespace holdfast::world {

// First those that the enumeration lacks, and then those of `--told`. All record earnings.
[[nodiscard]] std::vector<SingleFault> counts_scenarios();

}  // namespace holdfast::world
