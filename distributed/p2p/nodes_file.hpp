// nodes.toml: the URLs and TLS certificates of a cluster's nodes. It is the same on every node, and is a plain concatenation of
// the nodes' identity.toml files.
//
//   [[node]]
//   index = 0                          # index into the lock's operators
//   url = "https://10.0.0.1:3610"      # a list of two for a node that is a pair; http only on loopback
//   fault-model = "crash"              # on all nodes or none: nodes may crash but are never Byzantine
//   signature = "0x..."                # by the node's ENR key, over its certificate
//   certificate = '''
//   -----BEGIN CERTIFICATE-----
//   ...
//   '''
//
// Each certificate is self-signed and not a CA, so the file itself serves as a trust store for exactly these nodes.
#pragma once

#include <functional>
#include <span>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "distributed/lock/lock.hpp"
#include "distributed/p2p/frame.hpp"
#include "shared/base/config.hpp"
#include "shared/base/result.hpp"
#include "shared/net/endpoint.hpp"
#include "shared/net/url.hpp"

namespace holdfast::distributed {

inline constexpr const char* kNodesFile = "nodes.toml";
// The node's TLS certificate and key.
inline constexpr const char* kLinkFile = "node.pem";
// The node's own part of nodes.toml, for the other operators.
inline constexpr const char* kIdentityFile = "identity.toml";

struct ClusterNode {
    std::size_t index{0};
    std::vector<std::string> urls;  // one or two, without a slash at the end
    std::string certificate;        // PEM; empty with plain HTTP
    NodeSignature signature;        // zero with plain HTTP
    // Crash fault model: the QBFT quorum is a majority instead of two thirds.
    bool crashes_only{false};
    friend bool operator==(const ClusterNode&, const ClusterNode&) = default;
    [[nodiscard]] bool tls() const { return !urls.empty() && net::Url{urls.front()}.is_https(); }
};

// The common name of a node's certificate: "node/2".
[[nodiscard]] std::string link_name(std::size_t node);
// The same for a certificate made before the lock existed: "node/0x" and the ENR key's address.
[[nodiscard]] std::string link_name(const ethereum::Secp256k1PublicKey& enr_key);

// The common name of the node's certificate; empty without a valid one.
[[nodiscard]] std::string certificate_name(const ClusterNode& node);

// kPlanned: the nodes of a DKG plan (dkg/plan.hpp). Their index is their position, all have a signature, and the plan's other
// tables are allowed.
enum class NodesForm : std::uint8_t { kOfLock, kPlanned };

// Reports all syntax problems at once. The nodes are sorted by index.
[[nodiscard]] std::variant<std::vector<ClusterNode>, Problems> parse_nodes(std::string_view text, const std::string& file_name,
                                                                           NodesForm form = NodesForm::kOfLock);
[[nodiscard]] std::variant<std::vector<ClusterNode>, Problems> load_nodes(const std::string& file);
[[nodiscard]] std::string render_nodes(std::span<const ClusterNode> nodes, NodesForm form = NodesForm::kOfLock);

// The port of the node's URLs on all addresses. With plain HTTP, the URLs' own loopback addresses, of which one is used.
[[nodiscard]] std::vector<net::Endpoint> where_to_listen(const ClusterNode& own);

// The QBFT quorum.
[[nodiscard]] std::size_t quorum_of(std::span<const ClusterNode> nodes);

// Checks one node against the lock: its index, and the ENR key's signature of its certificate.
[[nodiscard]] Result<void> check_node(const ClusterNode& node, const ClusterLock& lock);
// Checks all nodes, and that each node of the lock appears once.
[[nodiscard]] Problems check_nodes(std::span<const ClusterNode> nodes, const ClusterLock& lock);

// Binds the certificate in `node` to the lock. `secret` is the node's ENR key.
[[nodiscard]] Result<NodeSignature> sign_certificate(const ClusterNode& node, const ClusterLock& lock,
                                                     std::span<const std::uint8_t, 32> secret);

}  // namespace holdfast::distributed
