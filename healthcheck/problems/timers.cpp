#include "healthcheck/problems/timers.hpp"

#include <algorithm>
#include <utility>

#include "healthcheck/other_instance.hpp"
#include "shared/health/problems.hpp"

namespace holdfast::healthcheck {

namespace {

// After this long without it, a fault starts from zero.
constexpr Duration kFaultForgottenAfter = std::chrono::seconds{60};
// Within this time, duty has moved and a clean shutdown is known. Until then, the effect of a fault is not.
constexpr Duration kSeveritySettles = std::chrono::seconds{8};
// A longer step means that this process did not run, and saw nothing.
constexpr Duration kTimerStepMax = std::chrono::seconds{2};

bool is_root_cause(const Problem& problem) { return !problem.consequence && !problem.planned; }

// A fault that is listed twice is timed and reported in its worst form.
bool has_worse_form(const Problem& problem, const std::vector<Problem>& problems) {
    return std::ranges::any_of(problems, [&problem](const Problem& one) {
        return is_root_cause(one) && one.severity > problem.severity && is_same_fault(one, problem);
    });
}

}  // namespace

void ProblemTimer::update(const std::vector<Problem>& problems, SteadyTime now) {
    const Duration step = std::min<Duration>(now - std::exchange(updated_, now).value_or(now), kTimerStepMax);
    std::erase_if(faults_, [now](const Fault& fault) { return now - fault.last_seen > kFaultForgottenAfter; });
    for (const Problem& problem : problems) {
        if (!is_root_cause(problem) || has_worse_form(problem, problems)) continue;
        auto fault = std::ranges::find_if(faults_, [&](const Fault& one) { return is_same_fault(one.problem, problem); });
        if (fault == faults_.end()) fault = faults_.insert(fault, Fault{problem});
        if (fault->last_seen != now) fault->lasted += step;
        const bool continues = fault->problem.severity == problem.severity && now - fault->last_seen <= kSeveritySettles;
        fault->unchanged = continues ? fault->unchanged + step : Duration{};
        fault->problem = problem;
        fault->last_seen = now;
        const Duration delay = row_of(problem.code).delay;
        // Its code may change to one with a longer delay.
        const bool lasted = fault->due || problem.lasted || fault->lasted >= delay;
        fault->due = lasted && (problem.lasted || fault->unchanged >= std::min(delay, kSeveritySettles));
    }
}

void ProblemTimer::mark(std::vector<Problem>& problems) const {
    for (Problem& problem : problems) {
        problem.due =
            is_root_cause(problem) && !problem.expected && !has_worse_form(problem, problems) &&
            std::ranges::any_of(faults_, [&](const Fault& fault) {
                return fault.due && is_same_fault(fault.problem, problem) && fault.problem.severity == problem.severity;
            });
    }
}

void LossWatch::update(const StatusDocument& status) {
    const std::optional<validator::Outcome> outcome =
        status.health.performance ? status.health.performance->progress.outcome : std::nullopt;
    const bool has_cause = std::ranges::any_of(status.problems, [](const Problem& problem) {
        if (problem.code == health::ProblemCode::kRecurringLosses) return false;
        const bool is_stop = problem.expected || problem.planned || row_of(problem.code).component == health::Component::kSplit;
        return is_stop ? problem.failing : problem.due && problem.effect >= health::Effect::kSomeLost;
    });
    if (outcome && has_cause) explained_ = outcome->last_slot;
    recurring_ = status.health.on_duty && outcome && outcome->poor && outcome->last_slot > explained_;
    for (const Problem& problem : status.problems) {
        if (problem.code == health::ProblemCode::kFailedOnDuty && !problem.consequence) failed_on_duty_.insert(problem.machine);
    }
    if (is_included_on_duty(status)) failed_on_duty_.clear();
}

}  // namespace holdfast::healthcheck
