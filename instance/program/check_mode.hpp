// --check: tests an instance whose keys are loaded and whose beacon nodes are created, and prints the results.
#pragma once

#include "instance/program/duty_runtime.hpp"

namespace holdfast::instance {

// Fails if the instance could not perform its duties now.
Task<Result<void>> check_instance(Context& context, KeyRuntime& keys, DutyRuntime& duties, Extension& extension);

}  // namespace holdfast::instance
