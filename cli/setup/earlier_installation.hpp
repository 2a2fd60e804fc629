// Finds what `holdfast keys add`, `holdfast set` and the Keymanager API have left in an instance's data directory. It outlives
// the configuration, and would override the options of a new setup.
#pragma once

#include <string>

#include "cli/layout.hpp"
#include "shared/base/result.hpp"

namespace holdfast::cli {

// For a new installation. Fails with kRefused if there are such keys or settings.
[[nodiscard]] Result<void> refuse_stored_changes(const Layout& layout, const std::string& instance);
// For an installation that may be under repair, and then needs them.
void warn_of_stored_changes(const Layout& layout, const std::string& instance);

}  // namespace holdfast::cli
