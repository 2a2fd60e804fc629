// Requests to the running nodes of a DV cluster, with this node's certificate. All functions block.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "distributed/operations/test_signatures.hpp"
#include "distributed/p2p/http_transport.hpp"

namespace holdfast::cli {

// A node's view of the cluster, or the error. For a pair, that of the instance that counts more signers: one may have just
// started.
struct NodeResponse {
    std::optional<distributed::NodesView> view{};
    std::string error{};
    bool locks_differ{false};  // between the instances of a pair
};
using NodeResponses = std::vector<NodeResponse>;

[[nodiscard]] NodeResponses request_views(const distributed::TransportSettings& settings);
// The node's own report, or else that of a peer that receives its messages. Null without either.
[[nodiscard]] const distributed::NodeView* report_of(const NodeResponses& all, std::size_t node);

// Makes this node collect the test signatures of all nodes. For a pair, the instance on duty does.
[[nodiscard]] Result<distributed::TestSignatures> request_test_signatures(const distributed::TransportSettings& settings);

}  // namespace holdfast::cli
