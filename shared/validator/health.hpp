// What an engine says of itself: checks, each with its own verdict and sentence. What healthy means is in
// healthcheck/check.hpp.
#pragma once

#include <string>

#include <optional>
#include "shared/base/time.hpp"
#include "shared/base/types.hpp"
#include "shared/health/checks.hpp"

namespace holdfast::validator {

using health::Check;

// For HealthCheck::extent.
enum class Extent : std::uint8_t { kTotal, kPartial };
[[nodiscard]] constexpr Extent total_if(bool total) { return total ? Extent::kTotal : Extent::kPartial; }

struct HealthCheck {
    Check id{};
    bool ok{false};
    std::string detail;
    Extent extent{Extent::kTotal};  // kPartial only if the check's row has such a failure
    // The failure is a deliberate refusal of some duties. The instance can be on duty, and performs the others.
    bool safety_stop{false};
    // Validators wait as planned, and sign from this time on. A failure then needs no action. Never set for an overdue wait.
    std::optional<WallTime> planned_until{};
    std::optional<Check> cause{};                  // a check that says the same, if it fails too
    std::optional<health::ProblemCode> problem{};  // if the check can fail for several reasons
    std::optional<Slot> last_loss{};               // if it fails for lost duties: the latest slot with one

    // While it fails.
    [[nodiscard]] health::Impact impact() const {
        if (safety_stop) return health::Impact::kSafetyStop;
        const health::CheckRow& row = health::row_of(id);
        return extent == Extent::kPartial && row.partial ? row.partial->impact : row.impact;
    }
};

}  // namespace holdfast::validator
