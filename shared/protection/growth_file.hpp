// The files by which commands and instances know that a machine is growing into a pair.
#pragma once

namespace holdfast::protection {

// Next to cluster.toml while `holdfast setup grow` is in progress: the cluster that it ends with.
inline constexpr const char* kLastClusterFile = "cluster-last.toml";
// In the same folder, until `holdfast setup grow --ssh` has installed all machines.
inline constexpr const char* kSshGrowthFile = "ssh-grow.pending";

}  // namespace holdfast::protection
