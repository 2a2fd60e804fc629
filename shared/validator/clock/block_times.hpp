// Checks the wall clock against the steady-clock times at which recent blocks were announced. No I/O.
#pragma once

#include <cstddef>
#include <deque>
#include <set>

#include "shared/base/time.hpp"
#include "shared/ethereum/chain_spec.hpp"

namespace holdfast::validator {

// Wall time minus steady time.
using WallOffset = Duration;

class BlockTimes {
public:
    // `nodes`: how many beacon nodes must announce a block before it counts.
    explicit BlockTimes(std::size_t nodes) : nodes_{nodes} {}
    void set_nodes(std::size_t nodes) { nodes_ = nodes; }

    void announced(std::size_t node, Slot slot, const ethereum::SlotClock& slots, SteadyTime at);

    // Whether a wall clock with this offset can be correct. It cannot if one of the last two blocks arrived before its slot,
    // which no node with a correct clock accepts, or if all recent blocks arrived in the second half of their slot or later.
    [[nodiscard]] bool is_plausible(WallOffset offset) const;
    // Whether to follow a clock that was stepped from `before` to `set`. Yes if `before` is implausible; no if only `set` is.
    // If both are plausible, only a step too small for the blocks to reveal is followed.
    [[nodiscard]] bool accepts_step(WallOffset set, WallOffset before) const;

private:
    struct Block {
        Slot slot;
        WallTime slot_start;
        Duration slot_duration;
        std::set<std::size_t> nodes;
        SteadyTime at;  // when enough nodes had announced it
    };
    std::size_t nodes_;
    std::deque<Block> blocks_;  // newest slot first

    void evict_one();
};

}  // namespace holdfast::validator
