// Reads every surface of every instance as an operator does, late in each judged slot.
#pragma once

#include <vector>

#include "tests/world/counts/reading.hpp"
#include "tests/world/world.hpp"

namespace holdfast::world {

// `readings` must outlive the run. It gets one for each slot in which an instance responds.
void add_surface_poller(World& world, std::vector<Reading>& readings);

}  // namespace holdfast::world
