// Runs one node's part of a DKG ceremony for `holdfast distributed generate`.
#pragma once

#include <cstddef>
#include <filesystem>

#include "distributed/dkg/ceremony.hpp"
#include "distributed/dkg/message_folder.hpp"
#include "shared/base/result.hpp"

namespace holdfast::cli {

struct GenerationSettings {
    const distributed::CeremonyPlan& plan;
    const distributed::ClusterLock* old;  // verified; null for a new cluster
    std::size_t me{0};
    std::filesystem::path folder;
    std::filesystem::path old_folder;  // --old; empty if this node has already finished
    distributed::DkgMessageFolder messages;
};

// Returns the exit code. Blocks until the ceremony completes or fails, or a signal arrives. Prints the progress.
[[nodiscard]] Result<int> run_generation(const GenerationSettings& settings, distributed::CeremonySecrets secrets);

}  // namespace holdfast::cli
