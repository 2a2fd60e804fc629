// The product's safety and failover rules by name, and a switch for each (shared/base/rule_switch.hpp).
#pragma once

#include <set>
#include <string>

namespace holdfast::world {

using Rules = std::set<std::string>;

// Empty in a build without rule switches.
[[nodiscard]] Rules all_rules();
// Switches all other rules on.
void switch_rules_off(const Rules& rules);
// Those that are off, and that the product has consulted since.
[[nodiscard]] Rules skipped_rules();

}  // namespace holdfast::world
