// Every state of the links, every single fault and every ordered pair of faults, for a pair with a witness.
#pragma once

#include <string>
#include <vector>

#include "tests/world/scenario.hpp"

namespace holdfast::world {

struct SingleFault {
    std::string name;   // for the manual
    Scenario scenario;  // with finality
};
[[nodiscard]] std::vector<SingleFault> single_faults();

// Each with and without finality. The order is pseudo-random and fixed, so that any range is a sample.
[[nodiscard]] std::vector<Scenario> enumerate_scenarios();

}  // namespace holdfast::world
