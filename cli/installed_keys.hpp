// All local keys of an instance with their own settings: those of its key folder, and those that the Keymanager API has stored.
#pragma once

#include <string>

#include "cli/key_choice.hpp"

namespace holdfast::cli {

// Declares --data-dir for find_installed_keys().
void declare_data_dir(OptionSet& set, std::string& data_dir);

// The instance is the one whose primary.toml or secondary.toml lies beside the key folder and names it; a `data_dir` overrides
// that file's. Settings have the instance's precedence: Keymanager API, --proposer-settings, key folder. Keys that are deleted
// or disabled are left out. Nothing is decrypted. Warns on standard error of keys of the instance that are not included.
[[nodiscard]] Result<signing::KeyFolder> find_installed_keys(const KeyChoice& choice, const std::string& data_dir);

}  // namespace holdfast::cli
