// Finds the DV cluster that a folder of keystores belongs to. Blocks on the disk.
#pragma once

#include <cstddef>
#include <filesystem>
#include <optional>
#include <vector>

#include "distributed/lock/lock.hpp"

namespace holdfast::distributed {

struct FoundLock {
    std::filesystem::path folder;
    ClusterLock lock;     // verified
    std::size_t node{0};  // whose shares they are
};
// Looks in `keystores` and in its parent for a valid lock that lists one of `keys` as a share.
[[nodiscard]] std::optional<FoundLock> find_lock_of_shares(const std::filesystem::path& keystores,
                                                           const std::vector<PublicKey>& keys);

}  // namespace holdfast::distributed
