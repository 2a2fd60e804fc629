// Queries the beacon nodes for validator liveness. Some nodes track it only if configured to; such a node is logged once, with
// its error and the fix.
#pragma once

#include <map>
#include <set>
#include <string>
#include <unordered_map>

#include "shared/base/log_throttle.hpp"
#include "shared/beacon/beacon_nodes.hpp"

namespace holdfast::validator {

class NodeLiveness {
public:
    using Validators = std::unordered_map<PublicKey, ValidatorIndex>;

    // `clock` and `nodes` must outlive the object. `timeout` is per request.
    NodeLiveness(Clock& clock, beacon::BeaconNodes& nodes, Duration timeout)
        : clock_{clock}, nodes_{nodes}, timeout_{timeout} {}

    struct Coverage {
        bool served{false};  // enough nodes responded for all validators
        bool counts{false};  // and their heads have reached the epoch's last quarter, so their silence means something
    };

    // Adds to `live` those `validators` that any node has seen. An incomplete response does not count toward the threshold,
    // but its live validators are added.
    Task<Coverage> ask(Epoch epoch, Validators validators, std::set<PublicKey>& live, SteadyTime deadline);
    // Whether enough nodes have a head in the epoch's last quarter or later.
    [[nodiscard]] bool followed(Epoch epoch) const;
    // The latest errors of the nodes that refused, with their fixes; empty if none did.
    [[nodiscard]] std::string refusals() const;

private:
    Clock& clock_;
    beacon::BeaconNodes& nodes_;
    Duration timeout_;
    std::map<std::size_t, LogThrottle> refusals_;  // by node

    [[nodiscard]] bool has_followed(const beacon::NodeState& node, Epoch epoch) const;
    Task<void> note_refusal(std::size_t node, Error error, SteadyTime deadline);
};

}  // namespace holdfast::validator
