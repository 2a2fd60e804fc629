#include "healthcheck/pair/failback_timer.hpp"

#include <algorithm>
#include <utility>

#include "healthcheck/failover_rule.hpp"
#include "healthcheck/pair/rules.hpp"

namespace holdfast::healthcheck {

void FailbackTimer::observe(const Poll& poll, const Comparison& comparison, SteadyTime now) {
    const bool repaired = poll.able && std::exchange(recoveries_, poll.recoveries) != poll.recoveries;
    const Standing& ours = comparison.ours;
    if (repaired || ours.execution_fault || ours.signer_refuses || !ours.loses.empty()) end_wait_for_repair();
    // A refusing signer is left to the tries, which know whether it refused the other instance too.
    const bool wants = poll.wants_duty && !is_worse(comparison.peer) && !ours.signer_refuses;
    ready_since_ = wants ? std::optional{ready_since_.value_or(now)} : std::nullopt;
    performing_since_ = poll.performs() ? std::optional{performing_since_.value_or(now)} : std::nullopt;
    if (performing_since_ && now - *performing_since_ >= times_.failback_after_max) {
        relapsed_ = false;
        delay_ = times_.failback_after;
    }
}

void FailbackTimer::on_takeover(Reason reason, bool planned, SteadyTime now) {
    restart();
    const bool is_try = reason == Reason::kLosesDuties || reason == Reason::kLate || reason == Reason::kBlockRefused;
    const bool waits = is_try && in_force(FailoverRule::kFailbackWaitsForRepair);
    repair_wait_until_ = waits ? now + times_.failback_after_try : SteadyTime{};
    if (planned) return;
    if (relapsed_ && in_force(FailoverRule::kFailbackWaitsLonger)) delay_ = std::min(2 * delay_, times_.failback_after_max);
    relapsed_ = true;
}

std::optional<SteadyTime> FailbackTimer::due_at() const {
    if (!ready_since_) return std::nullopt;
    return std::max(*ready_since_ + (in_force(FailoverRule::kFailbackWaits) ? delay_ : Duration{}), repair_wait_until_);
}

}  // namespace holdfast::healthcheck
