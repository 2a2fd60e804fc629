// Stores the DKG messages, one per file, so that a ceremony resumes after a restart. They contain no plaintext secrets.
// Blocks on the disk.
#pragma once

#include <filesystem>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "shared/base/result.hpp"

namespace holdfast::distributed {

class DkgMessageFolder {
public:
    explicit DkgMessageFolder(std::filesystem::path path) : path_{std::move(path)} {}

    [[nodiscard]] const std::filesystem::path& path() const { return path_; }
    [[nodiscard]] bool exists() const;
    // Creates the folder if necessary.
    [[nodiscard]] Result<void> make() const;
    [[nodiscard]] Result<std::vector<std::string>> read() const;
    // On success the message is durable.
    [[nodiscard]] Result<void> keep(std::string_view message) const;
    void remove() const;

private:
    std::filesystem::path path_;
};

}  // namespace holdfast::distributed
