// Draws scenarios from seeds, and simplifies those that fail.
#pragma once

#include <cstdint>
#include <functional>

#include "tests/world/scenario.hpp"

namespace holdfast::world {

// A seed gives the same scenario on every platform.
[[nodiscard]] Scenario generate(std::uint64_t seed);
[[nodiscard]] Scenario generate_cluster(std::uint64_t seed);

// Removes faults and actions, and simplifies the topology for as long as `fails` stays true.
[[nodiscard]] Scenario shrink(Scenario scenario, const std::function<bool(const Scenario&)>& fails);

}  // namespace holdfast::world
