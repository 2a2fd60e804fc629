// Runs a study, and prints its counts.
#pragma once

#include <ostream>

#include "tests/world/campaign.hpp"
#include "tests/world/studies.hpp"

namespace holdfast::world {

// Uses the range and the progress file of `campaign`. Prints each run that exceeds the limit or violates a property, a table,
// and the same as one JSON line. Returns whether the properties and the limit hold.
[[nodiscard]] bool run_study(const Study& study, const Campaign& campaign, std::ostream& out);

}  // namespace holdfast::world
