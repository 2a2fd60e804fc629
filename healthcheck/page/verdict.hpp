// Sums up a status: whether duties are signed and reach the chain, whether a failure would be covered, and what to do. Pure.
#pragma once

#include "healthcheck/document.hpp"

namespace holdfast::healthcheck {

// Fills in `signing`, `signing_text` and `duties_text` of an instance on duty. Of its active validators, `signers` may sign and
// `held_back` may not.
void describe_signing(HealthDocument& health, std::size_t signers, std::size_t held_back);
// `status.problems` must be filled in.
[[nodiscard]] Verdict verdict_of(const StatusDocument& status);

}  // namespace holdfast::healthcheck
