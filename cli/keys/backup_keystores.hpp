// The keystores of a backup: standard EIP-2335 files under one password, which the operator gives and the backup does not hold.
#pragma once

#include <filesystem>
#include <memory>
#include <string>

#include "cli/prompter.hpp"
#include "shared/signing/key_folder.hpp"
#include "shared/signing/keystore_directory.hpp"

namespace holdfast::cli {

using BackupPassword = std::shared_ptr<const signing::WipedText>;

// Reads `file`, or asks twice if that is empty. Fails for a password that is too short.
[[nodiscard]] Result<BackupPassword> choose_backup_password(const std::string& file, const Prompter& prompter);

// Writes the keys' settings and keystores, and reads them back. It replaces the keystores of an interrupted backup.
[[nodiscard]] Result<void> write_backup_keystores(const signing::KeystoreLoad& load, const signing::WipedText& password,
                                                  const std::filesystem::path& folder);

}  // namespace holdfast::cli
