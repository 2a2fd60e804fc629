// The one rule for problems with a deadline, such as a fork or a certificate's expiry. Pure.
#pragma once

#include <chrono>
#include <string>

#include "healthcheck/problems/problem.hpp"

namespace holdfast::healthcheck {

// The first reminder of a deadline. A deadline that always exists, such as a certificate's, is a problem only from then on.
inline constexpr std::chrono::days kDeadlineNotice{30};

// Also true once the deadline has passed.
[[nodiscard]] bool is_last_day(WallTime deadline, WallTime now);
// Makes the problem's value `lead` followed by the time, as in "begins at 2027-01-26 14:40:23 UTC". The problem is notified
// again 30 days, 7 days and 1 day before the deadline, and is critical from that last day on.
void set_deadline(Problem& problem, const std::string& lead, WallTime deadline, WallTime now);

}  // namespace holdfast::healthcheck
