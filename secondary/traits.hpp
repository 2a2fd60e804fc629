// The secondary polls the primary, and gives duty back to it.
#pragma once

#include "healthcheck/role.hpp"

namespace holdfast::secondary {

inline constexpr healthcheck::RoleTraits kTraits{
    .preferred = false,
    .phase_names = {"starting", "standby", "armed", "suspecting", "taking_over", "on_duty", "yielding"},
    .state_when_fenced = healthcheck::state::kStandby};

}  // namespace holdfast::secondary
