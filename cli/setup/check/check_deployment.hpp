// Finds the deployment that this machine belongs to, and reports which single failures would stop its duties.
#pragma once

#include <optional>
#include <string>

#include "cli/layout.hpp"
#include "cli/pair/instance_options.hpp"
#include "cli/setup/check/findings.hpp"

namespace holdfast::cli {

// For setup: the sentence that check_deployment() reports. `part`: this machine's instance.
[[nodiscard]] std::string describe_deployment(const Layout& layout, const std::string& part);
// Nothing on a single machine. Fails if the other instance of a pair is not running.
[[nodiscard]] Result<std::optional<InstanceAddress>> find_other_instance(const Layout& layout, const std::string& part);
// Fails only for two beacon nodes without a chosen threshold. Other single points of failure are notes.
void check_deployment(const Layout& layout, const std::string& part, Findings& findings);

}  // namespace holdfast::cli
