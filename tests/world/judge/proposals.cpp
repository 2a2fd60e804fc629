// A part of the property `available`: a beacon node that reports its fault a slot ahead, or refuses a block at once, costs a
// healthy pair no block and no payload. The three slots per fault do not apply.
#include <optional>

#include "tests/world/judge/facts.hpp"

namespace holdfast::world {

namespace {

// From when on the fault cannot excuse a proposal; nothing if it hides.
std::optional<Time> evident_from(const Fault& fault) {
    using enum FaultKind;
    if (fault.kind == kElOffline) return fault.start + (fault.amount == 0 ? Time{} : kSlotTime);
    constexpr std::array kRefusing{kNodeDown, kSyncing, kOptimistic, kElSyncing, kRefusesBlocks};
    return std::ranges::count(kRefusing, fault.kind) != 0 ? std::optional{fault.start} : std::nullopt;
}

// The only thing that happens to a pair, if it leaves the nodes of one instance alone.
const Fault* sole_node_fault(const Scenario& scenario) {
    const bool is_pair = scenario.instances() == kInstances && scenario.shared == 0 && scenario.irregular == 0;
    const auto causes = std::ranges::count(scenario.faults, false, &Fault::is_effect);
    // The handover of `on-duty` is over before the fault.
    if (!is_pair || causes != 1 || scenario.actions.size() != scenario.on_duty) return nullptr;
    const Fault& fault = scenario.faults.front();
    const auto is_hit = [&](std::size_t instance) {
        return std::ranges::any_of(scenario.nodes_of(instance), [&](std::size_t node) { return fault.hits(node); });
    };
    return is_hit(0) != is_hit(1) ? &fault : nullptr;
}

// The simulated chain accepts a block throughout its slot. A real one orphans it after the attestation deadline.
bool is_late(const Facts& facts, std::uint64_t slot) {
    const Time deadline = start_of(slot) + kSlotTime / (facts.scenario.is_gloas(slot) ? 4 : 3);
    return std::ranges::none_of(facts.recording.blocks,
                                [&](const Recording::Block& block) { return block.slot == slot && block.time < deadline; });
}

}  // namespace

std::string judge_proposals(const Facts& facts) {
    const Fault* fault = sole_node_fault(facts.scenario);
    const std::optional<Time> from = fault == nullptr ? std::nullopt : evident_from(*fault);
    if (!from) return {};
    std::string slots;
    for (const auto* duties : {&facts.recording.duties, &facts.recording.orphaned_proposals}) {
        for (const Recording::Duty& duty : *duties) {
            if (!duty.proposal || start_of(duty.slot) < *from) continue;
            if (!duty.done || is_late(facts, duty.slot)) slots += " " + std::to_string(duty.slot);
        }
    }
    return slots.empty() ? "" : "available: a proposal was left to a failing node: in slots" + slots;
}

}  // namespace holdfast::world
