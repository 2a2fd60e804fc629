// The part of `holdfast check` about keys that are not active yet.
#pragma once

#include <string>

#include "cli/layout.hpp"
#include "cli/setup/check/findings.hpp"

namespace holdfast::cli {

// Asks the running instance `role`, and reports nothing if it does not respond. A missing deposit is no failure, because
// stakers are advised to set up their machines first.
void check_deposits(const Layout& layout, const std::string& role, Findings& findings);

}  // namespace holdfast::cli
