// Remembers the blocks from which results were read, to notice when the beacon nodes leave that branch. Pure.
#pragma once

#include <cstddef>
#include <map>
#include <optional>

#include "shared/base/types.hpp"

namespace holdfast::validator {

class FollowedChain {
public:
    using Roots = std::map<Slot, Root>;

    // `branch`: the head and its known ancestors. After a reorg that is deep enough to change final results, returns the slot
    // of the last common block. If that block cannot be found, returns a slot before all remembered blocks.
    [[nodiscard]] std::optional<Slot> follow(const Roots& branch);
    // While the common block is being searched for: the oldest slot whose block is needed.
    [[nodiscard]] std::optional<Slot> needed_from() const { return needed_from_; }
    void forget_before(Slot slot) { roots_.erase(roots_.begin(), roots_.lower_bound(slot)); }

private:
    Roots roots_;
    std::optional<Slot> needed_from_;
    std::size_t searches_{0};
};

}  // namespace holdfast::validator
