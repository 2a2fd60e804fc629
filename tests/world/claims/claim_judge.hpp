// Decides whether the claim that the operator acted on was true.
#pragma once

#include "tests/world/claims/record.hpp"
#include "tests/world/judge/judge.hpp"

namespace holdfast::world {

// The number of observed slots with a lost duty, in a judgement's counts.
inline constexpr const char* kLostSlots = "lost slots";

// Counts as "CLAIM asked", "CLAIM made", "CLAIM drawn" and "CLAIM tested", and includes judge_notices(). `scenario` has the
// faults that the operator caused. `lost_anyway` is kLostSlots of a run in which it did not act.
[[nodiscard]] Judgement judge_claims(const Scenario& scenario, const Recording& recording, const ClaimRecord& record,
                                     std::uint64_t lost_anyway = 0);

}  // namespace holdfast::world
