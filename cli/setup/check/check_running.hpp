// Checks a machine's files against the running protectors, the local instance and its beacon nodes.
#pragma once

#include <string>

#include "cli/layout.hpp"
#include "cli/setup/check/findings.hpp"
#include "cli/setup/machine/services.hpp"

namespace holdfast::cli {

// Checks each protector of `part`'s cluster, authenticating with `who`'s certificate. `own`: this machine's protector; empty:
// none.
void check_members(const Layout& layout, const std::string& part, const std::string& who, const std::string& own,
                   const Services& services, Findings& findings);
// While `holdfast setup grow` moves the primary to another cluster, the two instances differ and restart by design. Checks only
// that one of them is on duty and healthy.
void check_duty_during_switch(const Layout& layout, const std::string& next_step, Findings& findings);
// Whether the protector would accept its configuration at its next start.
void check_protector_configuration(const Layout& layout, const Services& services, Findings& findings);
// Runs `holdfast-PART --check`, then checks that the running instance is healthy and uses the configured cluster.
void check_instance(const Layout& layout, const std::string& part, const Services& services, bool test_notifications,
                    Findings& findings);

}  // namespace holdfast::cli
