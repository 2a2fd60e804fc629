// Whether our sync committee messages reach the blocks, beside those of the other members. Each subcommittee is judged alone,
// because it has its own subnet and its own aggregators. `slots` are in ascending order. Pure.
#pragma once

#include <cstdint>
#include <span>
#include <string>

#include "shared/validator/record/summaries.hpp"

namespace holdfast::validator {

inline constexpr std::uint64_t kSyncWindowSlots = 64;

[[nodiscard]] SyncCounts count_sync_messages(std::span<const SlotFigures> slots, Slot now);
// Describes a continuing loss of the messages that this instance has tried to publish; empty if there is none.
[[nodiscard]] std::string find_sync_loss(std::span<const SlotFigures> slots, Slot now);

}  // namespace holdfast::validator
