// The problems of the installation, with a remedy for each. The status page, `holdfast status`,
// `holdfast check` and the notifications all show this list. Pure.
#pragma once

#include <span>
#include <string>
#include <vector>

#include "healthcheck/document.hpp"
#include "shared/page/components.hpp"

namespace holdfast::healthcheck {

// Whether another failing check of the same instance names the cause of this one.
[[nodiscard]] bool repeats_cause(const CheckState& check, std::span<const CheckState> checks);
// The failing health checks, without those that only repeat the cause that another one names. They have no `since`.
[[nodiscard]] std::vector<page::Problem> find_check_problems(const HealthDocument& health);
[[nodiscard]] std::vector<page::Problem> find_check_problems(std::span<const CheckState> checks);
// Describes the other instance's hold in a chain split, if that is critical; otherwise empty.
[[nodiscard]] std::string other_hold_of(const StatusDocument& status);
// Whether either instance has a critical hold.
[[nodiscard]] bool has_hold(const StatusDocument& status);
// Of both instances. Holds come first, then urgent causes, other causes, consequences, and planned problems.
[[nodiscard]] std::vector<page::Problem> find_problems(const StatusDocument& status);

}  // namespace holdfast::healthcheck
