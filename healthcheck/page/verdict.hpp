// Sums up a status: whether duties are signed and reach the chain, whether a failure would be covered, and what to do. Pure.
#pragma once

#include "healthcheck/document.hpp"

namespace holdfast::healthcheck {

// Fills in `signing`, `signing_state`, `signing_text` and `duties_text` of an instance on duty, from the problems of its own
// checks. Of its active validators, `signers` may sign and `held_back` may not.
// `postpones`: a test for a chain split, or a hold, has withheld the latest attestation.
void describe_signing(HealthDocument& health, std::size_t signers, std::size_t held_back, bool postpones = false);
// Says why none of the validators is active, and when that changes. Call it after describe_signing().
void describe_inactive(HealthDocument& health, const StakeSummary& stake, WallTime now);
// The answer to "are the validators working?", as a heading.
[[nodiscard]] std::string headline_of(SigningState state);
// `status.problems` must be filled in. A problem that costs duties changes the verdict by its effect, whatever its code.
[[nodiscard]] Verdict verdict_of(const StatusDocument& status);

// The instance that is off duty could take over, but it does not know all duties, its last attestations failed, or its
// beacon node refuses them.
[[nodiscard]] bool standby_would_miss_duties(const StatusDocument& status);

}  // namespace holdfast::healthcheck
