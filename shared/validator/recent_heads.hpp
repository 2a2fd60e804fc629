// Records the heads on which this instance's duties are based. Roots come from head events; for slots without an event they are
// requested: the slot may be empty, the node may have imported several blocks at once, or a proxy may buffer its events.
#pragma once

#include <bitset>
#include <cstddef>
#include <deque>
#include <functional>
#include <map>
#include <optional>
#include <vector>

#include "shared/beacon/beacon_nodes.hpp"
#include "shared/validator/reports/progress.hpp"

namespace holdfast::validator {

class RecentHeads {
public:
    static constexpr std::size_t kKept = 16;
    using OnRequested = std::function<void(std::size_t node, const beacon::HeadEvent&)>;

    // Everything passed must outlive the object. `on_requested` gets each head for which a node sent no event.
    RecentHeads(Clock& clock, beacon::BeaconNodes& nodes, const ethereum::SlotClock& slots, OnRequested on_requested);

    // Ends by cancellation.
    Task<void> run();
    void on_head(std::size_t node, const beacon::HeadEvent& event);
    void on_own_block(const Root& root);
    [[nodiscard]] bool is_own(const Root& root) const;

    // The current head first.
    [[nodiscard]] std::vector<RecentHead> all() const;
    // As the nodes last reported it; empty until a node was usable.
    [[nodiscard]] std::optional<Slot> head_slot() const { return head_slot_; }
    // Several recent heads arrived only after the end of their slot, too late to propose the next block on them.
    [[nodiscard]] bool lags() const;

private:
    Clock& clock_;
    beacon::BeaconNodes& nodes_;
    const ethereum::SlotClock& slots_;
    OnRequested on_requested_;
    std::map<std::size_t, std::deque<RecentHead>> events_;  // by node, newest first
    std::deque<RecentHead> heads_;
    std::deque<Root> own_;
    std::optional<Slot> head_slot_;
    std::optional<Slot> recorded_;  // the last slot that was looked up
    std::bitset<8> overdue_;        // for each recent advance of the head: whether a new block's slot was over

    Task<void> update();
    [[nodiscard]] std::vector<beacon::NodeState> usable_nodes() const;
    [[nodiscard]] std::optional<Root> announced(std::size_t node, Slot slot) const;
    [[nodiscard]] bool is_late(const Root& root) const;
    void record(Slot slot, const Root& root);
};

}  // namespace holdfast::validator
