// What an instance's start creates step by step. Each pointer is null until then, and valid for as long as any task runs.
#pragma once

#include "shared/beacon/beacon_nodes.hpp"
#include "shared/protection/quorum_client.hpp"
#include "shared/validator/engine.hpp"

namespace holdfast::instance {

struct Connections {
    beacon::BeaconNodes* nodes{nullptr};
    protection::QuorumClient* quorum{nullptr};  // exists once the beacon nodes are known to be on the cluster's chain
    validator::Engine* engine{nullptr};
};

}  // namespace holdfast::instance
