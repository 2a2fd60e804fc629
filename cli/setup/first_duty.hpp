// Waits for a newly started instance, and prints its progress.
#pragma once

#include <functional>
#include <string>

#include "shared/base/result.hpp"
#include "shared/base/time.hpp"

namespace holdfast::cli {

struct DutyWait {
    std::string socket;                          // of the instance
    Duration limit;                              // kTimeout after this; the instance keeps running
    std::function<bool()> is_alive;              // whether its service is running; false ends the wait
    std::function<std::string()> describe_exit;  // the end of its log and where to find the rest, for the error message
};

// Waits until one of its attestations is included in a block, and prints which. Also succeeds, with a message, if none of its
// validators is active yet. Both waits fail at once if all active validators are halted.
[[nodiscard]] Result<void> wait_for_first_duty(const DutyWait& wait);
// Waits until the instance is on duty, or could take over immediately with all keys.
[[nodiscard]] Result<void> wait_until_ready(const DutyWait& wait);

}  // namespace holdfast::cli
