// The events of /eth/v1/events. Paths and fields: ethereum/beacon-APIs.
#pragma once

#include <cstdint>
#include <variant>
#include <vector>

#include "shared/base/types.hpp"

namespace holdfast::beacon {

// Events "head" and "head_v2". The latter is repeated when the block's payload arrives.
struct HeadEvent {
    Slot slot;
    Root block;
    Root previous_duty_dependent_root;  // for duties of the event's epoch
    Root current_duty_dependent_root;   // for duties of the next epoch
    bool execution_optimistic{false};
};
// Event "chain_reorg"
struct ReorgEvent {
    Slot slot;
    std::uint64_t depth{0};
};

// Events "proposer_slashing" and "attester_slashing"
struct SlashingEvent {
    std::vector<ValidatorIndex> validators;  // the slashed validators
    bool by_blocks{false};
};
// Event "execution_payload_available"
struct PayloadAvailableEvent {
    Slot slot;
    Root block;
};

// Not an API event: an unreachable node is usable again. It may have restarted and lost what it keeps only in memory: fee
// recipients, registrations and subscriptions.
struct ReturnEvent {};

using NodeEvent = std::variant<HeadEvent, ReorgEvent, SlashingEvent, PayloadAvailableEvent, ReturnEvent>;

}  // namespace holdfast::beacon
