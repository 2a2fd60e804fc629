// Creates a node's network identity: its part of nodes.toml, and a TLS certificate signed with its ENR key.
#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include "distributed/p2p/nodes_file.hpp"
#include "shared/base/result.hpp"
#include "shared/base/time.hpp"
#include "shared/ethereum/secret_key.hpp"

namespace holdfast::cli {

struct NodeLinkOptions {
    std::size_t node{0};
    std::vector<std::string> urls;  // one, or two for a pair; each passes check_link_url()
    std::string fault_model{};      // passes check_fault_model()
};

// Removes trailing slashes. Requires a port, and https except on loopback.
[[nodiscard]] Result<void> check_link_url(std::string& url);

[[nodiscard]] Result<void> check_fault_model(const std::string& name);

// Creates a certificate for the hosts of these URLs, writes it with its key to node.pem in `folder`, and returns it without the
// key.
[[nodiscard]] Result<std::string> make_link_certificate(const std::string& common_name, const std::vector<std::string>& urls,
                                                        WallTime now, const std::filesystem::path& folder);

// Writes identity.toml to `folder`, and with https a new node.pem.
[[nodiscard]] Result<distributed::ClusterNode> make_link(const NodeLinkOptions& link_options,
                                                         const distributed::ClusterLock& lock,
                                                         const ethereum::SecretKey& enr_key, WallTime now,
                                                         const std::filesystem::path& folder);

}  // namespace holdfast::cli
