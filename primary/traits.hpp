// The primary is the preferred instance. Its state names do not tell the steps of a takeover apart.
#pragma once

#include "healthcheck/role.hpp"

namespace holdfast::primary {

inline constexpr healthcheck::RoleTraits kTraits{
    .preferred = true,
    .phase_names = {"starting", "standby", "standby", "standby", "", "on_duty", "draining"},
    .state_when_fenced = healthcheck::state::kFenced};

}  // namespace holdfast::primary
