// Runs the scenarios of `--counts`, and prints the results.
#pragma once

#include <span>

#include "tests/world/campaign.hpp"

namespace holdfast::world {

// With a trace. Returns whether the property holds.
[[nodiscard]] bool replay_counts(Scenario scenario);
// The campaign's seeds are places in `scenarios`. Returns whether the property holds in all.
[[nodiscard]] bool run_counts_campaign(std::span<const SingleFault> scenarios, const Campaign& campaign);

}  // namespace holdfast::world
