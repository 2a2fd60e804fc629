// Checks a machine's files against the running protectors, the local instance and its beacon nodes.
#pragma once

#include <string>
#include <vector>

#include "cli/layout.hpp"
#include "cli/pair/status_text.hpp"
#include "cli/setup/check/findings.hpp"
#include "cli/setup/machine/services.hpp"
#include "shared/page/components.hpp"

namespace holdfast::cli {

// Checks each protector of `part`'s cluster, authenticating with `who`'s certificate. `own`: this machine's protector; empty:
// none. Returns the protectors' problems for check_instance(), and reports them itself if `part` is "protector".
std::vector<page::Problem> check_members(const Layout& layout, const std::string& part, const std::string& who,
                                         const std::string& own, const Services& services, Findings& findings);
// For an instance whose files are not checked.
void report_all_problems(const std::string& part, const InstanceStatus& status, Findings& findings);
// While `holdfast setup grow` moves the primary to another cluster, the two instances differ and restart by design. Checks only
// that one of them is on duty and healthy.
void check_duty_during_switch(const Layout& layout, const std::string& next_step, Findings& findings);
// Whether the protector would accept its configuration at its next start.
void check_protector_configuration(const Layout& layout, const Services& services, Findings& findings);
// Runs `holdfast-PART --check`, checks that the running instance uses its files, and reports its list of problems together
// with the `probed` ones.
void check_instance(const Layout& layout, const std::string& part, const Services& services, bool test_notifications,
                    const std::vector<page::Problem>& probed, Findings& findings);

}  // namespace holdfast::cli
