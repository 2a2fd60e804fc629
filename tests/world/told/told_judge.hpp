// The property `told` for a scenario with one root cause: one warning, one all-clear, and the same cause on every surface.
#pragma once

#include "tests/world/judge/judge.hpp"

namespace holdfast::world {

// `scenario` is as expectation_of() requires.
[[nodiscard]] Judgement judge_told(const Scenario& scenario, const Recording& recording);

}  // namespace holdfast::world
