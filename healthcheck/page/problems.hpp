// The problems of an instance and its dependencies, with a remedy for each. The status page, `holdfast status`,
// `holdfast check` and the notifications all show this list. Pure.
#pragma once

#include <vector>

#include "healthcheck/document.hpp"
#include "shared/page/components.hpp"

namespace holdfast::healthcheck {

// The failing health checks, without those that only repeat the cause that another one names. They have no `since`.
[[nodiscard]] std::vector<page::Problem> find_check_problems(const HealthDocument& health);
// Describes the other instance's hold in a chain split, if that is critical; otherwise empty.
[[nodiscard]] std::string other_hold_of(const StatusDocument& status);
// Whether either instance has a critical hold.
[[nodiscard]] bool has_hold(const StatusDocument& status);
// Holds come first, then urgent problems, and planned ones last; otherwise they are in the order in which an operator should
// check them.
[[nodiscard]] std::vector<page::Problem> find_problems(const StatusDocument& status);

}  // namespace holdfast::healthcheck
