// Tells this machine that another machine of its pair has a new address. Names and cluster id stay the same.
#pragma once

#include <string>

#include "cli/layout.hpp"
#include "cli/setup/machine/services.hpp"
#include "cli/setup/setup_bundle.hpp"

namespace holdfast::cli {

// The machine with this name or this protector. Setup puts the primary beside the first protector, and the secondary beside the
// second.
[[nodiscard]] Result<SetupBundle> find_machine(const protection::Cluster& cluster, const std::string& name);
// Fails if `host` is invalid or belongs to another protector.
[[nodiscard]] Result<protection::Cluster> with_address(protection::Cluster cluster, const SetupBundle& machine,
                                                       const std::string& host);
// Writes the cluster file and the secondary's `primary`. The programs read them at their next start.
[[nodiscard]] Result<void> store_address(const Layout& layout, const protection::Cluster& cluster, const SetupBundle& machine);
// Returns when the instance is ready again.
[[nodiscard]] Result<void> restart_instance(const Layout& layout, Services& services, const std::string& part, Duration limit);

}  // namespace holdfast::cli
