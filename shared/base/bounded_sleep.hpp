#pragma once

#include <algorithm>

#include "shared/base/task.hpp"
#include "shared/base/time.hpp"

namespace holdfast {

// For a time that was computed before an earlier suspension. If the clock was set back since, `when` may be hours away.
inline Task<void> sleep_until_at_most(Clock& clock, WallTime when, Duration longest) {
    return sleep_until(clock, std::min<WallTime>(when, clock.now() + longest));
}

}  // namespace holdfast
