// The property `counts`: every figure on every surface agrees with the chain, and each lost block or payload is notified once.
#pragma once

#include <vector>

#include "tests/world/counts/reading.hpp"
#include "tests/world/judge/judge.hpp"

namespace holdfast::world {

// `readings` are in the order of their slots. The violation has a line for the first case of each kind.
[[nodiscard]] Judgement judge_counts(const Scenario& scenario, const Recording& recording,
                                     const std::vector<Reading>& readings);

}  // namespace holdfast::world
