// Converts between epochs and UTC. An epoch belongs to the date on which it begins. Pure.
#pragma once

#include <algorithm>
#include <chrono>
#include <cstdint>

#include "shared/base/time.hpp"
#include "shared/base/types.hpp"

namespace holdfast::instance {

// A day on mainnet.
inline constexpr std::uint64_t kEpochsPerDay = 225;

// Both ends are included.
struct EpochRange {
    Epoch first;
    Epoch last;

    friend bool operator==(const EpochRange&, const EpochRange&) = default;
};

struct Calendar {
    WallTime genesis{};
    Duration slot_duration{std::chrono::seconds{12}};
    std::uint64_t slots_per_epoch{32};

    [[nodiscard]] Duration epoch_duration() const { return slot_duration * static_cast<std::int64_t>(slots_per_epoch); }
    [[nodiscard]] Epoch epoch_of(Slot slot) const { return Epoch{slot.value / slots_per_epoch}; }
    [[nodiscard]] WallTime start_of(Slot slot) const { return genesis + slot_duration * static_cast<std::int64_t>(slot.value); }
    [[nodiscard]] WallTime start_of(Epoch epoch) const { return start_of(Slot{epoch.value * slots_per_epoch}); }
    // The first epoch whose attestations a block after that slot can include.
    [[nodiscard]] Epoch first_attestation_epoch_after(Slot slot) const { return std::max(epoch_of(slot + 1), Epoch{1}) - 1; }
    // The first epoch that begins at `when` or later.
    [[nodiscard]] Epoch first_from(WallTime when) const {
        if (when <= genesis) return Epoch{};
        return Epoch{static_cast<std::uint64_t>((when - genesis - Duration{1}) / epoch_duration()) + 1};
    }
    // At least 1.
    [[nodiscard]] std::uint64_t epochs_in(Duration time) const {
        return std::max<std::uint64_t>(static_cast<std::uint64_t>(time / epoch_duration()), 1);
    }
    // The epochs that are summed together with `epoch`: those of its date, in parts of at most kEpochsPerDay.
    [[nodiscard]] EpochRange day_of(Epoch epoch) const {
        const WallTime midnight{std::chrono::floor<std::chrono::days>(start_of(epoch))};
        const Epoch first = epoch - (epoch.value - first_from(midnight).value) % kEpochsPerDay;
        return {first, std::min(first + kEpochsPerDay, first_from(midnight + std::chrono::days{1})) - 1};
    }
};

}  // namespace holdfast::instance
