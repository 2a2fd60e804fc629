// The effect of a failing health check on failover. check_impact.cpp lists all checks.
#pragma once

#include <cstdint>
#include <string_view>

#include "shared/validator/health.hpp"

namespace holdfast::healthcheck {

enum class Impact : std::uint8_t {
    // The instance cannot sign: it does not take over, and any instance that can sign replaces it.
    kUnable,
    // Degraded. With any of these three, the instance still replaces one that is down or unable to sign.
    kLosesDuties,  // its duties fail or are not included in the chain: the other instance is tried
    kImpaired,     // reduced performance: a secondary that is not impaired replaces the primary
    kWarning,      // causes no failover
    // The instance refuses to sign on purpose, and the other one must too. Causes no failover.
    kSafetyStop,
};

// The impact that the check has while it fails.
[[nodiscard]] Impact impact_of(const validator::HealthCheck& check);
// False for an unknown check, and for the impact of a partial failure if that is milder.
[[nodiscard]] bool has_full_impact(std::string_view check, Impact impact);
[[nodiscard]] constexpr bool moves_duty(Impact impact) { return impact != Impact::kWarning && impact != Impact::kSafetyStop; }
// True for checks that cause no failover but cost attestations while they fail, so that /healthz must not return 200.
[[nodiscard]] bool fails_health(std::string_view check, bool partial = false);
// "unable", "degraded" or "safety_stop".
[[nodiscard]] std::string_view class_of(Impact impact);

}  // namespace holdfast::healthcheck
