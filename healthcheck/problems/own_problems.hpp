// The problems that an instance finds by itself. The polls carry them to the other instance. Pure.
#pragma once

#include <span>
#include <vector>

#include "healthcheck/document.hpp"

namespace holdfast::healthcheck {

// Tells the causes of failing checks apart where that takes more than the check knows, and sets their `summary` and `remedy`.
void classify_checks(HealthDocument& health, std::span<const beacon::NodeState> nodes, WallTime now, Duration epoch);
// Whether another failing check of the same instance names the cause of this one.
[[nodiscard]] bool repeats_cause(const CheckState& check, std::span<const CheckState> checks);
// Without the check `standby`, which concerns the other instance. The problems have no machine.
[[nodiscard]] std::vector<Problem> find_check_problems(std::span<const CheckState> checks, bool on_duty, WallTime now);
// Each has its protector's machine.
[[nodiscard]] std::vector<Problem> find_protector_problems(std::span<const protection::MemberStatus> protectors,
                                                           std::size_t quorum, WallTime now, const MachineNames& machines = {});
// All of them, in no particular order.
[[nodiscard]] std::vector<Problem> find_own_problems(const StatusDocument& status);

}  // namespace holdfast::healthcheck
