// Draws what operators do and what happens to their data.
#pragma once

#include "tests/world/scenario.hpp"

namespace holdfast::world {

// Adds related actions and faults from `start` on, adapts the topology to them, and extends the scenario until their effects
// are over. Returns when the last one begins.
Time draw_operations(Scenario& scenario, Time start);

}  // namespace holdfast::world
