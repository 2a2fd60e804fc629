// The judge of claims: reads what the operator is told at a drawn instant, acts on one claim, and checks the chain.
#pragma once

#include "tests/world/judge/judge.hpp"

namespace holdfast::world {

// The scenario's seed draws the instant, the claim and the instance that is asked.
[[nodiscard]] Judgement judge_claim(const Scenario& scenario, bool trace);

}  // namespace holdfast::world
