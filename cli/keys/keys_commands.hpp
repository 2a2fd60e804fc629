// `holdfast keys ...`: commands that manage the key folder (--keystores).
#pragma once

#include <filesystem>

#include "cli/command.hpp"

namespace holdfast::cli {

[[nodiscard]] CommandGroup keys_group();

int run_keys_list(const Words& words);
int run_keys_add(const Words& words);
int run_keys_import(const Words& words);
int run_keys_backup(const Words& words);
int run_keys_delete(const Words& words);
int run_keys_pair(const Words& words);

// The default key folder of this machine's instances.
[[nodiscard]] std::filesystem::path default_key_folder();

}  // namespace holdfast::cli
