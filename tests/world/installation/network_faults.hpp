// Round trips, partitions, lost and delayed messages, and wrong clocks.
#pragma once

#include "tests/world/world.hpp"

namespace holdfast::world {

// Call it before Hosts is constructed, so that a machine that loses power closes no connection.
void add_network_faults(World& world);

}  // namespace holdfast::world
