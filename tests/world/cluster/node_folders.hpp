// The key shares of a cluster and its peers' node folders, as a trusted dealer creates them.
#pragma once

#include <filesystem>

#include "distributed/lock/dealer.hpp"
#include "tests/world/world.hpp"

namespace holdfast::world {

// Validator i of the lock is key i of the chain.
[[nodiscard]] distributed::DealtCluster deal_shares(const World& world);
// Creates `folder`, for the option dv-node-dir.
void write_node_folder(const World& world, const distributed::DealtCluster& cluster, std::size_t peer,
                       const std::filesystem::path& folder);
// Where the peer receives the other peers' messages.
[[nodiscard]] std::string peer_url(const World& world, std::size_t peer);

}  // namespace holdfast::world
