// The SQLite file of a key registry: one table, with a JSON object in each row. No connection stays open, so a lost file is
// noticed at the next write. It has a rollback journal, so that a command can read it without creating files. Blocks on the
// disk.
#pragma once

#include <filesystem>
#include <vector>

#include "shared/base/result.hpp"
#include "shared/signing/keymanager/key_registry.hpp"

namespace holdfast::keymanager {

// Both return kNotFound if there is no such file, and kMalformed if it is damaged.
[[nodiscard]] Result<std::vector<StoredRow>> read_registry_rows(const std::filesystem::path& file, bool only_head = false);
// Adds or replaces the rows in one durable transaction.
[[nodiscard]] Result<void> update_registry_rows(const std::filesystem::path& file, const std::vector<StoredRow>& rows);

// Creates or replaces the whole file, with mode 0600. A crash leaves no partial one.
[[nodiscard]] Result<void> create_registry_database(const std::filesystem::path& file, const std::vector<StoredRow>& rows);

}  // namespace holdfast::keymanager
