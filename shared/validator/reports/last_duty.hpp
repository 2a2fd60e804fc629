// When the duties of an exiting validator end. Pure.
//
// A sync committee is selected one period before it serves, from the validators that are active in the first epoch of that
// earlier period. A member serves, and is penalised for absence, even after its exit.
// Specification: consensus-specs, altair/beacon-chain.md: process_sync_committee_updates and get_next_sync_committee_indices.
#pragma once

#include <cstdint>
#include <optional>

#include "shared/base/types.hpp"

namespace holdfast::validator {

// Whether a validator is in the current and in the next sync committee; nothing where no beacon node has reported it.
struct SyncMembership {
    std::optional<bool> current{};
    std::optional<bool> next{};
};

struct LastDuty {
    Epoch end{};                 // the first epoch after the known duties
    bool sync_committee{false};  // a sync committee sets `end`, not the exit
    // Later than `end` while the validator may still be in a sync committee whose members are not known; otherwise equal.
    Epoch latest_end{};
    Epoch known_from{};  // the epoch in which the last such committee is selected

    [[nodiscard]] bool certain() const { return latest_end == end; }
    [[nodiscard]] bool done(Epoch now) const { return latest_end <= now; }
};

// `exit` is the validator's exit epoch. `period` is EPOCHS_PER_SYNC_COMMITTEE_PERIOD, or 0 without sync committees.
[[nodiscard]] LastDuty last_duty(Epoch exit, const SyncMembership& membership, Epoch now, std::uint64_t period);

// The last duty of two validators together.
[[nodiscard]] LastDuty later_of(const LastDuty& one, const LastDuty& other);

}  // namespace holdfast::validator
