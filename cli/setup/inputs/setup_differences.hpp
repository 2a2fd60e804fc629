// Compares the options of a repeated `holdfast setup` with the existing installation.
#pragma once

#include "cli/setup/inputs/setup_inputs.hpp"
#include "cli/setup/one_machine.hpp"

namespace holdfast::cli {

// One message per difference, with how to apply it. Options that are absent or at their default are not differences.
[[nodiscard]] Result<Problems> find_differences(const SetupFlags& flags, const Ports& ports, const Layout& layout);
// The keys and settings that an interrupted run has installed, and that `answers` does not have. They would not be overwritten.
[[nodiscard]] Problems find_conflicts_with_earlier_run(const SetupInputs& inputs, const Layout& layout);
// The same for beacon nodes and their threshold, against an instance's options. Empty `nodes` and 0 were not given.
[[nodiscard]] Problems find_node_differences(const std::vector<std::string>& nodes, std::uint64_t threshold,
                                             const OptionValues& options);

}  // namespace holdfast::cli
