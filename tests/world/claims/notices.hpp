// Judges the claims that reach the operator unasked: pings, and the all-clear that each warning is owed.
#pragma once

#include "tests/world/claims/record.hpp"
#include "tests/world/judge/messages.hpp"

namespace holdfast::world {

[[nodiscard]] bool has_recent_ping(const Scenario& scenario, const std::vector<Time>& pings, Time now);
// The end of the faults does not restore this installation, for example because a key is halted.
[[nodiscard]] bool needs_command(const Scenario& scenario, const Recording& recording);
// How long the operator waits for pings and all-clears after the last fault.
[[nodiscard]] Time recovery_time(const Scenario& scenario);

// Counts as "CLAIM made" and "CLAIM tested".
[[nodiscard]] Judgement judge_notices(const Scenario& scenario, const Recording& recording, const ClaimRecord& record);

}  // namespace holdfast::world
