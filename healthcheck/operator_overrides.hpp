// The operator's overrides of automatic failover. They persist across restarts of either instance. Pure.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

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
    friend bool operator==(const OperatorOverrides&, const OperatorOverrides&) = default;
};

// {"paused_since":"2026-11-21T10:30:00.125Z","held":false,"paused_until":""}
[[nodiscard]] std::string render(const OperatorOverrides& orders);
// Accepts the output of this or a later version. Returns kMalformed otherwise.
[[nodiscard]] Result<OperatorOverrides> parse_operator_overrides(std::string_view json);

}  // namespace holdfast::healthcheck
