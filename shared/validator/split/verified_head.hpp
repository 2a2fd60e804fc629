// The newest block that a threshold of the responding beacon nodes have verified in their chain. Unlike RecentHeads, it counts
// nodes that serve no duties: one that rejects a block often reports that it is syncing. While the nodes agree and send head
// events, it makes no request.
#pragma once

#include <map>
#include <optional>
#include <vector>

#include "shared/base/notifier.hpp"
#include "shared/beacon/beacon_nodes.hpp"
#include "shared/protection/witness.hpp"

namespace holdfast::validator {

class VerifiedHead {
public:
    // The references must outlive the object.
    VerifiedHead(Clock& clock, beacon::BeaconNodes& nodes, const ethereum::SlotClock& slots)
        : clock_{clock}, nodes_{nodes}, slots_{slots} {}

    // Updates the head at each event and `period`. Ends by cancellation.
    Task<void> run(Duration period);
    void on_head(std::size_t node, const beacon::HeadEvent& event);
    void update_now() { wanted_.raise(); }

    // Nothing if too few nodes respond.
    [[nodiscard]] const std::optional<protection::ChainHead>& head() const { return head_; }
    // Whether there is no head, or a newer one could not be read.
    [[nodiscard]] bool is_lacking() const { return !head_ || has_failed_; }
    // The nodes that have head() in their chain, the best first.
    [[nodiscard]] const std::vector<std::size_t>& sources() const { return sources_; }
    // The known heads of the other responding nodes.
    [[nodiscard]] std::vector<protection::ChainHead> spare_heads() const;

private:
    struct NodeChain {
        Slot head;
        std::map<Slot, std::optional<Root>> roots;  // nothing: the slot is empty
    };

    Clock& clock_;
    beacon::BeaconNodes& nodes_;
    const ethereum::SlotClock& slots_;
    std::map<std::size_t, NodeChain> chains_;  // by node
    std::optional<protection::ChainHead> head_;
    std::vector<std::size_t> sources_;
    bool has_failed_{false};
    WorkSignal wanted_;

    [[nodiscard]] std::vector<std::size_t> responding_nodes();
    void move_head(std::size_t node, Slot slot);
    Task<void> update();
    Task<bool> agree_at(Slot slot, std::vector<std::size_t> nodes);
    bool adopt_known(Slot slot, const std::vector<std::size_t>& nodes);
};

}  // namespace holdfast::validator
