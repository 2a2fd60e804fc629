// Turns the state of an instance's disk, or of a protector's, into a check and problems. Pure.
#pragma once

#include <string>

#include "healthcheck/problems/problem.hpp"
#include "shared/base/disk_state.hpp"
#include "shared/validator/health.hpp"

namespace holdfast::healthcheck {

// `fault` is not kNone.
[[nodiscard]] health::ProblemCode disk_problem_code(DiskFault fault);
// The check `data_dir`. An instance signs without its disk, because its slashing protection is at the protectors.
[[nodiscard]] validator::HealthCheck disk_check(const DiskState& disk);

// `fault` is not kNone. `machine` is the protector's, and empty if it has no name. `is_sole`: there is no other protector.
[[nodiscard]] Problem protector_disk_problem(const std::string& protector, DiskFault fault, const std::string& machine,
                                             bool is_sole);

}  // namespace holdfast::healthcheck
