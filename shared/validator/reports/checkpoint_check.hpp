// The health check `checkpoints` fails while any instance has an open dispute, and for a slot after a resolved one has
// cost attestations. As a safety stop it causes no failover.
#pragma once

#include "shared/duties/attestation/dispute_watch.hpp"
#include "shared/validator/health.hpp"

namespace holdfast::validator {

[[nodiscard]] HealthCheck check_checkpoints(const duties::DisputeWatch& watch);

}  // namespace holdfast::validator
