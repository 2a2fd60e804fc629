// Tells causes from their consequences. Pure.
#pragma once

#include <span>
#include <string_view>
#include <vector>

#include "healthcheck/document.hpp"

namespace holdfast::healthcheck {

inline constexpr const char* kBothMachines = "both machines";

// Why too few of the nodes are usable, and the remedy. Empty texts if none is known to be faulty.
[[nodiscard]] page::Problem explain_nodes(std::span<const beacon::NodeState> nodes);
// Gives failing checks a more exact summary and remedy, where this instance knows one. The other instance sees only the checks.
void explain_checks(HealthDocument& health, std::span<const beacon::NodeState> nodes, WallTime now, Duration epoch);

// A problem's id without the other instance's role: "clock" for "primary/clock".
[[nodiscard]] std::string_view kind_of(const page::Problem& problem);
// Whether a problem of this kind binds both instances, whichever reports it.
[[nodiscard]] bool concerns_installation(std::string_view kind);
// Merges what both instances report, marks consequences, and puts the cause first. The order does not depend on which instance
// made the list.
void rank_problems(std::vector<page::Problem>& problems);

}  // namespace holdfast::healthcheck
