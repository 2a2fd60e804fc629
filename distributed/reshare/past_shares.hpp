// Files in a node's folder that record a resharing. All functions block on the disk.
#pragma once

#include <string>
#include <vector>

#include "distributed/lock/lock.hpp"
#include "distributed/lock/node_folder.hpp"
#include "shared/base/result.hpp"
#include "shared/base/types.hpp"

namespace holdfast::distributed {

// The lock of the replaced shares. If it exists, the node starts only once its protectors have the old shares' history, so
// it must be written before the first new keystore.
inline constexpr const char* kOldLockFile = "old-cluster-lock.json";
// Exists once `take` has imported stop receipts for this folder: from then on its shares may have signed.
inline constexpr const char* kHistoryTakenFile = "history-taken";
// The name of a node's stop receipt (stop_receipt.hpp): "stopped-node2.json".
[[nodiscard]] std::string receipt_file(std::size_t node);

// Whether this folder's shares were stopped. A receipt of another cluster is ignored; an unreadable one is an error.
[[nodiscard]] Result<bool> has_stopped(const NodeFolder& folder);

// kRefused unless the successor has every validator of `old`, except those that the operator names in `dropped`.
[[nodiscard]] Result<void> check_keeps_validators(const ClusterLock& old, const std::vector<PublicKey>& kept,
                                                  const std::vector<PublicKey>& dropped);

// Writes kOldLockFile. kRefused if a different one exists, or if `old` is this folder's own lock.
[[nodiscard]] Result<void> keep_old_lock(const NodeFolder& folder, const ClusterLock& old);
// This node's shares of the validators in kOldLockFile; empty if that file does not exist.
[[nodiscard]] Result<std::vector<PublicKey>> replacement_shares(const NodeFolder& folder);

}  // namespace holdfast::distributed
