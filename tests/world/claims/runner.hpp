// Runs trials of claims, and prints the results. Each function returns whether all trials passed.
#pragma once

#include <istream>

#include "tests/world/campaign.hpp"
#include "tests/world/claims/trial.hpp"

namespace holdfast::world {

// With a trace.
[[nodiscard]] bool replay_claim_trial(const ClaimTrial& trial);
// Each line is a comment or "CLAIM: OUTCOME | TRIAL". An outcome is "held", "made" (but not tested) or "not made".
[[nodiscard]] bool run_claim_list(std::istream& lines);
// The progress file keeps the counts of each trial that passed.
[[nodiscard]] bool run_claim_campaign(const Campaign& campaign);

}  // namespace holdfast::world
