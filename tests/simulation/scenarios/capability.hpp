// What each instance could have done in a slot, derived from the scenario's faults and the chain, never from what the instance
// reports. Availability is measured against this.
#pragma once

#include "tests/simulation/scenarios/recording.hpp"

namespace holdfast::scenarios {

class Capability {
public:
    Capability(const Scenario& scenario, const Recording& recording) : scenario_{scenario}, recording_{recording} {}

    // Whether some instance could have performed the duty alone, and no safety rule forbade it.
    [[nodiscard]] bool feasible(const Recording::Duty& duty) const;
    // The process runs and is on the network for the whole slot, and has had a moment to start.
    [[nodiscard]] bool runs(std::size_t instance, std::uint64_t slot) const;
    // For the whole slot the instance plainly cannot sign: it is down, or lacks nodes, a quorum or its signer.
    [[nodiscard]] bool plainly_unable(std::size_t instance, std::uint64_t slot) const;
    // For the whole slot a cluster that has spare protectors has none left.
    [[nodiscard]] bool no_spare_protector(std::uint64_t slot) const;
    // The instance works, and its nodes disagree on checkpoints with no threshold on either branch.
    [[nodiscard]] bool witnesses_dispute(std::size_t instance, std::uint64_t slot) const;
    // Nothing has disturbed the instance, its signer or its nodes for long enough to register and get a builder's block.
    [[nodiscard]] bool can_use_builder(std::size_t instance, std::uint64_t slot) const;
    // The fault is active in the slot, or ended less than a slot before it.
    [[nodiscard]] const Fault* recent_fault(FaultKind kind, std::size_t target, std::uint64_t slot) const;
    // The beacon node is on the valid branch and responds in time.
    [[nodiscard]] bool node_works(std::size_t node, std::uint64_t slot, bool proposal) const;
    [[nodiscard]] bool has_quorum(std::size_t instance, std::uint64_t slot) const;

private:
    const Scenario& scenario_;
    const Recording& recording_;

    [[nodiscard]] bool throughout(FaultKind kind, std::size_t target, std::uint64_t slot) const;
    [[nodiscard]] bool has_nodes(std::size_t instance, std::uint64_t slot, bool proposal) const;
    [[nodiscard]] bool protector_waits(std::size_t protector, std::uint64_t slot) const;
    [[nodiscard]] bool waits_after_gap(std::size_t protector, std::uint64_t slot) const;
    [[nodiscard]] bool split_stops(std::uint64_t slot) const;
    [[nodiscard]] bool key_stopped(const Recording::Duty& duty) const;
    [[nodiscard]] bool gap_cannot_be_checked(const Recording::Duty& duty) const;
    [[nodiscard]] bool loss_cannot_show(std::uint64_t slot) const;
};

}  // namespace holdfast::scenarios
