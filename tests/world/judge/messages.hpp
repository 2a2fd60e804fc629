// The parts of the property `told` that hold in every scenario: a notification's stated effect agrees with the chain, and no
// advice contradicts the runbook for chain splits.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "tests/world/judge/facts.hpp"

namespace holdfast::world {

// Whether `later` is the all-clear of `warning`, or a summary that lists its code. It may come from either instance.
[[nodiscard]] bool clears(const Recording::Notification& later, const Recording::Notification& warning);
// The warnings that no all-clear has followed yet. Reports of single events, such as a missed block, need none.
[[nodiscard]] std::vector<Recording::Notification> open_warnings(const Recording& recording);

}  // namespace holdfast::world
