// `holdfast setup replace --cancel`: undoes what an unfinished replacement has changed on this machine.
#pragma once

#include <string>

#include "cli/setup/setup_commands.hpp"

namespace holdfast::cli {

// Returns whether there was anything to cancel. `folder`: the cluster folder, if it is no longer where it was.
[[nodiscard]] Result<bool> cancel_replacement(const SetupTarget& target, const std::string& name, const std::string& folder);

}  // namespace holdfast::cli
