// Probes beacon nodes, either on the consensus clients' default local ports or at given URLs. All calls block.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "shared/base/result.hpp"
#include "shared/base/time.hpp"
#include "shared/beacon/messages/chain_types.hpp"
#include "shared/ethereum/chain_spec.hpp"
#include "shared/protection/cluster.hpp"

namespace holdfast::cli {

// As the clients document them: Lighthouse, Nimbus and Grandine 5052, Teku 5051, Prysm 3500, Lodestar 9596.
[[nodiscard]] const std::vector<std::uint16_t>& default_node_ports();

struct ProbedNode {
    std::string url;
    std::string problem;  // why the other fields are unset; empty on success
    std::string version;
    beacon::SyncStatus sync;
    std::optional<protection::ChainIdentity> chain;
    ForkVersion genesis_fork_version{};
    std::optional<Epoch> gloas_epoch{};
    [[nodiscard]] bool responds() const { return chain.has_value(); }
};

// Probes all nodes concurrently. The results are in the order of `urls`.
[[nodiscard]] std::vector<ProbedNode> probe_nodes(const std::vector<std::string>& urls, Duration limit);
// Probes these ports on 127.0.0.1, and returns the nodes that respond.
[[nodiscard]] std::vector<ProbedNode> find_local_nodes(const std::vector<std::uint16_t>& ports, Duration limit);

// Fetches the validators with these keys from a beacon node.
[[nodiscard]] Result<std::vector<beacon::Validator>> look_up_validators(const std::string& url, std::vector<PublicKey> keys,
                                                                        Duration limit);

}  // namespace holdfast::cli
