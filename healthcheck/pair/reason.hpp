// Why an instance takes, keeps or gives up duty.
#pragma once

#include <cstdint>
#include <string_view>

namespace holdfast::healthcheck {

// In the order of their precedence. rules.cpp has the conditions.
enum class Reason : std::uint8_t {
    kFenced,
    kForced,
    kHandoverFailed,
    kMoving,
    kShutdown,
    kStopping,
    kSharedMode,
    kStart,
    kStandbyNotReady,
    kRequested,
    kHandedOver,
    kOwnGeneration,
    kPaused,
    kSharedOutage,
    kStartGrace,
    kUnhealthy,
    kFailed,
    kDispute,
    kChosenBranch,
    kAcceptedBranch,
    kBehind,
    kBranchBackoff,
    kFewerBlocks,
    kStandbyFails,
    kBlockRefused,
    kLosesDuties,
    kFewerKeys,
    kExecutionFault,
    kStandbyWorse,
    kLate,
    kImpaired,
    kFailback,
    kNone,
};

// These names travel between the instances.
[[nodiscard]] std::string_view to_string(Reason reason);
// kNone for a name of a later release.
[[nodiscard]] Reason parse_reason(std::string_view name);

}  // namespace holdfast::healthcheck
