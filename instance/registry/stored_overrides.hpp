// Finds the stored values that override a file or an option, for `holdfast status`. Pure.
#pragma once

#include <string>
#include <vector>

#include "instance/config/settings.hpp"
#include "shared/duties/registry/validator_registry.hpp"

namespace holdfast::instance {

// One sentence for each setting and overridden source. Built-in defaults do not count.
[[nodiscard]] std::vector<std::string> find_stored_overrides(const duties::ValidatorRegistry& registry,
                                                             const Settings& settings, const std::vector<PublicKey>& keys);

}  // namespace holdfast::instance
