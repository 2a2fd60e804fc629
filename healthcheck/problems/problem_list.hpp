// The installation's list of problems. `holdfast status`, its page, `holdfast check`, the notifications and the metric
// holdfast_problem only render it. Pure.
#pragma once

#include <string_view>
#include <vector>

#include "healthcheck/document.hpp"

namespace holdfast::healthcheck {

// The problems of both instances. Holds come first, then critical causes, other causes, consequences, planned problems and
// advice. While the instances reach each other, the causes and their order are the same at both.
[[nodiscard]] std::vector<Problem> find_problems(const StatusDocument& status);
// The Prometheus alert of an entry of that list. Empty if it has none.
[[nodiscard]] std::string_view alert_of(const Problem& problem, const StatusDocument& status);

}  // namespace holdfast::healthcheck
