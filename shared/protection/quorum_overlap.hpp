// How many members it takes to overlap with every quorum.
#pragma once

#include <cstddef>

namespace holdfast::protection {

// N - Q + 1. Any set of this many members contains a member of every quorum. So together they have recorded everything that
// was approved, and if they all refuse a message, no quorum approves it.
[[nodiscard]] constexpr std::size_t blocking_set_size(std::size_t members, std::size_t quorum) { return members - quorum + 1; }

// How many protectors must say the same before it may permit a signature. One may be wrong, unless it is the whole quorum.
[[nodiscard]] constexpr std::size_t confirmations_needed(std::size_t quorum) { return quorum < 2 ? quorum : 2; }

}  // namespace holdfast::protection
