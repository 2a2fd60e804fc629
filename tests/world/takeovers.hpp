// Measures in virtual time how long it takes to replace an instance that is dead, has a stuck node, or cannot publish.
#pragma once

#include <cstdint>
#include <ostream>

namespace holdfast::world {

// Prints the slowest of `runs` takeovers of each kind. False if one exceeds its limit.
[[nodiscard]] bool measure_takeovers(std::uint64_t runs, std::ostream& out);

}  // namespace holdfast::world
