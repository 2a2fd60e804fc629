// Divides work on every key among iterations of the event loop, so that many keys delay no heartbeat or duty.
#pragma once

#include <chrono>
#include <cstddef>

#include "shared/base/time.hpp"

namespace holdfast::instance {

// Looking up the settings of this many keys takes a few milliseconds.
inline constexpr std::size_t kKeysPerSlice = 500;
// Between two slices.
inline constexpr Duration kSlicePause = std::chrono::milliseconds{1};

}  // namespace holdfast::instance
