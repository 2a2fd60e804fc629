// The scenarios of `--told`. The first fault of each is its root cause.
#pragma once

#include <vector>

#include "tests/world/enumeration.hpp"

namespace holdfast::world {

// First those that the enumeration lacks. Then its single faults: with the primary on duty, with the secondary on duty, and
// both again with one validator on the mainnet preset.
[[nodiscard]] std::vector<SingleFault> told_scenarios();
// Sets the number of epochs, so that the run can last until the all-clear is due.
[[nodiscard]] Scenario until_all_clear(Scenario scenario);

}  // namespace holdfast::world
