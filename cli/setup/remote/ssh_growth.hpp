// Grows one machine into a pair, and installs the other machines over ssh.
#pragma once

#include <filesystem>
#include <functional>

#include "cli/setup/growth/growth.hpp"
#include "cli/setup/remote/ssh_delivery.hpp"
#include "cli/setup/setup_commands.hpp"
#include "cli/unfinished_setup.hpp"

namespace holdfast::cli {

// Adds the options of the unfinished growth that `given` does not replace.
[[nodiscard]] SshOptions with_stored_options(SshOptions given, const Layout& layout);

// `pack` writes the archives for `plan`, and is called only once all those machines have passed their checks.
[[nodiscard]] Result<void> grow_over_ssh(const SetupTarget& target, const SshOptions& options, Growth& growth,
                                         const GrowthPlan& plan, const std::function<Result<std::string>()>& pack,
                                         Duration limit);

}  // namespace holdfast::cli
