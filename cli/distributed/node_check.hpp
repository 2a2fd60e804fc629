// The checks of one node's folder, which `check` and `stop --new` share.
#pragma once

#include <cstddef>
#include <filesystem>
#include <string>

#include "distributed/lock/lock_check.hpp"

namespace holdfast::cli {

// Checks the key shares, deposit files and transport files, and that the folder is finished and current. `without_shares` is
// the problem to report if it has no keystores; empty accepts that. Blocks.
void check_node_contents(const distributed::ClusterLock& lock, std::size_t node, const std::filesystem::path& folder,
                         const std::string& without_shares, const distributed::Report& report);

}  // namespace holdfast::cli
