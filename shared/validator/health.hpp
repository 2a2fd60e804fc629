// What an engine says of itself: checks, each with its own verdict and sentence. What healthy means is in
// healthcheck/check.hpp.
#pragma once

#include <string>

#include <optional>
#include "shared/base/time.hpp"

namespace holdfast::validator {

struct HealthCheck {
    std::string name;  // stable: "beacon_nodes", "protectors", "duties", "last_duties", "duty_loop", ...
    bool ok{false};
    std::string detail;
    // False for a partial failure. healthcheck/check_impact.cpp has the effect of each check, in both cases.
    bool moves_duty{true};
    // The failure is a deliberate refusal of some duties. The instance can be on duty, and performs the others.
    bool safety_stop{false};
    // Validators wait as planned, and sign from this time on. A failure then needs no action. Never set for an overdue wait.
    std::optional<WallTime> planned_until{};
};

// Details of the checks `doppelganger` and `slashing` while they stop no key. `holdfast status` compares them.
inline constexpr const char* kNoKeySuspended = "no key is suspended";
inline constexpr const char* kDetectionOff = "detection is off";
inline constexpr const char* kNoValidatorSlashed = "no validator is slashed";

}  // namespace holdfast::validator
