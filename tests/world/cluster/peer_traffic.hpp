// A tap on the HTTP clients of a cluster's peers. It shows their requests to the SigningRecorder, and lets Byzantine peers
// replace and add messages. A Byzantine peer is thus the shipped program behind a proxy that holds its keys.
#pragma once

#include "distributed/lock/dealer.hpp"
#include "tests/world/world.hpp"

namespace holdfast::world {

// Call it before the peers start. `cluster` must outlive the run.
void tap_peer_traffic(World& world, const distributed::DealtCluster& cluster);

}  // namespace holdfast::world
