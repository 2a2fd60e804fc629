// Logs what a new version of a followed source changes for each key.
#pragma once

#include <string>
#include <vector>

#include "shared/duties/registry/validator_registry.hpp"

namespace holdfast::instance {

[[nodiscard]] std::vector<duties::RegistryEntry> entries_of(const duties::ValidatorRegistry& registry);
// `before`: from entries_of(). `caller` follows "Changed by".
void log_changed_entries(const std::string& caller, const std::vector<duties::RegistryEntry>& before,
                         const duties::ValidatorRegistry& registry);

}  // namespace holdfast::instance
