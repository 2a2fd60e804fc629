// Asks a beacon node which chain it follows, so that a devnet or a simulated chain needs no genesis options.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "shared/base/result.hpp"
#include "shared/beacon/beacon_node.hpp"
#include "shared/protection/cluster.hpp"

namespace holdfast::cli {

struct NodeChain {
    protection::ChainIdentity identity;
    ForkVersion fork_version;  // at genesis
    std::optional<Epoch> gloas_epoch{};
};

// `node` must outlive the task.
[[nodiscard]] Task<Result<NodeChain>> request_chain(beacon::BeaconNode& node, SteadyTime deadline);

// Whether a --chain value is a beacon node URL rather than a chain name.
[[nodiscard]] bool is_node_url(std::string_view chain);
// Fails if the URL is invalid or the beacon node does not respond. Blocks for a few seconds at most.
[[nodiscard]] Result<NodeChain> fetch_node_chain(const std::string& url);

}  // namespace holdfast::cli
