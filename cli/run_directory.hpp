// Locates the installation of a `holdfast run` on the same machine.
#pragma once

#include <optional>
#include <string>

#include "cli/layout.hpp"
#include "shared/base/result.hpp"

namespace holdfast::cli {

inline constexpr const char* kRunDataDirectory = "/var/lib/holdfast";
inline constexpr const char* kRunVariable = "HOLDFAST_RUN";
inline constexpr const char* kClusterVariable = "HOLDFAST_CLUSTER";

// Describes quotes or a leading ~ in the value of an environment variable; empty if there are none. The message omits the
// value, which may be a secret.
[[nodiscard]] std::string shell_syntax_problem(const std::string& value, bool is_path);

// Uses the first of: `data_dir`, HOLDFAST_DATA_DIR, the data-dir in the HOLDFAST_CONFIG file, and the default directory. The
// default applies only if the machine has no cluster in /etc/holdfast. Fails if a variable that it reads has a
// shell_syntax_problem(). `used_variable`: kRunVariable or kClusterVariable, if the caller falls back on it; that one is
// checked too.
[[nodiscard]] Result<std::optional<Layout>> find_run_installation(const std::string& data_dir, const char* used_variable = "");

}  // namespace holdfast::cli
