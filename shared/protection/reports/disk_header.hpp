// Protocol: while a protector's disk has a fault, each of its responses names it in a header.
#pragma once

#include <array>
#include <cstddef>
#include <string_view>

#include "shared/base/disk_state.hpp"

namespace holdfast::protection {

inline constexpr std::string_view kDiskHeader = "holdfast-disk";
// In the order of DiskFault.
inline constexpr std::array<std::string_view, 4> kDiskHeaderValues{"", "full", "read-only", "slow"};

[[nodiscard]] constexpr std::string_view disk_header_value(DiskFault fault) {
    return kDiskHeaderValues.at(static_cast<std::size_t>(fault));
}

// kNone for an unknown value.
[[nodiscard]] constexpr DiskFault parse_disk_header(std::string_view value) {
    for (std::size_t i = 0; i < kDiskHeaderValues.size(); ++i) {
        if (kDiskHeaderValues.at(i) == value) return static_cast<DiskFault>(i);
    }
    return DiskFault::kNone;
}

}  // namespace holdfast::protection
