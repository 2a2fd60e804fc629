#include "healthcheck/check.hpp"

#include <algorithm>
#include <utility>

#include "healthcheck/failover_rule.hpp"
#include "healthcheck/problems/problem.hpp"
#include "shared/health/problems.hpp"

namespace holdfast::healthcheck {

namespace {

// How many samples in a row change the verdict.
std::uint32_t needed(bool verdict, std::uint32_t rise, std::uint32_t fall) {
    const std::uint32_t count = verdict ? fall : rise;
    return in_force(verdict ? FailoverRule::kFallNeedsSeveral : FailoverRule::kRiseNeedsSeveral) ? count : 1;
}

void take_detail(CheckState& state, const validator::HealthCheck& check) {
    state.detail = check.detail;
    state.planned_until = check.planned_until;
    state.problem = check.problem;
    state.cause = check.cause ? health::row_of(*check.cause).name : "";
}

}  // namespace

health::ProblemCode CheckState::code() const {
    const health::CheckRow* row = health::find_row(name);
    return problem.value_or(row != nullptr ? health::default_problem(row->id) : health::ProblemCode::kUnknown);
}

bool CheckState::fails_health() const {
    // A halted key that was moved elsewhere must not take the instance out of a load balancer.
    const health::CheckRow* row = ok || partial ? nullptr : health::find_row(name);
    return row != nullptr && row->fails_health;
}

bool CheckState::reports_stop() const {
    const health::CheckRow* row = ok || planned_until ? nullptr : health::find_row(name);
    return row != nullptr && row->stop && (impact == row->impact || impact == Impact::kSafetyStop);
}

const CheckState* find_failing(std::span<const CheckState> checks, Check id) {
    const auto found = std::ranges::find_if(checks, [id](const CheckState& check) { return !check.ok && check.is(id); });
    return found == checks.end() ? nullptr : &*found;
}

void Checks::sample(const std::vector<validator::HealthCheck>& raw, WallTime now) {
    std::vector<CheckState> states;
    std::vector<std::uint32_t> against;
    states.reserve(raw.size());
    against.reserve(raw.size());
    for (const validator::HealthCheck& check : raw) {
        const health::CheckRow& row = health::row_of(check.id);
        const auto before = std::ranges::find(states_, row.name, &CheckState::name);
        const bool is_new = before == states_.end();
        CheckState state = is_new ? CheckState{std::string{row.name}, check.ok, now, {}} : std::move(*before);
        std::uint32_t count = check.ok == state.ok ? 0 : against_[static_cast<std::size_t>(before - states_.begin())] + 1;
        if (count > 0 && count >= needed(state.ok, rise_, fall_)) {
            state.ok = check.ok;
            state.since = now;
            count = 0;
        }
        // While the verdict is still bad, the detail keeps saying why.
        if (state.ok || !check.ok) take_detail(state, check);
        state.last_sample_good = check.ok;
        // A good sample doesn't say whether the trouble that may still count was one to move for.
        if (is_new || !check.ok) {
            state.impact = check.impact();
            state.partial = check.extent == validator::Extent::kPartial;
        }
        state.moves_duty = moves_duty(state.impact);
        state.remedy = state.reports_stop() ? action_of(Problem{state.code()}) : "";
        states.push_back(std::move(state));
        against.push_back(count);
    }
    states_ = std::move(states);
    against_ = std::move(against);
}

bool Checks::ok() const {
    const auto fit = [](const CheckState& state) { return state.ok || !state.moves_duty; };
    return !states_.empty() && std::ranges::all_of(states_, fit);
}

const CheckState* Checks::first_bad(Impact impact) const {
    const auto found =
        std::ranges::find_if(states_, [impact](const auto& state) { return !state.ok && state.impact == impact; });
    return found == states_.end() ? nullptr : &*found;
}

bool Checks::healthy() const { return ok() && std::ranges::none_of(states_, &CheckState::fails_health); }

bool Checks::last_samples_good() const {
    return std::ranges::all_of(states_, [](const CheckState& state) { return state.last_sample_good || !state.moves_duty; });
}

std::string Checks::why_not() const {
    if (states_.empty()) return "no health check has run yet";
    std::string text;
    for (const CheckState& state : states_) {
        if (!state.ok && state.impact == Impact::kUnable) text += (text.empty() ? "" : "; ") + state.name + ": " + state.detail;
    }
    return text;
}

}  // namespace holdfast::healthcheck
