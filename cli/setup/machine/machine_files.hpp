// Writes the files of an installation. Existing files are never overwritten.
#pragma once

#include <filesystem>
#include <string>
#include <string_view>
#include <vector>

#include "shared/base/result.hpp"
#include "shared/base/text.hpp"

namespace holdfast::cli {

enum class Access { kPublic, kPrivate };  // 0644, 0600; folders 0755, 0700

// The users of the systemd units. They do not exist on a machine without the packages.
inline constexpr const char* kInstanceUser = "holdfast";
inline constexpr const char* kProtectorUser = "holdfast-protector";

// Also creates missing parent folders.
[[nodiscard]] Result<void> make_folder_at(const std::filesystem::path& folder, Access access);
// Returns false, and changes nothing, if the file already exists.
[[nodiscard]] Result<bool> write_new_file(const std::filesystem::path& file, std::string_view content, Access access);
// Changes the owner of a file, or of a folder recursively. Does nothing unless the user exists and this process is root.
[[nodiscard]] Result<void> change_owner(const std::filesystem::path& what, const char* user);
[[nodiscard]] bool user_exists(const char* user);
// Whether the file's group is the user's primary group. Follows links.
[[nodiscard]] bool has_group_of(const std::filesystem::path& file, const char* user);

// Formats a TOML array of strings.
[[nodiscard]] std::string toml_list(const std::vector<std::string>& texts);

}  // namespace holdfast::cli
