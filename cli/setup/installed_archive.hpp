// A setup archive holds keys beside their passwords, so it is deleted once it is installed.
#pragma once

#include <filesystem>
#include <optional>

#include "cli/layout.hpp"
#include "cli/setup/machine/machine_plan.hpp"

namespace holdfast::cli {

// In the configuration folder: `setup install` has given this machine's protector a database.
inline constexpr const char* kInitializedFile = "protector.initialized";

// Also deletes the target of a link. Warns if it cannot, and does nothing for a pipe or a missing file.
void delete_installed_archive(const std::filesystem::path& archive);

// The protector and instance of this machine, if it is completely installed and `archive` has the name of its archive.
[[nodiscard]] std::optional<MachinePlan> find_installed_plan(const Layout& layout, const std::filesystem::path& archive);

}  // namespace holdfast::cli
