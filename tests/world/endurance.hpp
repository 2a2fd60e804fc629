// One long scenario, in which no program restarts, and whose use of resources must stop growing.
#pragma once

#include <cstdint>
#include <ostream>

namespace holdfast::world {

// Prints the memory, files and connections of each program. Returns whether they stay bounded and the properties hold.
[[nodiscard]] bool run_endurance(std::uint64_t hours, std::ostream& out);

}  // namespace holdfast::world
