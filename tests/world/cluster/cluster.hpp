// The peers of a distributed validator cluster, each with its own protectors and beacon nodes.
#pragma once

#include "tests/world/world.hpp"

namespace holdfast::world {

// Installs and starts them, with their faults and observers.
void add_cluster(World& world);

}  // namespace holdfast::world
