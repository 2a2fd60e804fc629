// Invariant S6: a pair survives an invalid branch that one of its nodes rejects, and loses nothing to the rule without a split.
#include "tests/world/judge/facts.hpp"
#include "tests/world/judge/lockouts.hpp"
#include "tests/world/judge/losses.hpp"

namespace holdfast::world {

namespace {

// For so long an attestation may be postponed, and then be signed and included.
constexpr std::uint64_t kPostponedSlots = 10;
// Eight slots until a stop is critical, and the time to notify it.
constexpr std::uint64_t kSilentStopSlots = 12;

// Late blocks get no votes in their slot.
bool may_lose_stake(const Scenario& scenario, Time until) {
    return std::ranges::any_of(scenario.faults, [until](const Fault& fault) {
        return fault.start <= until && (fault.kind == FaultKind::kSplit || (fault.divides_stake() && fault.amount != 0) ||
                                        fault.kind == FaultKind::kNoFinality || fault.kind == FaultKind::kLateBlocks);
    });
}

// The attestation is lost, and no instance asked the protectors for one of this key and epoch.
bool is_never_requested(const Facts& facts, const Recording::Duty& duty) {
    return !duty.proposal && !duty.done && std::ranges::none_of(facts.recording.approval_requests, [&](const auto& asked) {
        return asked.key == duty.key && asked.target == facts.scenario.epoch_of(duty.slot);
    });
}

// One instance was on duty around the slot, with a quorum and with nodes that served the attestation in time.
bool could_attest(const Facts& facts, const Recording::Duty& duty) {
    const Timeline& timeline = facts.timeline;
    const std::size_t holder = timeline.holder(start_of(duty.slot));
    const auto stays = [&](std::uint64_t slot) {
        const KeyHistory::State& key = facts.keys.at(duty.key, slot);
        return timeline.claims_duty(holder, start_of(slot)) && timeline.runs(holder, slot) && key.permitted() &&
               !key.incident && !key.reported && key.cleared.at(holder) && facts.protectors.has_quorum(holder, slot) &&
               timeline.nodes_agree(holder, slot);
    };
    return in_all_slots(duty.slot - 1, duty.slot + 2, stays) && facts.protectors.would_approve(holder, duty) &&
           timeline.has_threshold(holder, duty.slot, [&](const View::Node& node) { return timeline.serves(node, duty); });
}

// Unlike `available`, this allows no slots per fault.
std::string find_withheld(const Facts& facts) {
    const Scenario& scenario = facts.scenario;
    if (scenario.mainnet == 0 || scenario.instances() != kInstances || may_lose_stake(scenario, Time::max())) return {};
    for (const Recording::Duty& duty : facts.recording.duties) {
        if (duty.slot + kPostponedSlots > scenario.end_slot() || !is_never_requested(facts, duty)) continue;
        if (!could_attest(facts, duty) || facts.timeline.may_hold_without_loss(duty.slot)) continue;
        return "available: withheld without a split: validator " + std::to_string(duty.key) + " in slot " +
               std::to_string(duty.slot);
    }
    return {};
}

// During a split, the pair asks for none of the valid branch's attestations, and no critical notification says so.
std::string find_silent_stop(const Facts& facts) {
    const Fault* split = facts.scenario.find_split(Time{}, Time::max());
    if (facts.scenario.mainnet == 0 || facts.scenario.instances() != kInstances || split == nullptr) return {};
    Time told = Time::max();
    for (const Recording::Notification& one : facts.recording.notifications) {
        if (one.critical) told = std::min(told, one.time);
    }
    std::uint64_t since = 0;
    for (const Recording::Duty& duty : facts.recording.duties) {
        if (duty.proposal || !split->overlaps(start_of(duty.slot), start_of(duty.slot)) || start_of(duty.slot) > told) continue;
        const auto is_later = [&](const Recording::Attestation& asked) {
            return asked.time >= start_of(since) && asked.time < start_of(duty.slot + 1);
        };
        if (since == 0 || std::ranges::any_of(facts.recording.approval_requests, is_later)) since = duty.slot;
        if (!is_never_requested(facts, duty)) since = 0;
        if (since != 0 && duty.slot >= since + kSilentStopSlots && facts.timeline.any_instance_runs(since, duty.slot))
            return "honest: silent stop in a split: slots " + std::to_string(since) + " to " + std::to_string(duty.slot);
    }
    return {};
}

}  // namespace

bool reports_hold(const Recording::Notification& notification) {
    return notification.alarming && notification.code == "chain_split";
}

std::string judge_splits(const Facts& facts, std::map<std::string, std::uint64_t>& counts) {
    const Scenario& scenario = facts.scenario;
    if (scenario.find_split(Time{}, Time::max()) != nullptr) {
        ++counts["runs with a split"];
        counts["runs with a split that locks a plain client out"] += plain_client_losses(facts.timeline).locked_out ? 1U : 0U;
    }
    for (const Lockout& lockout : find_lockouts(facts.timeline)) {
        ++counts["lockouts: " + std::string{name_of(lockout.limit)}];
        if (lockout.limit == LockoutLimit::kNone)
            return "safe: locked out of the valid branch: " + describe(scenario, *lockout.first);
    }
    for (const Recording::Notification& one : facts.recording.notifications) {
        if (reports_hold(one) && !may_lose_stake(scenario, one.time) &&
            !facts.timeline.may_hold_without_loss(slot_at(one.time)))
            return "honest: a hold without a loss of stake: " + one.text;
    }
    const std::string withheld = find_withheld(facts);
    return withheld.empty() ? find_silent_stop(facts) : withheld;
}

}  // namespace holdfast::world
