// The property `recovers`: once its causes have ended, no problem is reported for longer than the outcome window.
#include "tests/world/judge/facts.hpp"
#include "tests/world/judge/judge.hpp"

namespace holdfast::world {

namespace {

// Until the last attestations of a window are in a block, and that block has been read.
constexpr std::uint64_t kInclusionSlots = 2;

// Only a command ends what these leave behind: a halt, a pause, a difference between the machines, or a new cluster's
// lockout on a chain that never justifies again.
bool waits_for_operator(const Facts& facts) {
    const std::uint64_t last = facts.scenario.end_slot();
    for (std::uint64_t index = 0; index < facts.scenario.keys; ++index) {
        const KeyHistory::State& key = facts.keys.at(index, last);
        if (key.may_be_halted || key.incident) return true;
    }
    if (facts.scenario.finality == 0 && facts.timeline.any_act({Act::Kind::kProtectorNew}, Time{}, Time::max())) return true;
    return facts.timeline.may_be_paused(last) ||
           facts.timeline.any_act({Act::Kind::kMembers, Act::Kind::kRemoveKeys}, Time{}, Time::max());
}

// The slot from which all duties are done. They have an epoch to resume, and judge_availability() decides on later misses.
std::uint64_t resumed(const Facts& facts) {
    std::uint64_t slot = 0;
    for (const Fault& fault : facts.scenario.faults) slot = std::max(slot, slot_at(fault.end()) + facts.scenario.epoch_slots());
    for (const Act& act : facts.recording.acts) {
        const bool by_itself = act.kind == Act::Kind::kStart && act.value == 1;
        const std::uint64_t takes =
            act.kind == Act::Kind::kProtectorRejoin ? kRejoinBlockFloorSlots : facts.scenario.epoch_slots();
        if (!by_itself) slot = std::max(slot, slot_at(act.end) + takes);
    }
    for (const Recording::Duty& duty : facts.recording.duties) {
        const KeyHistory::State& key = facts.keys.at(duty.key, duty.slot);
        if (!duty.done && !(key.removed[0] && key.removed[1])) slot = std::max(slot, duty.slot + kInclusionSlots);
    }
    return slot;
}

}  // namespace

std::string judge_recovery(const Facts& facts, std::map<std::string, std::uint64_t>& counts) {
    const std::uint64_t from = resumed(facts) + facts.scenario.outcome_window();
    if (waits_for_operator(facts)) {
        ++counts["recoveries not judged: a command may be needed"];
        return {};
    }
    ++counts[from <= facts.scenario.end_slot() ? "recoveries judged" : kEndsBeforeRecovery];
    for (const Recording::Health& health : facts.recording.health) {
        if (slot_at(health.time) < from || health.problems.empty()) continue;
        return "recovers: unhealthy after the faults: the " + instance_name(health.instance) + " at " + time_text(health.time) +
               ": " + health.problems;
    }
    return {};
}

}  // namespace holdfast::world
