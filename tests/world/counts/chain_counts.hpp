// The numbers that the final chain permits a figure to state.
#pragma once

#include "tests/world/counts/reading.hpp"
#include "tests/world/recording.hpp"

namespace holdfast::world {

// A duty is decided once so many blocks have followed it, or the block that includes it. Until then it may be left out, or have
// either result.
inline constexpr std::uint64_t kBlocksToDecide = 3;

struct CountRange {
    std::uint64_t least{0};
    std::uint64_t most{0};
};

struct ChainCounts {
    CountRange due;
    CountRange done;
    CountRange missed;
};

// The first slot that is not decided when slot `now` begins.
[[nodiscard]] std::uint64_t first_undecided_slot(const Recording& recording, std::uint64_t now);
// Of the duties that `figure` covers, in slot `now`.
[[nodiscard]] ChainCounts count_on_chain(const Recording& recording, const Figure& figure, std::uint64_t now);

}  // namespace holdfast::world
