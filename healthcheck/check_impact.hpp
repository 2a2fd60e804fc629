// What a bad health check means for the failover. check_impact.cpp has the one table of all checks.
#pragma once

#include <cstdint>
#include <string_view>

#include "shared/validator/health.hpp"

namespace holdfast::healthcheck {

enum class Impact : std::uint8_t {
    // It demonstrably can't sign: it does not take over, and is replaced by any instance that can.
    kUnable,
    // Degraded. None of these three keeps it from replacing a dead or unable instance.
    kLosesDuties,  // its duties fail, or stay out of the chain: the other instance gets a try
    kImpaired,     // it works, but worse: a primary is replaced by a secondary that is not impaired
    kWarning,      // moves no duty
    // It refuses on purpose, and the other instance must too: moves no duty.
    kSafetyStop,
};

// Of a check while it is bad.
[[nodiscard]] Impact impact_of(const validator::HealthCheck& check);
[[nodiscard]] constexpr bool moves_duty(Impact impact) { return impact != Impact::kWarning && impact != Impact::kSafetyStop; }
// The check moves no duty, but attestations are lost while it is bad, so /healthz must not be 200.
[[nodiscard]] bool fails_health(std::string_view check);
// "unable", "degraded" or "safety_stop".
[[nodiscard]] std::string_view class_of(Impact impact);

}  // namespace holdfast::healthcheck
