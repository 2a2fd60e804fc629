// Generated scenarios for invariant S6, in the layout of `holdfast setup` on the mainnet preset (tests/world/README.md).
#pragma once

#include "tests/world/studies.hpp"

namespace holdfast::world {

// An invalid branch has 70 to 85 % of the stake, and nodes, stake and instances change meanwhile.
[[nodiscard]] Study splits_study();
// The same faults of nodes and instances, on a chain without a split.
[[nodiscard]] Study ordinary_faults_study();

}  // namespace holdfast::world
