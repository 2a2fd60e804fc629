// The world's own events, indexed by slot: which programs ran, which links worked, and what the reference clients saw.
#pragma once

#include <algorithm>
#include <array>
#include <initializer_list>
#include <span>
#include <utility>
#include <vector>

#include "tests/world/recording.hpp"

namespace holdfast::world {

// The programs were installed in the chain's first two epochs, where there are no bounds and no waits.
[[nodiscard]] inline bool is_initial(const Scenario& scenario, const Act& act) { return act.begin < 2 * scenario.epoch_time(); }
[[nodiscard]] inline bool names(const Act& act, std::uint64_t key) {
    return std::ranges::find(act.keys, key) != act.keys.end();
}

// Whether `predicate` holds for each slot from `first` up to, but not including, `end`.
template <class Predicate>
[[nodiscard]] bool in_all_slots(std::uint64_t first, std::uint64_t end, Predicate predicate) {
    for (std::uint64_t slot = first; slot < end; ++slot) {
        if (!predicate(slot)) return false;
    }
    return true;
}

class Timeline {
public:
    Timeline(const Scenario& its_scenario, const Recording& its_recording);

    const Scenario& scenario;
    const Recording& recording;

    // The number of slots that the other functions accept.
    [[nodiscard]] std::uint64_t slots() const { return scenario.end_slot() + kTrailingSlots + 1; }

    // One of these faults hits the target at some time in the slot, or in the one before it.
    [[nodiscard]] bool recent(std::initializer_list<FaultKind> kinds, std::size_t target, std::uint64_t slot) const;
    // One of them hits the target for the whole slot.
    [[nodiscard]] bool throughout(std::initializer_list<FaultKind> kinds, std::size_t target, std::uint64_t slot) const;
    // An act of one of these kinds is in progress at some time from `from` to `to`. The installation itself does not count.
    [[nodiscard]] bool any_act(std::initializer_list<Act::Kind> kinds, Time from, Time to) const;

    // The same for the instance's beacon nodes; null if there is none.
    [[nodiscard]] const Fault* node_fault(std::initializer_list<FaultKind> kinds, std::size_t instance,
                                          std::uint64_t slot) const;
    // By how much the fastest protector's clock is ahead at the end of the slot.
    [[nodiscard]] Time protector_clocks_ahead(std::uint64_t slot) const;

    // By its heartbeats, until the world stops it.
    [[nodiscard]] bool claims_duty(std::size_t instance, Time time) const;
    // The instance that last went on duty.
    [[nodiscard]] std::size_t holder(Time time) const;
    // When it did so.
    [[nodiscard]] Time last_move(Time time) const;
    [[nodiscard]] bool may_be_paused(std::uint64_t slot) const;
    // The instance has confirmed a pause that lasts for the whole slot.
    [[nodiscard]] bool is_paused(std::size_t instance, std::uint64_t slot) const;

    // One instance runs from `first` up to, but not including, `end`.
    [[nodiscard]] bool any_instance_runs(std::uint64_t first, std::uint64_t end) const;
    // The world has let the process run, with a network, since the start of the previous slot.
    [[nodiscard]] bool runs(std::size_t instance, std::uint64_t slot) const;
    [[nodiscard]] bool reaches_protector(std::size_t instance, std::size_t protector, std::uint64_t slot) const;
    [[nodiscard]] bool reaches_peer(std::size_t protector, std::size_t peer, std::uint64_t slot) const;
    // For the whole slot it is down, or lacks its beacon nodes or its signer.
    [[nodiscard]] bool plainly_unable(std::size_t instance, std::uint64_t slot) const;
    // A threshold of its beacon nodes is up, and responds within a slot.
    [[nodiscard]] bool has_responding_nodes(std::size_t instance, Time time) const;
    // Also of a node that does not respond.
    [[nodiscard]] std::uint64_t head_of(std::size_t node, Time time) const;

    [[nodiscard]] std::span<const View::Node> nodes(std::size_t instance, std::uint64_t slot) const;
    template <class Predicate>
    [[nodiscard]] bool has_threshold(std::size_t instance, std::uint64_t slot, Predicate predicate) const {
        return std::cmp_greater_equal(std::ranges::count_if(nodes(instance, slot), predicate), scenario.threshold(instance));
    }
    // With this node, a client would have performed the duty, provided that the node gossips.
    [[nodiscard]] bool serves(const View::Node& node, const Recording::Duty& duty) const;
    // A threshold of the instance's nodes returned the same checkpoints.
    [[nodiscard]] bool nodes_agree(std::size_t instance, std::uint64_t slot) const;
    // The two nodes follow rival branches that both had a block within two epochs, or give one head different checkpoints.
    [[nodiscard]] bool are_rivals(const View::Node& one, const View::Node& other, std::uint64_t slot) const;
    // The instance's nodes include rivals, and no threshold of them agrees.
    [[nodiscard]] bool sees_dispute(std::size_t instance, std::uint64_t slot) const;
    // The accepted cost of S6: more than a tenth of the stake has left the chain since the last block that the other instance
    // had of it. Its nodes may be the right ones, and a later source would lock the key out of their branch.
    [[nodiscard]] bool source_is_in_doubt(std::size_t instance, const Recording::Duty& duty) const;
    // Another accepted cost: below 90 % participation, one instance's node was synced from a checkpoint, and the other's was
    // stuck or on another branch then and still is.
    [[nodiscard]] bool resync_may_hold(std::uint64_t slot) const;
    // And a third: one instance's nodes serve no header or no block within a slot, and the other's is behind or on another
    // branch.
    [[nodiscard]] bool unreadable_chain_may_hold(std::uint64_t slot) const;
    [[nodiscard]] bool may_hold_without_loss(std::uint64_t slot) const {
        return resync_may_hold(slot) || unreadable_chain_may_hold(slot);
    }

    // 0 for an unknown block.
    [[nodiscard]] std::uint64_t slot_of(std::uint64_t block) const;
    [[nodiscard]] bool is_final(std::uint64_t block) const;
    // Its last ancestor on the final chain, which may be the block itself.
    [[nodiscard]] std::uint64_t final_ancestor(std::uint64_t block) const;
    // Also true for the same block.
    [[nodiscard]] bool descends(std::uint64_t block, std::uint64_t ancestor) const;
    // The number of blocks of the final chain from `first` up to, but not including, `end`.
    [[nodiscard]] std::uint64_t blocks_in(std::uint64_t first, std::uint64_t end) const;

private:
    std::array<std::vector<bool>, kInstances> runs_;
    std::array<std::vector<const View*>, kInstances> views_;
};

}  // namespace holdfast::world
