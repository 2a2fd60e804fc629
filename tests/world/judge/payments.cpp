// The property `paid`.
#include <set>

#include "tests/world/judge/facts.hpp"

namespace holdfast::world {

namespace {

// The latest fee recipient that every instance must know, and those that were set since.
std::set<std::uint64_t> valid_recipients(const Recording& recording, std::uint64_t key, Time time) {
    std::set<std::uint64_t> valid{Scenario::fee_recipient(key)};
    for (const Act& act : recording.acts) {
        if (act.kind != Act::Kind::kFeeRecipient || act.begin > time || !names(act, key)) continue;
        if (act.confirmed && act.end < start_of(slot_at(time))) valid.clear();
        valid.insert(act.value);
    }
    return valid;
}

// The instance has had the key and all of its beacon nodes for two slots. Relays make no bids late in the slot.
bool can_use_builder(const Facts& facts, const Recording::Block& block) {
    using enum FaultKind;
    const std::size_t instance = block.instance;
    return block.slot > facts.scenario.first_slot() && block.time < start_of(block.slot) + kSlotTime / 4 &&
           in_all_slots(block.slot - 2, block.slot + 1, [&](std::uint64_t slot) {
               const KeyHistory::State& key = facts.keys.at(block.key, slot);
               const auto prompt = std::ranges::count_if(facts.timeline.nodes(instance, slot), &View::Node::prompt);
               return facts.timeline.runs(instance, slot) && key.loaded.at(instance) && key.cleared.at(instance) &&
                      std::cmp_equal(prompt, facts.scenario.nodes_of(instance).size()) &&
                      !facts.timeline.recent({kSignerDown}, instance, slot) &&
                      facts.timeline.node_fault(
                          {kSlow, kStuck, kOrphan, kDisconnected, kRejectsValid, kAcceptsInvalid, kSplit, kNodeErrors},
                          instance, slot) == nullptr;
           });
}

// A node accepts no preferences once their slot has begun, and pays its own address without them. They cannot be required if
// the nodes, the instance or the signer returned only in the last quarter of the slot before. An instance and a signer are
// needed only once, so they must have been absent since the proposal became known.
bool could_not_prepare(const Facts& facts, const Recording::Block& block) {
    const Scenario& scenario = facts.scenario;
    const Time begin = start_of(block.slot);
    const Time too_late = begin - kSlotTime / 4;
    const auto was_down = [&](std::size_t node) {
        return scenario.find(FaultKind::kNodeDown, node, too_late, begin) != nullptr;
    };
    const auto is_late_start = [&](const Act& act) {
        return act.kind == Act::Kind::kStart && act.hits(block.instance) && act.begin > too_late && act.begin <= block.time;
    };
    const Fault* signer = scenario.find(FaultKind::kSignerDown, block.instance, too_late, begin);
    const std::uint64_t known_in = (scenario.epoch_of(block.slot) - 1) * scenario.epoch_slots();
    const bool none_ran = in_all_slots(known_in, block.slot,
                                       [&](std::uint64_t slot) { return !facts.timeline.any_instance_runs(slot, slot + 1); });
    return std::ranges::all_of(scenario.nodes_of(block.instance), was_down) ||
           (none_ran && std::ranges::any_of(facts.recording.acts, is_late_start)) ||
           (signer != nullptr && slot_at(signer->start) <= known_in);
}

}  // namespace

std::string judge_payments(const Facts& facts) {
    for (const Preparation& made : facts.recording.preparations) {
        if (valid_recipients(facts.recording, made.key, made.time).contains(made.fee_recipient)) continue;
        return "paid: wrong fee recipient registered: " + std::to_string(made.fee_recipient) + " for validator " +
               std::to_string(made.key) + ", by the " + instance_name(made.instance) + " at " + time_text(made.time);
    }
    for (const Recording::Block& block : facts.recording.blocks) {
        // A stuck node refuses the fee recipient of a proposer that it does not expect, and nobody builds on its block.
        const bool stale = !facts.timeline.is_final(block.root) &&
                           facts.timeline.node_fault({FaultKind::kStuck, FaultKind::kOrphan, FaultKind::kDisconnected},
                                                     block.instance, block.slot) != nullptr;
        if (block.instance == kForeignSigner || stale) continue;
        const std::string which =
            "the block of slot " + std::to_string(block.slot) + ", by the " + instance_name(block.instance);
        const bool wants_builder = facts.scenario.uses_builder(block.key);
        std::set<std::uint64_t> valid = valid_recipients(facts.recording, block.key, block.time);
        // From Gloas on, a proposal's preferences are published in the epoch before it, and cannot be changed.
        if (facts.scenario.is_gloas(block.slot)) {
            for (std::uint64_t slot = (facts.scenario.epoch_of(block.slot) - 1) * facts.scenario.epoch_slots();
                 slot < block.slot; ++slot)
                valid.merge(valid_recipients(facts.recording, block.key, start_of(slot)));
        }
        if (facts.scenario.is_gloas(block.slot) && could_not_prepare(facts, block)) valid.insert(0);
        if (!valid.contains(block.fee_recipient)) {
            return "paid: wrong fee recipient: " + std::to_string(block.fee_recipient) + " in " + which;
        }
        if (block.from_builder && !wants_builder) return "paid: unwanted builder: " + which;
        if (!block.from_builder && wants_builder && can_use_builder(facts, block)) return "paid: built locally: " + which;
    }
    return {};
}

}  // namespace holdfast::world
