// The file by which commands and instances know that a machine is growing into a pair.
#pragma once

namespace holdfast::protection {

// Next to cluster.toml while `holdfast setup grow` is in progress: the cluster that it ends with.
inline constexpr const char* kLastClusterFile = "cluster-last.toml";

}  // namespace holdfast::protection
