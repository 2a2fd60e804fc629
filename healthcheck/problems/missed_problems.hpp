// What this instance missed in this epoch and the previous one, as problems. They are neither notified nor sent to the other
// instance. Pure.
#pragma once

#include <vector>

#include "healthcheck/document.hpp"

namespace holdfast::healthcheck {

void add_missed_duty_problems(const StatusDocument& status, std::vector<Problem>& problems);

}  // namespace holdfast::healthcheck
