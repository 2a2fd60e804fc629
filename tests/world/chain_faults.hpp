// Translates a scenario into holdfast-sim's options, node faults, branches and block times.
#pragma once

#include <optional>
#include <set>
#include <vector>

#include "simulator/simulation.hpp"
#include "tests/world/world.hpp"

namespace holdfast::world {

// For a simulation that is constructed at the start of the install slot. Its last node is the foreign one.
[[nodiscard]] sim::SimulationOptions simulation_options(const Scenario& scenario, const std::string& address);

// Used in the simulation's process.
class ChainFaults {
public:
    ChainFaults(World& world, sim::Simulation& simulation, TaskGroup& tasks);

    // Brings the nodes and branches into the state that the faults of this instant prescribe.
    void apply();
    // Before the slot begins. Returns when the block of a simulated proposer is published in it.
    Time plan(std::uint64_t slot);
    // At second 8 of each slot.
    void stall_nodes();

private:
    World& world_;
    sim::Simulation& simulation_;
    TaskGroup& tasks_;
    std::vector<sim::Faults> applied_;  // by node
    std::optional<std::size_t> invalid_branch_;
    const Fault* division_{nullptr};  // of the stake, from its first block on
    std::set<const Fault*> reorgs_done_;

    [[nodiscard]] sim::Faults faults_of(std::size_t node) const;
    [[nodiscard]] bool is_refused_payload(const net::ServerRequest& request) const;
    void apply_to_node(std::size_t node);
    [[nodiscard]] bool is_with_targets(std::size_t node) const;
    [[nodiscard]] std::uint64_t share_of_targets() const;
    [[nodiscard]] Rejection rejection(bool targets) const;
    void order(const sim::BranchOrder& wanted);
    void apply_branches();
    void record_false_reports();
    [[nodiscard]] bool has_block(std::uint64_t slot) const;
    [[nodiscard]] std::uint64_t reorg_depth(std::uint64_t slot);
    [[nodiscard]] bool orphans_head(std::uint64_t slot);
    [[nodiscard]] bool plan_division(std::uint64_t slot, bool proposed);
};

}  // namespace holdfast::world
