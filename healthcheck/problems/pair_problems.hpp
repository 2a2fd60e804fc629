// The problems of the other instance, and those that show only when the two are compared. Pure.
#pragma once

#include <vector>

#include "healthcheck/document.hpp"

namespace holdfast::healthcheck {

// Adds them to this instance's own, in no particular order.
void add_pair_problems(const StatusDocument& status, std::vector<Problem>& problems);

}  // namespace holdfast::healthcheck
