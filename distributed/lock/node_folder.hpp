// A node's folder, in Charon's layout: the lock, the ENR private key, and a keystore with its password for each share.
// All functions block on the disk and on keystore decryption.
#pragma once

#include <filesystem>
#include <span>
#include <string>

#include "distributed/lock/dealer.hpp"
#include "distributed/lock/lock.hpp"
#include "distributed/lock/lock_check.hpp"
#include "shared/base/progress.hpp"
#include "shared/base/result.hpp"

namespace holdfast::distributed {

inline constexpr const char* kEnrKeyFile = "charon-enr-private-key";
inline constexpr const char* kKeystoreFolder = "validator_keys";

struct NodeFolder {
    std::filesystem::path path;
    ClusterLock lock;     // verified
    std::size_t node{0};  // index into ClusterDefinition::operators
};

// The ENR private key identifies the node. kNotFound, kMalformed or kRefused name the file and the problem.
[[nodiscard]] Result<NodeFolder> open_node_folder(const std::filesystem::path& path);
// The node's ENR private key.
[[nodiscard]] Result<ethereum::SecretKey> read_enr_key(const std::filesystem::path& folder);
// The index of the node whose ENR private key is in this folder.
[[nodiscard]] Result<std::size_t> find_node(const ClusterLock& lock, const std::filesystem::path& folder);

// Checks every keystore and deposit file in `node`'s folder.
void check_node_files(const ClusterLock& lock, std::size_t node, const std::filesystem::path& folder, const Report& report);

// These create new files, which are durable only after sync_files_in() (base/new_files.hpp).
[[nodiscard]] Result<void> write_enr_key(const ethereum::SecretKey& secret, const std::filesystem::path& folder);
// Creates `folder` and writes keystore-0.json, … with passwords. Only the owner can read the folder and its parent.
[[nodiscard]] Result<void> write_shares(std::span<const ethereum::SecretKey> shares, const std::filesystem::path& folder,
                                        const Progress& progress);

// Writes node0, node1, … into a new or empty `folder`; with `deposits` also the deposit data files.
[[nodiscard]] Result<void> write_cluster(const DealtCluster& cluster, const std::filesystem::path& folder, bool deposits,
                                         const Progress& progress);

}  // namespace holdfast::distributed
