// What each single fault costs a pair, and a plain validator client on the primary's machine. Nothing is excused.
#pragma once

#include <ostream>

namespace holdfast::world {

// Prints one JSON line. Returns whether all properties held in these runs.
[[nodiscard]] bool measure_fault_costs(std::ostream& out);

}  // namespace holdfast::world
