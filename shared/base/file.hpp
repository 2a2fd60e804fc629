// Whole files: read with a limit, written so that a crash leaves the old one or the new one. Blocks on the disk: never on a hot
// path.
#pragma once

#include <sys/types.h>

#include <cstddef>
#include <string>
#include <string_view>

#include "shared/base/result.hpp"

namespace holdfast {

// kNotFound if there is none; kInvalidArgument if it is a directory or has more than `bytes_max` bytes; kIo otherwise.
[[nodiscard]] Result<std::string> read_file(const std::string& path, std::size_t bytes_max);

// The same of a text that a person or another program has saved, as text_in() understands it; a failure names the file.
[[nodiscard]] Result<std::string> read_text_file(const std::string& path, std::size_t bytes_max);
// The same with password_in().
[[nodiscard]] Result<std::string> read_password_file(const std::string& path, std::size_t bytes_max);

// Makes or replaces the file, readable and writable by its owner alone (0600). On success it is on the disk; on failure (kIo)
// an older file of that name is untouched. Its directory must be there.
[[nodiscard]] Result<void> write_private_file(const std::string& path, std::string_view content);

struct FileAccess {
    ::mode_t mode{0600};
    std::string owner_of{};  // if this process is root, the file gets the user and group of this path
};
// The same with other permissions, which the file has from the moment that it appears.
[[nodiscard]] Result<void> write_file(const std::string& path, std::string_view content, const FileAccess& access);
// Replaces the content of an existing file, or of a link's target, and keeps its owner and permissions.
[[nodiscard]] Result<void> rewrite_file(const std::string& path, std::string_view content);

}  // namespace holdfast
