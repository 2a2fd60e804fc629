// The properties of a distributed validator cluster (tests/world/README.md).
#pragma once

#include "tests/world/judge/judge.hpp"

namespace holdfast::world {

// The violation has one line for each check that fails.
[[nodiscard]] Judgement judge_cluster(const Scenario& scenario, const Recording& recording);

}  // namespace holdfast::world
