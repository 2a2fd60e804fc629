// The default proposer settings in a backup. They are stored under the names of the instance's options, and stay defaults when
// they are restored.
#pragma once

#include <filesystem>

#include "shared/base/options_file.hpp"
#include "shared/duties/registry/validator_registry.hpp"
#include "shared/signing/keystore_directory.hpp"

namespace holdfast::cli {

inline constexpr const char* kBackupDefaultsFile = "defaults.toml";

// The defaults in effect, whichever source sets them. Built-in values are left out.
[[nodiscard]] OptionValues default_options_of(const duties::ValidatorRegistry& registry);

// Empty if `folder` is no backup, or one without defaults. Fails if the file is damaged, or has another option.
[[nodiscard]] Result<OptionValues> read_backup_defaults(const std::filesystem::path& folder);

// For keys that move from the backup in `folder` to an existing installation, whose own defaults stay. Warns of each default
// that differs. A key that would have no fee recipient there gets the backup's.
[[nodiscard]] Result<void> apply_backup_defaults(const std::filesystem::path& folder, const duties::ValidatorRegistry& target,
                                                 signing::KeystoreLoad& load);

}  // namespace holdfast::cli
