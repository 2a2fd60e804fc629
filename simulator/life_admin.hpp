// The admin API's route for a validator's life cycle. simulator/README.md lists the fields.
#pragma once

#include <json/value.h>

#include "simulator/life_cycle.hpp"

namespace holdfast::sim {

// Applies the body of POST /validator. kInvalidArgument names an invalid field, or says why the step is not possible.
[[nodiscard]] Result<Json::Value> post_life_cycle(LifeCycle& life, const Json::Value& command, Slot now);

}  // namespace holdfast::sim
