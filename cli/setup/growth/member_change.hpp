// Moves this machine's protector to another cluster during a membership change (docs/reference/protector-cluster.md).
#pragma once

#include <filesystem>
#include <string>

#include "cli/layout.hpp"
#include "cli/setup/machine/services.hpp"

namespace holdfast::cli {

// Sets `cluster_file` in protector.toml and restarts the protector. If the protector rejects it, restores the previous file and
// fails.
[[nodiscard]] Result<void> change_protector_cluster(const Layout& layout, Services& services, const std::string& member,
                                                    const std::filesystem::path& cluster_file);

}  // namespace holdfast::cli
