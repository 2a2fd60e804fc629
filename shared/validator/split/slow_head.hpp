// The head of beacon nodes that respond too slowly for VerifiedHead. Such a node is not down, and it may be the one that
// rejects an invalid block, so the other instance must hear of its head. This instance uses it for nothing else.
#pragma once

#include <functional>
#include <optional>
#include <vector>

#include "shared/beacon/beacon_nodes.hpp"
#include "shared/protection/witness.hpp"

namespace holdfast::validator {

class SlowHead {
public:
    // The references must outlive the object.
    SlowHead(Clock& clock, beacon::BeaconNodes& nodes) : clock_{clock}, nodes_{nodes} {}

    // Asks all nodes while `is_needed`, which is checked once per `period`. Ends by cancellation.
    Task<void> run(Duration period, std::function<bool()> is_needed);
    // The head that a threshold of nodes returned to the latest requests.
    [[nodiscard]] const std::optional<protection::ChainHead>& head() const { return head_; }

private:
    Clock& clock_;
    beacon::BeaconNodes& nodes_;
    std::vector<protection::ChainHead> responses_;
    std::optional<protection::ChainHead> head_;

    Task<void> ask(std::size_t node);
};

}  // namespace holdfast::validator
