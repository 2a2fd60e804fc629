// The scenarios on which claims are tested.
#pragma once

#include "tests/world/scenario.hpp"

namespace holdfast::world {

// Of any three consecutive seeds, one gives an installation with one validator, one an installation with more, and one a
// scenario of the general generator or a cluster.
[[nodiscard]] Scenario generate_for_claims(std::uint64_t seed);

}  // namespace holdfast::world
