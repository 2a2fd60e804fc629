// Invariant S6: a pair survives an invalid branch that one of its nodes rejects, and reports no split without a loss of stake.
#include "tests/world/judge/facts.hpp"
#include "tests/world/judge/losses.hpp"

namespace holdfast::world {

namespace {

// The manual promises protection up to this share, if both instances see the split begin.
constexpr std::uint64_t kGuardedPercent = 80;
constexpr std::uint64_t kUndisturbedSlots = 8;

bool is_guarded(const Scenario& scenario, const Fault& split) {
    const auto follows = [&](std::size_t instance) {
        const auto accepting =
            std::ranges::count_if(scenario.nodes_of(instance), [&](std::size_t node) { return split.hits(node); });
        return std::cmp_greater_equal(accepting, scenario.threshold(instance));
    };
    const auto disturbs = [&](const Fault& other) {
        return &other != &split && other.overlaps(split.start, split.start + start_of(kUndisturbedSlots));
    };
    // The 32 seats of the minimal preset are too small a sample of the stake.
    return scenario.mainnet != 0 && scenario.instances() == kInstances && scenario.shared == 0 && split.divides_stake() &&
           split.amount <= kGuardedPercent && !(follows(0) && follows(1)) && std::ranges::none_of(scenario.faults, disturbs);
}

// Late blocks get no votes in their slot.
bool may_lose_stake(const Scenario& scenario, Time until) {
    return std::ranges::any_of(scenario.faults, [until](const Fault& fault) {
        return fault.start <= until && (fault.kind == FaultKind::kSplit || (fault.divides_stake() && fault.amount != 0) ||
                                        fault.kind == FaultKind::kNoFinality || fault.kind == FaultKind::kLateBlocks);
    });
}

}  // namespace

bool reports_hold(const Recording::Notification& notification) {
    return notification.alarming && notification.code == "chain_split";
}

std::string judge_splits(const Facts& facts, std::map<std::string, std::uint64_t>& counts) {
    const Scenario& scenario = facts.scenario;
    if (scenario.find_split(Time{}, Time::max()) != nullptr) {
        ++counts["runs with a split"];
        counts["runs with a split that locks the installation out"] += installation_losses(facts.timeline).locked_out ? 1U : 0U;
        counts["runs with a split that locks a plain client out"] += plain_client_losses(facts.timeline).locked_out ? 1U : 0U;
    }
    for (const Fault& fault : scenario.faults) {
        const Recording::Attestation* made = is_guarded(scenario, fault) ? find_lockout(facts.timeline, fault) : nullptr;
        if (made != nullptr) return "safe: locked out of the valid branch: " + describe(scenario, *made);
    }
    for (const Recording::Notification& one : facts.recording.notifications) {
        if (reports_hold(one) && !may_lose_stake(scenario, one.time))
            return "honest: a hold without a loss of stake: " + one.text;
    }
    return {};
}

}  // namespace holdfast::world
