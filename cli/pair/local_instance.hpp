// The instance that runs on this machine, reached through its control socket. All calls block.
#pragma once

#include <string>

#include "cli/layout.hpp"
#include "cli/pair/instance_options.hpp"
#include "cli/pair/status_text.hpp"

namespace holdfast::cli {

[[nodiscard]] InstanceAddress socket_address(const std::string& path);
// `part`: "primary" or "secondary".
[[nodiscard]] Result<InstanceStatus> local_status(const Layout& layout, const std::string& part);
[[nodiscard]] Result<InstanceStatus> fetch_status(const InstanceAddress& address);

}  // namespace holdfast::cli
