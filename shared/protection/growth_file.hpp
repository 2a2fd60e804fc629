// The files by which commands and instances know that a machine is growing into a pair.
#pragma once

#include <filesystem>

namespace holdfast::protection {

// Next to cluster.toml while `holdfast setup grow` is in progress: the cluster that it ends with.
inline constexpr const char* kLastClusterFile = "cluster-last.toml";
// In the same folder, until `holdfast setup grow --ssh` has installed all machines.
inline constexpr const char* kSshGrowthFile = "ssh-grow.pending";

// Whether the growth of the machine with this configuration folder has a temporary standby. That has a copy of the settings,
// which no change reaches, and it may be on duty.
[[nodiscard]] inline bool has_temporary_standby(const std::filesystem::path& settings) {
    std::error_code error;
    return std::filesystem::exists(settings / kLastClusterFile, error) &&
           std::filesystem::exists(settings / "secondary.toml", error);
}

}  // namespace holdfast::protection
