// listen.toml in a node's folder: the local address, where it is not the one of the node's URL, as behind a port mapping. It is
// private to the node, unlike nodes.toml.
//
//   listen = "0.0.0.0:4610"
#pragma once

#include <filesystem>
#include <string_view>
#include <vector>

#include "distributed/p2p/nodes_file.hpp"
#include "shared/base/result.hpp"
#include "shared/net/endpoint.hpp"

namespace holdfast::distributed {

inline constexpr const char* kListenFile = "listen.toml";

// Parses ADDRESS:PORT. Without TLS only a loopback address is accepted.
[[nodiscard]] Result<net::Endpoint> parse_listen_address(std::string_view text, bool tls);
[[nodiscard]] Result<void> write_listen_file(const std::filesystem::path& folder, const net::Endpoint& endpoint);
// The address in the folder's listen.toml; without that file, where_to_listen(own). Blocks on the disk.
[[nodiscard]] Result<std::vector<net::Endpoint>> listen_addresses(const std::filesystem::path& folder, const ClusterNode& own);

}  // namespace holdfast::distributed
