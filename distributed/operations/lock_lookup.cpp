#include "distributed/operations/lock_lookup.hpp"

#include <utility>

#include "distributed/lock/lock_check.hpp"

namespace holdfast::distributed {

std::optional<FoundLock> find_lock_of_shares(const std::filesystem::path& keystores, const std::vector<PublicKey>& keys) {
    for (const std::filesystem::path& folder : {keystores, (keystores / "..").lexically_normal()}) {
        Result<ClusterLock> lock = read_lock((folder / kLockFile).string());
        if (!lock || !verify_lock(lock.value())) continue;
        const auto owners = share_owners(lock.value());
        for (const PublicKey& key : keys) {
            const auto owner = owners.find(key);
            if (owner != owners.end()) return FoundLock{folder, std::move(lock).value(), owner->second.node};
        }
    }
    return std::nullopt;
}

}  // namespace holdfast::distributed
