// Runs a scenario: the shipped programs on the simulated machines, network and chain.
#pragma once

#include <cstdint>
#include <functional>
#include <string>

#include "tests/world/recording.hpp"

namespace holdfast::world {

class World;

struct RunOptions {
    bool trace{false};  // prints the faults, blocks and logs in virtual time
    std::uint64_t cpu_seconds{60};
    std::function<void(World&)> add_parts{};  // further observers
};

// Runs the scenario in a child process, and returns what `evaluate` makes of its recording there, or "crash: ...".
[[nodiscard]] std::string run_scenario(const Scenario& scenario, const std::function<std::string(const Recording&)>& evaluate,
                                       const RunOptions& options = {});

}  // namespace holdfast::world
