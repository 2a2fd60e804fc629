// Helpers shared by the metrics collectors.
#pragma once

#include <cstdint>

#include "shared/base/metrics.hpp"
#include "shared/base/time.hpp"

namespace holdfast::validator {

inline double metric_seconds(Duration duration) { return to_ms(duration) / 1000; }

// Raises a counter to a total that is maintained elsewhere.
inline void raise_to(const Counter& counter, std::uint64_t total) { counter.add(static_cast<double>(total) - counter.value()); }

}  // namespace holdfast::validator
