// `holdfast status` on a machine that has only a protector.
#pragma once

#include <optional>

#include "cli/command.hpp"

namespace holdfast::cli {

// Returns the exit code. Returns nothing, and prints nothing, if this machine has an instance or `words` select one.
[[nodiscard]] std::optional<int> run_witness_status(const Words& words);

}  // namespace holdfast::cli
