#include "tests/world/judge/timeline.hpp"

#include "tests/world/machine_faults.hpp"

namespace holdfast::world {

namespace {

// Beyond these, a request for approval is a matter of luck.
constexpr std::uint64_t kLossMaxPercent = 5;
constexpr std::uint64_t kDelayMaxMs = 1000;
constexpr std::uint64_t kCoincidentBlocks = 2;

bool same_checkpoints(const View::Node& one, const View::Node& other) {
    return one.source == other.source && one.target_root == other.target_root;
}

std::vector<bool> slots_running(const Recording& recording, std::size_t instance, std::uint64_t slots) {
    using enum Act::Kind;
    std::vector<bool> running(slots, false);
    bool stopping = false;
    for (const Act& act : recording.acts) {
        if (!act.hits(instance) || slot_at(act.begin) + 2 > slots) continue;
        const auto from = running.begin() + static_cast<std::ptrdiff_t>(slot_at(act.begin));
        // A program that keeps exiting earns no excuse.
        if (act.kind == kStart && act.value == 1 && running.back()) continue;
        stopping = act.kind == kShutdown || (stopping && act.kind != kStart);
        if (act.kind != kStart && act.kind != kThaw && act.kind != kDown && act.kind != kShutdown) continue;
        std::fill(from, running.end(), false);
        if (act.kind != kDown && !stopping) std::fill(from + 2, running.end(), true);
    }
    return running;
}

}  // namespace

Timeline::Timeline(const Scenario& its_scenario, const Recording& its_recording)
    : scenario{its_scenario}, recording{its_recording} {
    for (std::size_t instance = 0; instance < kInstances; ++instance) {
        runs_.at(instance) = slots_running(recording, instance, slots());
        views_.at(instance).resize(slots());
    }
    for (const View& view : recording.views) views_.at(view.instance).at(view.slot) = &view;
}

bool Timeline::recent(std::initializer_list<FaultKind> kinds, std::size_t target, std::uint64_t slot) const {
    return std::ranges::any_of(kinds, [&](FaultKind kind) {
        return scenario.find(kind, target, start_of(slot) - kSlotTime, start_of(slot + 1)) != nullptr;
    });
}

bool Timeline::throughout(std::initializer_list<FaultKind> kinds, std::size_t target, std::uint64_t slot) const {
    return std::ranges::any_of(kinds, [&](FaultKind kind) {
        const Fault* fault = scenario.find(kind, target, start_of(slot), start_of(slot));
        return fault != nullptr && fault->end() >= start_of(slot + 1);
    });
}

bool Timeline::any_act(std::initializer_list<Act::Kind> kinds, Time from, Time to) const {
    return std::ranges::any_of(recording.acts, [&](const Act& act) {
        return !is_initial(scenario, act) && act.begin <= to && from <= act.end &&
               std::ranges::find(kinds, act.kind) != kinds.end();
    });
}

const Fault* Timeline::node_fault(std::initializer_list<FaultKind> kinds, std::size_t instance, std::uint64_t slot) const {
    for (const Fault& fault : scenario.faults) {
        if (std::ranges::count(kinds, fault.kind) == 0 || !fault.overlaps(start_of(slot) - kSlotTime, start_of(slot + 1)))
            continue;
        if (std::ranges::any_of(scenario.nodes_of(instance), [&](std::size_t node) { return fault.hits(node); })) return &fault;
    }
    return nullptr;
}

Time Timeline::protector_clocks_ahead(std::uint64_t slot) const {
    const Fault* fast = scenario.find(FaultKind::kProtectorClockAhead, start_of(slot), start_of(slot + 1));
    return fast == nullptr ? Time{} : kSlotTime + std::chrono::milliseconds{fast->amount};
}

bool Timeline::claims_duty(std::size_t instance, Time time) const {
    const Recording::DutyChange* last = nullptr;
    for (const Recording::DutyChange& change : recording.duty_changes) {
        if (change.instance == instance && change.time <= time) last = &change;
    }
    return last != nullptr && last->on_duty && std::ranges::none_of(recording.acts, [&](const Act& act) {
               return act.kind == Act::Kind::kStart && act.hits(instance) && act.begin > last->time && act.begin < time;
           });
}

std::size_t Timeline::holder(Time time) const {
    std::size_t instance = 0;
    for (const Recording::DutyChange& change : recording.duty_changes) {
        if (change.on_duty && change.time <= time) instance = change.instance;
    }
    return instance;
}

Time Timeline::last_move(Time time) const {
    Time last{};
    for (const Recording::DutyChange& change : recording.duty_changes) {
        if (change.on_duty && change.time <= time) last = change.time;
    }
    return last;
}

bool Timeline::may_be_paused(std::uint64_t slot) const {
    std::uint64_t paused = 0;
    for (const Act& act : recording.acts) {
        if (act.kind == Act::Kind::kPause && act.begin < start_of(slot + 1)) paused |= act.targets;
        if (act.kind == Act::Kind::kResume && act.confirmed && act.end < start_of(slot)) paused &= ~act.targets;
    }
    return paused != 0;
}

bool Timeline::is_paused(std::size_t instance, std::uint64_t slot) const {
    bool paused = false;
    for (const Act& act : recording.acts) {
        if (act.kind == Act::Kind::kPause && act.hits(instance) && act.confirmed && act.end < start_of(slot)) paused = true;
        if (act.kind == Act::Kind::kResume && act.begin < start_of(slot + 1)) paused = false;
    }
    return paused;
}

bool Timeline::any_instance_runs(std::uint64_t first, std::uint64_t end) const {
    return in_all_slots(first, end, [this](std::uint64_t slot) { return runs(0, slot); }) ||
           in_all_slots(first, end, [this](std::uint64_t slot) { return runs(1, slot); });
}

bool Timeline::runs(std::size_t instance, std::uint64_t slot) const {
    return slot < slots() && runs_.at(instance)[slot] && !recent({FaultKind::kIsolate}, instance, slot);
}

bool Timeline::reaches_protector(std::size_t instance, std::size_t protector, std::uint64_t slot) const {
    using enum FaultKind;
    if (is_link_down(scenario, instance, protector, start_of(slot) - kSlotTime, start_of(slot + 1))) return false;
    return std::ranges::none_of(scenario.faults, [&](const Fault& fault) {
        if (!fault.hits(instance) || !fault.overlaps(start_of(slot) - kSlotTime, start_of(slot + 1))) return false;
        if (fault.kind == kCutProtectors || fault.kind == kLoseResponses) return (fault.amount >> protector & 1U) != 0;
        return (fault.kind == kLossy && fault.amount > kLossMaxPercent) ||
               (fault.kind == kDelayed && fault.amount > kDelayMaxMs);
    });
}

bool Timeline::reaches_peer(std::size_t protector, std::size_t peer, std::uint64_t slot) const {
    return !recent({FaultKind::kCutMembers}, protector, slot) && !recent({FaultKind::kCutMembers}, peer, slot) &&
           !is_link_down(scenario, protector, peer, start_of(slot) - kSlotTime, start_of(slot + 1));
}

bool Timeline::plainly_unable(std::size_t instance, std::uint64_t slot) const {
    using enum FaultKind;
    const auto works = [&](std::size_t node) { return !throughout({kNodeDown, kSyncing, kOptimistic}, node, slot); };
    const bool has_remote_keys = scenario.remote_signer != 0 && scenario.api_keys + scenario.spare_keys < scenario.keys;
    // The watchdog replaces a frozen process on an installed machine.
    const bool frozen = scenario.installed == 0 && throughout({kFreeze}, instance, slot);
    return frozen || throughout({kKill, kPowerOff, kIsolate, kCutNodes}, instance, slot) ||
           (has_remote_keys && throughout({kSignerDown}, instance, slot)) ||
           std::cmp_less(std::ranges::count_if(scenario.nodes_of(instance), works), scenario.threshold(instance));
}

bool Timeline::has_responding_nodes(std::size_t instance, Time time) const {
    const auto responds = [&](std::size_t node) {
        const Fault* slow = scenario.find(FaultKind::kSlow, node, time, time);
        return scenario.find(FaultKind::kNodeDown, node, time, time) == nullptr &&
               (slow == nullptr || std::chrono::milliseconds{slow->amount} < kSlotTime);
    };
    return std::cmp_greater_equal(std::ranges::count_if(scenario.nodes_of(instance), responds), scenario.threshold(instance));
}

std::uint64_t Timeline::head_of(std::size_t node, Time time) const {
    std::uint64_t id = 0;
    for (const NodeHead& seen : recording.node_heads) {
        if (seen.node == node && seen.time <= time) id = seen.head;
    }
    return id;
}

std::span<const View::Node> Timeline::nodes(std::size_t instance, std::uint64_t slot) const {
    const View* view = slot < slots() ? views_.at(instance)[slot] : nullptr;
    return view == nullptr ? std::span<const View::Node>{} : view->nodes;
}

bool Timeline::serves(const View::Node& node, const Recording::Duty& duty) const {
    if (!duty.proposal) return node.source == duty.source && node.target_root == duty.target_root && is_final(node.head);
    // The view is taken after the proposal.
    const std::uint64_t parent = slot_of(node.head) == duty.slot ? recording.chain.at(node.head).parent : node.head;
    return node.prompt && is_final(parent) && blocks_in(slot_of(parent) + 1, duty.slot) == 0;
}

bool Timeline::nodes_agree(std::size_t instance, std::uint64_t slot) const {
    return std::ranges::any_of(nodes(instance, slot), [&](const View::Node& one) {
        return has_threshold(instance, slot, [&](const View::Node& other) { return same_checkpoints(one, other); });
    });
}

bool Timeline::are_rivals(const View::Node& one, const View::Node& other, std::uint64_t slot) const {
    if (one.head == other.head) return !same_checkpoints(one, other);
    const bool live = std::min(slot_of(one.head), slot_of(other.head)) + 2 * scenario.epoch_slots() >= slot;
    return live && !descends(one.head, other.head) && !descends(other.head, one.head);
}

bool Timeline::sees_dispute(std::size_t instance, std::uint64_t slot) const {
    return !nodes_agree(instance, slot) && std::ranges::any_of(nodes(instance, slot), [&](const View::Node& one) {
        return std::ranges::any_of(nodes(instance, slot), [&](const View::Node& other) {
            return !same_checkpoints(one, other) && are_rivals(one, other, slot);
        });
    });
}

bool Timeline::source_is_in_doubt(std::size_t instance, const Recording::Duty& duty) const {
    if (scenario.shared != 0) return false;
    if (may_hold_without_loss(duty.slot)) return true;
    std::uint64_t ran = duty.slot - 1;
    while (ran > 0 && !runs(1 - instance, ran)) --ran;
    std::uint64_t seen = ran;
    while (seen > 0 && nodes(1 - instance, seen).empty()) --seen;
    std::vector<std::uint64_t> heads;
    for (const View::Node& other : nodes(1 - instance, seen)) heads.push_back(other.head);
    // The views lack a very slow node, which is not down.
    for (const std::size_t node : scenario.nodes_of(1 - instance)) {
        if (seen < ran && scenario.find(FaultKind::kSlow, node, start_of(ran), start_of(ran)) != nullptr)
            heads.push_back(head_of(node, start_of(ran)));
    }
    return std::ranges::any_of(heads, [&](std::uint64_t other) {
        const ChainBlock& common = recording.chain.at(final_ancestor(other));
        const auto lost_stake = [&](const View::Node& own) {
            std::uint64_t since = 0;
            for (std::uint64_t id = own.head; slot_of(id) > common.slot; id = recording.chain.at(id).parent) {
                if (10 * recording.chain.at(id).stake >= 9 * common.stake) break;
                since = slot_of(id);
            }
            // An instance that had died, or whose node had long been stuck on this chain, says nothing about the loss.
            return since != 0 && since <= ran + 1 &&
                   (!is_final(other) || blocks_in(common.slot + 1, since) <= kCoincidentBlocks);
        };
        return duty.source >= scenario.epoch_of(common.slot + 1) &&
               std::ranges::any_of(nodes(instance, duty.slot - 1), lost_stake);
    });
}

bool Timeline::resync_may_hold(std::uint64_t slot) const {
    using enum FaultKind;
    if (scenario.participation >= 90 || scenario.instances() != kInstances) return false;
    return std::ranges::any_of(scenario.faults, [&](const Fault& sync) {
        const auto holds = [&](std::size_t instance) {
            const auto is_behind = [&](std::uint64_t at) {
                return node_fault({kStuck, kSyncing, kOrphan, kDisconnected}, 1 - instance, at) != nullptr;
            };
            return std::ranges::any_of(scenario.nodes_of(instance), [&](std::size_t node) { return sync.hits(node); }) &&
                   is_behind(slot_at(sync.end())) && is_behind(slot);
        };
        return sync.kind == kCheckpointSync && sync.end() < start_of(slot + 1) && (holds(0) || holds(1));
    });
}

bool Timeline::unreadable_chain_may_hold(std::uint64_t slot) const {
    using enum FaultKind;
    constexpr std::uint64_t kUnreadableMs = 12'000;
    constexpr std::uint64_t kSlotsUntilLasting = 8;
    const auto holds = [&](std::size_t instance) {
        const auto is_behind = [&](std::uint64_t at) {
            return node_fault({kStuck, kSyncing, kOrphan, kDisconnected, kLag}, 1 - instance, at) != nullptr;
        };
        const auto is_unreadable = [&](std::size_t node) {
            return std::ranges::any_of(scenario.faults, [&](const Fault& fault) {
                const bool delays = fault.kind == kSlowHeaders || fault.kind == kSlowBlocks || fault.kind == kSlow;
                const bool serves_none =
                    (delays && fault.amount >= kUnreadableMs) || (fault.kind == kNodeErrors && fault.amount >= 100);
                // After eight slots, the hold lasts until the other node is repaired.
                const bool lasts = fault.end() > start_of(slot) ||
                                   (fault.length >= start_of(kSlotsUntilLasting) && is_behind(slot_at(fault.end())));
                return serves_none && fault.hits(node) && fault.start <= start_of(slot + 1) && lasts;
            });
        };
        return std::ranges::all_of(scenario.nodes_of(instance), is_unreadable) && is_behind(slot);
    };
    return scenario.instances() == kInstances && (holds(0) || holds(1));
}

std::uint64_t Timeline::slot_of(std::uint64_t block) const {
    const auto found = recording.chain.find(block);
    return found == recording.chain.end() ? 0 : found->second.slot;
}

bool Timeline::is_final(std::uint64_t block) const {
    const auto found = recording.chain.find(block);
    return found != recording.chain.end() && found->second.canonical;
}

std::uint64_t Timeline::final_ancestor(std::uint64_t block) const {
    while (slot_of(block) != 0 && !is_final(block)) block = recording.chain.at(block).parent;
    return block;
}

bool Timeline::descends(std::uint64_t block, std::uint64_t ancestor) const {
    const std::uint64_t ancestor_slot = slot_of(ancestor);
    while (slot_of(block) > ancestor_slot) block = recording.chain.at(block).parent;
    return block == ancestor;
}

std::uint64_t Timeline::blocks_in(std::uint64_t first, std::uint64_t end) const {
    const std::vector<std::uint64_t>& blocks = recording.block_slots;
    if (first >= end) return 0;
    return static_cast<std::uint64_t>(std::ranges::lower_bound(blocks, end) - std::ranges::lower_bound(blocks, first));
}

}  // namespace holdfast::world
