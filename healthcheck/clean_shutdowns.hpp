// Which programs of the installation were stopped on purpose, as by a reboot. It affects reports, never a decision.
#pragma once

#include <map>
#include <optional>
#include <string>

#include "shared/base/time.hpp"

namespace holdfast::healthcheck {

inline constexpr Duration kRebootTime = std::chrono::minutes{15};

// When each program received its stop signal, on this machine's clock. An entry ends once the program works again, so a later
// crash has none.
struct CleanShutdowns {
    std::optional<WallTime> own{};  // this instance: it is stopping, or has not been ready since it was stopped
    std::optional<WallTime> other_instance{};
    std::map<std::string, WallTime> protectors{};  // by name
};

// Whether a clean shutdown at that time still explains the absence of a program. The clock may have been set back since.
[[nodiscard]] inline bool is_rebooting(const std::optional<WallTime>& shutdown, WallTime now) {
    return shutdown && std::chrono::abs(now - *shutdown) < kRebootTime;
}

}  // namespace holdfast::healthcheck
