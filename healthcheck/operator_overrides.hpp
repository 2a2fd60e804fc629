// The operator's overrides of automatic failover. They persist across restarts of either instance. Pure.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "healthcheck/failover.hpp"
#include "shared/base/json_reader.hpp"
#include "shared/base/result.hpp"
#include "shared/base/time.hpp"

namespace holdfast::healthcheck {

// Whether a primary reports a missing secondary. kAuto: once it has seen one.
enum class ExpectSecondary : std::uint8_t { kAuto, kYes, kNo };

struct OperatorOverrides {
    std::optional<WallTime> paused_since;
    // Duty stays where the operator moved it: there is no automatic failback.
    bool held{false};
    std::optional<WallTime> paused_until{};  // when the pause expires
    // Of a primary: a secondary has run beside it. Only ExpectSecondary::kNo clears this.
    bool secondary_seen{false};
    PauseVersion pause_version{};
    friend bool operator==(const OperatorOverrides&, const OperatorOverrides&) = default;
};

struct Pause {
    bool active{false};
    std::optional<WallTime> until{};
    PauseVersion version{};
    friend bool operator==(const Pause&, const Pause&) = default;
};
// A command supersedes those that its instance had seen. Of two concurrent ones, `resume` or the shorter pause wins.
[[nodiscard]] Pause merge(const Pause& ours, const Pause& theirs);

// "PRIMARY.SECONDARY"
[[nodiscard]] std::string to_string(const PauseVersion& version);
[[nodiscard]] PauseVersion read_pause_version(JsonReader& reader);

// {"paused_since":"2026-11-21T10:30:00.125Z","held":false,"paused_until":""}
[[nodiscard]] std::string render(const OperatorOverrides& orders);
// Accepts the output of this or a later version. Returns kMalformed otherwise.
[[nodiscard]] Result<OperatorOverrides> parse_operator_overrides(std::string_view json);

}  // namespace holdfast::healthcheck
