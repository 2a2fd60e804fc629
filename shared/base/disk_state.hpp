// The condition of a program's disk, as its last write showed it. Pure.
#pragma once

#include <cstdint>
#include <string>

namespace holdfast {

enum class DiskFault : std::uint8_t {
    kNone,
    kFull,  // or a write fails for another reason, although the directory is writable
    kReadOnly,
    kSlow,  // or it hangs
};

struct DiskState {
    DiskFault fault{DiskFault::kNone};
    std::string detail{};
};

}  // namespace holdfast
