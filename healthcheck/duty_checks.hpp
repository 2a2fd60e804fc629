// Selects the health checks of a polled instance that its standby reports to the operator.
#pragma once

#include <vector>

#include "healthcheck/document.hpp"

namespace holdfast::healthcheck {

// The failing checks, if the instance is on duty. `standby` is left out: it concerns the instance that polls.
[[nodiscard]] inline std::vector<CheckState> failing_duty_checks(const HealthDocument& health) {
    std::vector<CheckState> failing;
    for (const CheckState& check : health.checks) {
        if (health.on_duty && !check.ok && check.name != "standby") failing.push_back(check);
    }
    return failing;
}

}  // namespace holdfast::healthcheck
