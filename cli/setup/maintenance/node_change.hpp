// Changes the beacon nodes of an instance, and prints the result. Both functions return whether anything has changed.
#pragma once

#include <string>

#include "cli/layout.hpp"
#include "cli/pair/local_instance.hpp"
#include "cli/setup/machine/services.hpp"
#include "instance/config/node_list.hpp"

namespace holdfast::cli {

// `part`: "primary" or "secondary".
[[nodiscard]] Result<bool> change_nodes_at(const InstanceAddress& address, const std::string& part,
                                           const instance::NodeChange& change);
// For an instance that is stopped or still starting, this edits the configuration file, and restarts a starting one.
[[nodiscard]] Result<bool> change_local_nodes(const Layout& layout, Services& services, const LocalInstance& local,
                                              const instance::NodeChange& change);

}  // namespace holdfast::cli
