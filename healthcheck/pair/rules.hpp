// The failover rules of both roles: every reason to take, keep or give up duty, in order. Pure.
#pragma once

#include <cstdint>
#include <span>
#include <string_view>

#include "healthcheck/pair/reason.hpp"
#include "healthcheck/pair/view.hpp"

namespace holdfast::healthcheck {

enum class Step : std::uint8_t {
    kStay,
    kTake,      // applies only on standby, or after a drain
    kHandOver,  // applies only on duty
    kMove,      // kTake on standby, kHandOver on duty
    kResume,
    kStandDown,
};

struct RuleRow {
    Reason reason;
    std::string_view name;
    Step step;
};
// One row for each reason, in their order. The table in healthcheck/pair/README.md has the same rows.
[[nodiscard]] std::span<const RuleRow> rule_rows();
[[nodiscard]] Step step_of(Reason reason);

// The first reason that applies.
[[nodiscard]] Reason decide(const PairView& view);
// What decide() would return if the instance on duty kept running, but its beacon nodes got stuck. A standby that replaces
// such an instance also replaces a failed one. The status says `Failover: ready` only if the reason's step is kMove.
[[nodiscard]] Reason decide_if_stuck(const PairView& view);

// Whether the standby would do worse than the instance on duty, so that only a loss of duties justifies a move.
[[nodiscard]] bool is_worse(const Standing& standby);

}  // namespace holdfast::healthcheck
