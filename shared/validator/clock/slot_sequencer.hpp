// Selects the next slot to start: each slot once, and none that has passed, however the clock changes. No I/O.
#pragma once

#include <optional>
#include <set>

#include "shared/base/types.hpp"

namespace holdfast::validator {

class SlotSequencer {
public:
    // `now` is the clock's current slot. Slots missed during a sleep are skipped. Slots that were started while the clock was
    // ahead are started again, because none of their duties could be performed.
    [[nodiscard]] Slot next(Slot now);
    void begun(Slot slot);
    // Whether `slot` or a later one has been started.
    [[nodiscard]] bool has_begun(Slot slot) const { return !begun_.empty() && *begun_.rbegin() >= slot; }
    // Whether `begun` is more than one slot ahead of the current clock.
    [[nodiscard]] static bool too_early(Slot begun, Slot now) { return begun > now + 1; }

private:
    std::set<Slot> begun_;
};

}  // namespace holdfast::validator
