// Whether one peer of a cluster, its beacon nodes and its protectors worked in a slot, derived from the scenario's faults.
#pragma once

#include "tests/world/recording.hpp"

namespace holdfast::world {

class PeerCapability {
public:
    PeerCapability(const Scenario& scenario, const Recording& recording) : scenario_{scenario}, recording_{recording} {}

    // The process runs and is on the network for the whole slot, and has had a slot to start.
    [[nodiscard]] bool runs(std::size_t peer, std::uint64_t slot) const;
    // The fault is active in the slot, or ended less than a slot before it.
    [[nodiscard]] const Fault* recent_fault(FaultKind kind, std::size_t target, std::uint64_t slot) const;
    // The beacon node is on the valid branch and responds in time.
    [[nodiscard]] bool node_works(std::size_t node, std::uint64_t slot, bool proposal) const;
    [[nodiscard]] bool has_quorum(std::size_t peer, const Recording::Duty& duty) const;

private:
    const Scenario& scenario_;
    const Recording& recording_;

    [[nodiscard]] bool throughout(FaultKind kind, std::size_t target, std::uint64_t slot) const;
    [[nodiscard]] bool protector_waits(std::size_t protector, const Recording::Duty& duty) const;
    [[nodiscard]] bool waits_after_gap(std::size_t protector, const Recording::Duty& duty) const;
};

}  // namespace holdfast::world
