// Schedules periodic work. All users are aligned to the same ticks, so an idle machine wakes once for all of them.
#pragma once

#include "shared/base/time.hpp"

namespace holdfast {

// The next multiple of `period` on the steady clock: after `now`, and at most `period` later.
[[nodiscard]] constexpr SteadyTime next_aligned_tick(SteadyTime now, Duration period) {
    return now + period - now.time_since_epoch() % period;
}

// For work that is due once a slot and is not urgent: the first tick from `when` on. With 12-second slots it then shares the
// heartbeats' wake-up, which makes it much cheaper.
[[nodiscard]] constexpr SteadyTime at_slot_tick(SteadyTime when, Duration slot) {
    constexpr int kTicksPerSlot = 24;
    return next_aligned_tick(when - Duration{1}, slot / kTicksPerSlot);
}

[[nodiscard]] inline WallTime at_slot_tick(const Clock& clock, WallTime when, Duration slot) {
    const SteadyTime steady = clock.steady_at(when);
    return when + (at_slot_tick(steady, slot) - steady);
}

}  // namespace holdfast
