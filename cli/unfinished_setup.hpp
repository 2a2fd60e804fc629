// What other commands know about an unfinished `holdfast setup grow` or `holdfast setup install`, and how to continue it.
#pragma once

#include <filesystem>
#include <string>

#include "cli/layout.hpp"
#include "shared/base/result.hpp"

namespace holdfast::cli {

// The installation whose configuration folder that is.
[[nodiscard]] Layout layout_of_settings(const std::filesystem::path& settings);

// "`sudo holdfast setup WORDS`", with the options that this installation needs.
[[nodiscard]] std::string setup_command(const Layout& layout, const std::string& words);
// The same for `setup grow`, with --ssh if the growth uses it.
[[nodiscard]] std::string resume_growth_command(const Layout& layout);

// Exists until all machines are installed, and holds the options for ssh. The secondary finishes after the primary.
[[nodiscard]] std::filesystem::path ssh_growth_marker(const Layout& layout);
// The records of a return to one machine. Its existence marks that as unfinished.
[[nodiscard]] std::filesystem::path rollback_export(const Layout& layout);
// Exists on a machine that joins a running cluster, until its services have started.
[[nodiscard]] std::filesystem::path installation_marker(const Layout& layout);
// `options`: the further words of `setup install`, quoted and without secrets, each after a space.
[[nodiscard]] Result<void> write_installation_marker(const Layout& layout, const std::string& archive,
                                                     const std::string& options);
// How to finish this machine's installation; empty if it is finished.
[[nodiscard]] std::string how_to_finish_installation(const Layout& layout);

}  // namespace holdfast::cli
