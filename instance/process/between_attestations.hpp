// The part of each slot in which low-priority work does not delay attestations.
#pragma once

#include <optional>

#include "shared/ethereum/chain_spec.hpp"
#include "shared/page/shared_page.hpp"

namespace holdfast::instance {

// From two fifths into the slot of `when`, after its attestations are sent, until the next slot. Nothing before genesis.
[[nodiscard]] std::optional<page::QuietPeriod> between_attestations(const ethereum::SlotClock& slots, WallTime when);

}  // namespace holdfast::instance
