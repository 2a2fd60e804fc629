// The last duties of a running instance's validators, from what its engine already knows. The engine's duties must exist.
#pragma once

#include <optional>

#include "healthcheck/stake.hpp"
#include "shared/validator/engine.hpp"
#include "shared/validator/reports/last_duty.hpp"

namespace holdfast::instance {

// Nothing unless the validator has an exit epoch.
[[nodiscard]] std::optional<validator::LastDuty> last_duty_of(const validator::Engine& engine,
                                                              const beacon::Validator& validator, Epoch now);

// Sets `first_activation` and `last_duty`.
void add_first_and_last_duty(healthcheck::StakeSummary& stake, const validator::Engine& engine, const ethereum::ChainSpec& spec,
                             WallTime now);

}  // namespace holdfast::instance
