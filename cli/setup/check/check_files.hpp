// Offline checks of a machine's files: the permissions of secrets, and the validity of certificates.
#pragma once

#include "cli/layout.hpp"
#include "cli/setup/check/findings.hpp"
#include "shared/base/time.hpp"

namespace holdfast::cli {

void check_secrets(const Layout& layout, Findings& findings);
void check_certificates(const Layout& layout, WallTime now, Findings& findings);

// Names setup archives, and the files of deleted keys.
void check_leftover_secrets(const Layout& layout, Findings& findings);

}  // namespace holdfast::cli
