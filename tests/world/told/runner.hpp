// Runs the scenarios of `--told`, and prints the results.
#pragma once

#include <span>

#include "tests/world/campaign.hpp"
#include "tests/world/enumeration.hpp"

namespace holdfast::world {

// With a trace. Returns whether the property holds.
[[nodiscard]] bool replay_told(const Scenario& scenario);
// The campaign's seeds are places in `scenarios`. Prints the notifications of each run that fails, and returns whether none
// did.
[[nodiscard]] bool run_told_campaign(std::span<const SingleFault> scenarios, const Campaign& campaign);

}  // namespace holdfast::world
