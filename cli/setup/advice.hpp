// The advice of `holdfast setup` and `holdfast check`: which failures the deployment tolerates, and the next steps.
#pragma once

#include <cstddef>
#include <string>

#include "cli/layout.hpp"

namespace holdfast::cli {

// Protocol: setup over ssh hides the other machine's output from this line on.
inline constexpr const char* kNextStepsHeading = "Next steps";

// Covers the deployments that setup creates: one machine, or a pair with three or four protectors on separate machines.
[[nodiscard]] std::string describe_fault_tolerance(std::size_t protectors);

// Commands that work as printed on this machine, and the address of the status page. `instance`: "primary" or "secondary";
// empty on a machine that has only a protector.
[[nodiscard]] std::string next_steps(const Layout& layout, const std::string& instance);

}  // namespace holdfast::cli
