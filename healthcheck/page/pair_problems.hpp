// The problems of the other instance, and those between the two. Pure.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "healthcheck/document.hpp"

namespace holdfast::healthcheck {

// What the other instance needs to show this one's state.
[[nodiscard]] HealthSummary summarize(const HealthDocument& health);
// Empty without a current poll, and at a primary whose secondary is of 0.3.0 or earlier.
[[nodiscard]] std::optional<HealthSummary> other_summary_of(const StatusDocument& status);
// Whether a poll or a heartbeat says that the other instance is on duty.
[[nodiscard]] bool other_is_on_duty(const StatusDocument& status);
// Its name, or its role if that is unknown.
[[nodiscard]] std::string other_name_of(const StatusDocument& status);
// The machine of this instance. Empty if no other instance is known, because there is then nothing to tell apart.
[[nodiscard]] std::string own_machine_of(const StatusDocument& status);
// A pause with a time limit announces maintenance: the other instance or a spare protector may be down meanwhile.
[[nodiscard]] bool in_maintenance(const StatusDocument& status);

// In no particular order.
[[nodiscard]] std::vector<page::Problem> find_pair_problems(const StatusDocument& status);

}  // namespace holdfast::healthcheck
