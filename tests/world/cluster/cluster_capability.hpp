// What a cluster could have done in a slot, derived from the scenario's faults and the chain, never from what its peers report.
#pragma once

#include <vector>

#include "tests/world/cluster/peer_capability.hpp"

namespace holdfast::world {

class ClusterCapability {
public:
    ClusterCapability(const Scenario& scenario, const Recording& recording)
        : scenario_{scenario}, recording_{recording}, peers_{scenario, recording} {}

    // Whether a threshold of healthy, connected peers on the valid branch could have performed the duty.
    [[nodiscard]] bool feasible(const Recording::Duty& duty) const;
    // The peer runs and follows the protocol for the whole slot.
    [[nodiscard]] bool runs_honestly(std::size_t peer, std::uint64_t slot) const;

private:
    const Scenario& scenario_;
    const Recording& recording_;
    PeerCapability peers_;

    [[nodiscard]] std::vector<std::size_t> working_nodes(std::size_t peer, const Recording::Duty& duty) const;
    [[nodiscard]] bool can_sign(std::size_t peer, const Recording::Duty& duty) const;
    [[nodiscard]] bool locked_out(std::size_t peer, const Recording::Duty& duty) const;
    [[nodiscard]] bool can_publish(std::size_t peer, const Recording::Duty& duty) const;
    [[nodiscard]] bool can_build(std::size_t peer, const Recording::Duty& duty) const;
    [[nodiscard]] bool linked(std::size_t a, std::size_t b, std::uint64_t slot) const;
    [[nodiscard]] bool connected(const std::vector<std::size_t>& peers, std::uint64_t slot) const;
    [[nodiscard]] bool lost_with_its_leader(const Recording::Duty& duty) const;
};

}  // namespace holdfast::world
