// What a status says about the other instance of the pair, and about which of the two performs the duties. Pure.
#pragma once

#include <optional>
#include <string>

#include "healthcheck/document.hpp"

namespace holdfast::healthcheck {

// What the other instance needs to show this one's state.
[[nodiscard]] HealthSummary summarize(const HealthDocument& health);
// The primary's /healthz, if this instance's last poll got it. Null otherwise.
[[nodiscard]] const HealthDocument* polled_primary(const StatusDocument& status);
// Empty without a current poll.
[[nodiscard]] std::optional<HealthSummary> other_summary_of(const StatusDocument& status);
// It is on duty, and has not been replaced. An instance that reaches no quorum does not learn of that itself.
[[nodiscard]] bool performs_duties_here(const StatusDocument& status);
// Whether a poll or a heartbeat says that the other instance is on duty in place of this one.
[[nodiscard]] bool other_is_on_duty(const StatusDocument& status);
[[nodiscard]] std::string other_role_of(const StatusDocument& status);
// Its name, or its role if that is unknown.
[[nodiscard]] std::string other_name_of(const StatusDocument& status);
// The machine of this instance. Empty if no other instance is known, because there is then nothing to tell apart.
[[nodiscard]] std::string own_machine_of(const StatusDocument& status);
[[nodiscard]] std::string other_machine_of(const StatusDocument& status);
// A pause with a time limit announces maintenance: one machine may be down meanwhile.
[[nodiscard]] bool in_maintenance(const StatusDocument& status);
// Describes the other instance's hold in a chain split, if that is critical; otherwise empty.
[[nodiscard]] std::string other_hold_of(const StatusDocument& status);
// This instance reaches no quorum and no other instance, so it cannot know whether that one is on duty. Needs
// `status.problems`.
[[nodiscard]] bool is_cut_off(const StatusDocument& status);
// Whether either instance has a critical hold.
[[nodiscard]] bool has_hold(const StatusDocument& status);
// The instance on duty has had a message included since duty last moved.
[[nodiscard]] bool is_included_on_duty(const StatusDocument& status);

}  // namespace holdfast::healthcheck
