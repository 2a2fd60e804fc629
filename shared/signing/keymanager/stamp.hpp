// Orders the changes that the two instances of a pair make to one item. Pure.
#pragma once

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <string>

#include "shared/base/time.hpp"

namespace holdfast::keymanager {

// A hybrid logical timestamp: the time of the change in microseconds, or one more than the stamp that it replaces if that is
// higher. So a wrong clock never reverses two changes of which the later one knew the earlier. Older versions only count.
struct Stamp {
    std::uint64_t number{0};
    std::string by{};
    friend auto operator<=>(const Stamp&, const Stamp&) = default;
};

[[nodiscard]] inline std::uint64_t stamp_number_after(const Stamp& replaced, WallTime now) {
    const std::int64_t time = std::chrono::duration_cast<std::chrono::microseconds>(now.time_since_epoch()).count();
    return std::max(replaced.number + 1, static_cast<std::uint64_t>(std::max<std::int64_t>(time, 0)));
}

}  // namespace holdfast::keymanager
