#include "healthcheck/check.hpp"

#include <algorithm>
#include <utility>

#include "healthcheck/failover_rule.hpp"
#include "healthcheck/stops.hpp"

namespace holdfast::healthcheck {

namespace {

// How many samples in a row change the verdict.
std::uint32_t needed(bool verdict, std::uint32_t rise, std::uint32_t fall) {
    const std::uint32_t count = verdict ? fall : rise;
    return in_force(verdict ? FailoverRule::kFallNeedsSeveral : FailoverRule::kRiseNeedsSeveral) ? count : 1;
}

}  // namespace

void Checks::sample(const std::vector<validator::HealthCheck>& raw, WallTime now) {
    std::vector<CheckState> states;
    std::vector<std::uint32_t> against;
    states.reserve(raw.size());
    against.reserve(raw.size());
    for (const validator::HealthCheck& check : raw) {
        const auto before = std::ranges::find(states_, check.name, &CheckState::name);
        if (before == states_.end()) {
            const Impact impact = impact_of(check);
            states.push_back({check.name,
                              check.ok,
                              now,
                              check.detail,
                              moves_duty(impact),
                              check.ok,
                              impact,
                              !check.moves_duty,
                              {},
                              check.planned_until});
            against.push_back(0);
            continue;
        }
        CheckState state = std::move(*before);
        // While the verdict is still bad, the detail keeps saying why.
        if (state.ok || !check.ok) {
            state.detail = check.detail;
            state.planned_until = check.planned_until;
        }
        state.last_sample_good = check.ok;
        // A good sample doesn't say whether the trouble that may still count was one to move for.
        if (!check.ok) state.impact = impact_of(check);
        if (!check.ok) state.partial = !check.moves_duty;
        state.moves_duty = moves_duty(state.impact);
        std::uint32_t count = check.ok == state.ok ? 0 : against_[static_cast<std::size_t>(before - states_.begin())] + 1;
        if (count > 0 && count >= needed(state.ok, rise_, fall_)) {
            state.ok = check.ok;
            state.detail = check.detail;
            state.planned_until = check.planned_until;
            state.since = now;
            count = 0;
        }
        states.push_back(std::move(state));
        against.push_back(count);
    }
    for (CheckState& state : states) {
        const Stop* stop = stop_of(state);
        state.remedy = stop == nullptr ? std::string_view{} : stop->exit;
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

bool Checks::healthy(std::string_view except) const {
    const auto fails = [except](const CheckState& state) {
        return !state.ok && state.name != except && fails_health(state.name, state.partial);
    };
    return ok() && std::ranges::none_of(states_, fails);
}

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
