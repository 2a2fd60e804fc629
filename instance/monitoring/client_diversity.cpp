#include "instance/monitoring/client_diversity.hpp"

#include <map>

#include "shared/beacon/clients/consensus_clients.hpp"

namespace holdfast::instance {

std::string client_diversity_warning(const std::vector<beacon::NodeState>& nodes, std::size_t threshold) {
    if (threshold < 2) return {};
    std::map<beacon::ConsensusClient, std::size_t> counts;
    for (const beacon::NodeState& node : nodes) {
        if (node.fitness != beacon::Fitness::kForeign) ++counts[beacon::identify_client(node.version)];
    }
    counts.erase(beacon::ConsensusClient::kUnknown);
    for (const auto& [client, count] : counts) {
        if (count < threshold) continue;
        return "client diversity: " + std::to_string(count) + " of " + std::to_string(nodes.size()) + " beacon nodes run " +
               std::string{beacon::to_string(client)} + " and meet the threshold of " + std::to_string(threshold) +
               " on their own, so it does not protect against a bug in that client; use different consensus and execution "
               "clients";
    }
    return {};
}

}  // namespace holdfast::instance
