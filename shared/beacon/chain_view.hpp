// Whether a block is on one beacon node's chain: BeaconNode::is_on_chain(). The result is yes, no, or an error for unknown.
#pragma once

#include "shared/base/time.hpp"
#include "shared/base/types.hpp"

namespace holdfast::beacon {

struct ChainQuery {
    // The block must be the chain's newest one up to this slot. That is its own slot, or that of a checkpoint.
    Slot slot;
    Root root;
    // The node's head, as far as the caller knows. No later block is read.
    Slot head;
    // Each response extends the deadline by this much.
    Duration extension{};
};

}  // namespace holdfast::beacon
