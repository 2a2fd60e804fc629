// The inclusion of our attestations for one slot in a block.
#pragma once

#include <cstddef>

#include "shared/base/types.hpp"

namespace holdfast::validator {

struct IncludedAttestation {
    Slot slot;                  // the attested slot
    std::size_t validators{0};  // how many of ours the block includes
    Slot block_slot;
    Root block;
};

}  // namespace holdfast::validator
