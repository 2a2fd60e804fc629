#include "healthcheck/problems/timers.hpp"

#include <algorithm>
#include <cstddef>
#include <utility>

#include "healthcheck/other_instance.hpp"
#include "shared/health/problems.hpp"

namespace holdfast::healthcheck {

namespace {

constexpr Duration kEpisodeRemembered = std::chrono::hours{1};
constexpr std::ptrdiff_t kLastingEpisodesRecur = 3;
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

void ProblemTimer::Fault::extend(const Problem& current, Duration step, SteadyTime now) {
    const bool continues =
        !episodes.empty() && problem.severity == current.severity && now - episodes.back().last_seen <= kSeveritySettles;
    if (episodes.empty() || now - episodes.back().last_seen > kAbsenceConfirms) episodes.emplace_back();
    Episode& episode = episodes.back();
    // Two entries of one list can be the same fault.
    if (std::exchange(episode.last_seen, now) == now) step = {};
    problem = current;
    unchanged = continues ? unchanged + step : Duration{};
    const Duration delay = row_of(problem.code).delay;
    episode.length += step;
    episode.has_settled = episode.has_settled || unchanged >= kSeveritySettles;
    if (!problem.expected && delay > Duration{}) episode.unexcused += to_ms(step) / to_ms(delay);
    // Its code may change to one with a longer delay.
    episode.lasted = episode.lasted || problem.lasted || episode.length >= delay;
    // A reboot also explains the moments before the shutdown was known.
    episode.is_reboot = episode.is_reboot || (problem.expected && problem.rebooting);
}

void ProblemTimer::Fault::judge() {
    double sum = 0;
    for (const Episode& episode : episodes) {
        if (!episode.lasted && !episode.is_reboot) sum += episode.unexcused;
    }
    const bool adds_up = sum >= 1;
    // A fault may never stay long enough for its severity to settle.
    const Episode& latest = episodes.back();
    const bool flickers = sum >= 2 || (!latest.has_settled && latest.unexcused >= 2);
    const bool is_settled =
        problem.lasted || flickers || unchanged >= std::min<Duration>(row_of(problem.code).delay, kSeveritySettles);
    due = (latest.lasted || adds_up) && is_settled;
    const auto is_lasting = [](const Episode& episode) { return episode.lasted && !episode.is_reboot; };
    recurring = (adds_up && episodes.size() > 1) || std::ranges::count_if(episodes, is_lasting) >= kLastingEpisodesRecur;
}

void ProblemTimer::update(const std::vector<Problem>& problems, SteadyTime now) {
    const Duration step = std::min<Duration>(now - std::exchange(updated_, now).value_or(now), kTimerStepMax);
    for (Fault& fault : faults_) {
        std::erase_if(fault.episodes, [now](const Episode& episode) { return now - episode.last_seen > kEpisodeRemembered; });
        if (!fault.episodes.empty() && now - fault.episodes.back().last_seen > kAbsenceConfirms) fault.due = false;
    }
    std::erase_if(faults_, [](const Fault& fault) { return fault.episodes.empty(); });
    for (const Problem& problem : problems) {
        if (!is_root_cause(problem) || has_worse_form(problem, problems)) continue;
        auto fault = std::ranges::find_if(faults_, [&](const Fault& one) { return is_same_fault(one.problem, problem); });
        if (fault == faults_.end()) fault = faults_.insert(fault, Fault{problem});
        fault->extend(problem, step, now);
        fault->judge();
    }
}

void ProblemTimer::mark(std::vector<Problem>& problems) const {
    for (Problem& problem : problems) {
        const bool is_timed = is_root_cause(problem) && !problem.expected && !has_worse_form(problem, problems);
        problem.due = problem.recurring = false;
        for (const Fault& fault : faults_) {
            if (!is_same_fault(fault.problem, problem)) continue;
            problem.due = problem.due || (is_timed && fault.due && fault.problem.severity == problem.severity);
            problem.recurring = problem.recurring || fault.recurring;
        }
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
