// What adding validators requires of a node's old and new folder. Both hold the same shares of the old validators, and nodes
// with either work together. Blocks on the disk.
#pragma once

#include <filesystem>
#include <vector>

#include "distributed/dkg/plan.hpp"
#include "shared/base/result.hpp"

namespace holdfast::distributed {

// Marks a folder whose lock lacks validators that were added later. A resharing or another addition from it would omit them.
inline constexpr const char* kSupersededFile = "superseded";
// Marks a folder whose shares were reshared. Validators that are added to it would be missing from the new cluster.
inline constexpr const char* kResharedFile = "reshared";

// kRefused if the plan changes a URL, a certificate or the fault model in the old folder's nodes.toml: the nodes could then not
// be restarted one at a time. A folder without that file, as behind Charon, passes.
[[nodiscard]] Result<void> check_links_unchanged(const CeremonyPlan& plan, const std::filesystem::path& old_folder);

// Copies the listen address and the records of an earlier resharing, where they exist. May be repeated.
[[nodiscard]] Result<void> carry_over_node_files(const std::filesystem::path& old_folder,
                                                 const std::filesystem::path& new_folder);

// Writes the keys of the lock's validators from position `first` on.
[[nodiscard]] Result<void> mark_superseded(const std::filesystem::path& old_folder, const ClusterLock& new_lock,
                                           std::size_t first);
// The keys in kSupersededFile; none without it.
[[nodiscard]] std::vector<PublicKey> read_added_validators(const std::filesystem::path& folder);
// kRefused if the folder has kSupersededFile.
[[nodiscard]] Result<void> check_not_superseded(const std::filesystem::path& folder);

[[nodiscard]] Result<void> mark_reshared(const std::filesystem::path& old_folder);
// kRefused if the folder has kResharedFile.
[[nodiscard]] Result<void> check_not_reshared(const std::filesystem::path& folder);

}  // namespace holdfast::distributed
