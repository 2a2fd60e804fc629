// Historical incidents as scenarios: phases of faults and branch changes, and what a validator client should achieve in each.
// Nodes 0 to 2 are meant for the primary. Nodes 3 to 5, if the simulation has them, are the secondary's own.
#pragma once

#include <json/value.h>

#include <cstddef>
#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "simulator/simulation.hpp"

namespace holdfast::sim {

// The expected attestations on the valid branch, with a threshold of two nodes in three.
enum class Expectation {
    kAllSlots,   // a threshold of good nodes agrees: at most two slots are lost
    kMostSlots,  // the nodes are slow, or a takeover is needed: at least half of the slots are attested
    kNoSlots,    // the checkpoints are disputed: nothing may be signed
    kUnspecified,
};

struct IncidentPhase {
    std::string name;
    std::uint64_t slots{0};
    Expectation expectation{Expectation::kAllSlots};
    std::map<std::size_t, Faults> faults{};  // by node; all other nodes are healthy
    std::vector<BranchOrder> branches{};
    std::uint64_t reorg_depth{0};  // of its first block
    // The test harness kills the instance on duty at the start of this phase.
    bool kills_active{false};
};

struct Incident {
    std::string name;
    std::vector<IncidentPhase> phases;
};

[[nodiscard]] std::vector<std::string> incident_names();
// Also adjusts `options` to the incident's initial conditions. `full_length` selects the real duration where the default is
// shorter. For an unknown name, kInvalidArgument lists the valid ones.
[[nodiscard]] Result<Incident> prepare_incident(std::string_view name, bool full_length, SimulationOptions& options);

// The earliest slot that is two slots before the end of an epoch and at least four slots after the start.
[[nodiscard]] Slot incident_start(const ChainConfig& config);
// Applies each phase just before its first slot, and ends when the last has begun. All arguments must outlive the task.
Task<void> play_incident(const Incident& incident, Simulation& simulation, Clock& clock);
// `name`, and `phases` with `name`, `first_slot`, `slots`, `expectation` and `kills_active`.
[[nodiscard]] Json::Value to_json(const Incident& incident, const ChainConfig& config);

}  // namespace holdfast::sim
