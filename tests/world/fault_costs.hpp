// What each single fault costs a pair, and a plain validator client on the primary's machine. Nothing is excused.
#pragma once

#include <cstdint>
#include <ostream>

namespace holdfast::world {

// Prints one JSON line for `count` faults; the first of all is 1. Returns whether all properties held, and each fault cost the
// same, within a slot, with either instance on duty.
[[nodiscard]] bool measure_fault_costs(std::uint64_t first, std::uint64_t count, std::ostream& out);

}  // namespace holdfast::world
