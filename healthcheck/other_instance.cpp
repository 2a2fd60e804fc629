#include "healthcheck/other_instance.hpp"

#include <algorithm>
#include <iterator>

#include "healthcheck/problems/own_problems.hpp"
#include "healthcheck/sight.hpp"

namespace holdfast::healthcheck {

HealthSummary summarize(const HealthDocument& health) {
    HealthSummary summary{health.on_duty, health.signing, health.signing_text, health.duties_text};
    summary.signing_state = health.signing_state;
    std::ranges::copy_if(health.checks, std::back_inserter(summary.checks), [&health](const CheckState& check) {
        return check.ok ? check.planned_until.has_value() : !repeats_cause(check, health.checks);
    });
    return summary;
}

const HealthDocument* polled_primary(const StatusDocument& status) {
    if (!status.peer || !status.peer->health || status.peer->last_poll.outcome != Poll::Outcome::kAnswered) return nullptr;
    return &*status.peer->health;
}

std::optional<HealthSummary> other_summary_of(const StatusDocument& status) {
    const HealthDocument* primary = polled_primary(status);
    return primary != nullptr ? summarize(*primary) : status.other_health;
}

bool performs_duties_here(const StatusDocument& status) {
    if (!status.health.on_duty) return false;
    if (find_failing(status.health.checks, Check::kProtectors) == nullptr) return true;
    const std::optional<HealthSummary> other = other_summary_of(status);
    return !other || !other->on_duty || find_failing(other->checks, Check::kProtectors) != nullptr;
}

bool other_is_on_duty(const StatusDocument& status) {
    if (performs_duties_here(status)) return false;
    if (const HealthDocument* primary = polled_primary(status)) return primary->on_duty;
    if (status.other_health) return status.other_health->on_duty;
    return status.other_performs || (status.other && status.other->on_duty);
}

std::string other_role_of(const StatusDocument& status) { return status.health.role == "secondary" ? "primary" : "secondary"; }

std::string other_name_of(const StatusDocument& status) {
    return status.other && !status.other->instance.empty() ? status.other->instance : other_role_of(status);
}

std::string own_machine_of(const StatusDocument& status) {
    if (status.health.instance == kTemporaryStandby) return machine_of_role("primary");
    const bool is_pair = status.other || status.other_health || status.other_problems || status.health.role == "secondary" ||
                         status.machines.machine_of("p2") == machine_of_role("secondary") ||
                         find_failing(status.health.checks, Check::kStandby) != nullptr;
    return is_pair ? machine_of_role(status.health.role) : "";
}

std::string other_machine_of(const StatusDocument& status) {
    return machine_of_role(other_name_of(status) == kTemporaryStandby ? "primary" : other_role_of(status));
}

bool in_maintenance(const StatusDocument& status) { return status.health.paused && status.health.paused_until.has_value(); }

std::string other_hold_of(const StatusDocument& status) {
    // Without a quorum, only the polls show the hold.
    const std::optional<HealthSummary> other = other_summary_of(status);
    const CheckState* check = other ? find_failing(other->checks, Check::kChainSplit) : nullptr;
    return status.other_hold.empty() && check != nullptr ? check->detail : status.other_hold;
}

bool is_included_on_duty(const StatusDocument& status) {
    if (status.health.on_duty) return status.health.performance && status.health.performance->some_included;
    return other_is_on_duty(status) && (status.comparison.peer.some_included || status.comparison.peer.included);
}

bool is_cut_off(const StatusDocument& status) {
    return std::ranges::any_of(status.problems, [](const Problem& problem) {
        return problem.code == health::ProblemCode::kNoQuorum && problem.effect == health::Effect::kUnknown;
    });
}

bool has_hold(const StatusDocument& status) {
    return find_failing(status.health.checks, Check::kChainSplit) != nullptr || !other_hold_of(status).empty();
}

}  // namespace holdfast::healthcheck
