#include "distributed/reshare/past_shares.hpp"

#include <filesystem>
#include <unordered_set>

#include "distributed/reshare/history_transfer.hpp"
#include "distributed/reshare/stop_receipt.hpp"
#include "shared/base/file.hpp"
#include "shared/protection/interchange.hpp"

namespace holdfast::distributed {

std::string receipt_file(std::size_t node) { return "stopped-node" + std::to_string(node) + ".json"; }

Result<bool> has_stopped(const NodeFolder& folder) {
    const std::string file = (folder.path / receipt_file(folder.node)).string();
    const auto text = read_text_file(file, protection::kInterchangeBytesMax);
    if (!text && text.error().code == ErrorCode::kNotFound) return false;
    if (!text) return text.error();
    const auto cluster = cluster_of_receipt(text.value());
    if (!cluster) return with_context(file, cluster.error());
    return cluster.value() == folder.lock.lock_hash;
}

Result<void> check_keeps_validators(const ClusterLock& old, const std::vector<PublicKey>& kept,
                                    const std::vector<PublicKey>& dropped) {
    std::unordered_set<PublicKey> named{kept.begin(), kept.end()};
    named.insert(dropped.begin(), dropped.end());
    std::string missing;
    for (const DistributedValidator& validator : old.validators) {
        if (!named.contains(validator.key)) missing += "\n  " + to_hex(validator.key);
    }
    if (missing.empty()) return success();
    return failure(ErrorCode::kRefused,
                   "the new cluster lacks these validators of the old one:" + missing +
                       "\nThe old shares may be the only copy of their keys: keep them. Create the new cluster with all keys, "
                       "or name these with --drop if they have exited or run elsewhere");
}

Result<void> keep_old_lock(const NodeFolder& folder, const ClusterLock& old) {
    if (old.lock_hash == folder.lock.lock_hash)
        return failure(ErrorCode::kRefused, "the old lock is the current lock of " + folder.path.string());
    HOLDFAST_TRY(check_shares_replaced(old, folder.lock));
    const std::string file = (folder.path / kOldLockFile).string();
    const auto existing = read_lock(file);
    if (existing && existing.value().lock_hash == old.lock_hash) return success();
    if (existing) return failure(ErrorCode::kRefused, file + " already exists and belongs to other shares");
    if (existing.error().code != ErrorCode::kNotFound) return existing.error();
    return write_private_file(file, render_lock(old));
}

Result<std::vector<PublicKey>> replacement_shares(const NodeFolder& folder) {
    const auto old = read_lock((folder.path / kOldLockFile).string());
    std::vector<PublicKey> shares;
    if (!old && old.error().code == ErrorCode::kNotFound) return shares;
    if (!old) return old.error();
    std::unordered_set<PublicKey> known;
    for (const DistributedValidator& validator : old.value().validators) known.insert(validator.key);
    for (const DistributedValidator& validator : folder.lock.validators) {
        if (known.contains(validator.key)) shares.push_back(validator.public_shares[folder.node]);
    }
    return shares;
}

}  // namespace holdfast::distributed
