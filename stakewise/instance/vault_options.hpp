// The options with which a DV node signs for a StakeWise vault.
#pragma once

#include <string>

#include "instance/config/settings.hpp"

namespace holdfast::stakewise {

// The cluster lock with the vault's validators: --stakewise-lock, or else the one beside the key shares.
[[nodiscard]] std::string vault_lock(const instance::Settings& settings);
// Adds what is wrong with those options.
void check_vault(const instance::Settings& settings, Problems& problems);

}  // namespace holdfast::stakewise
