// What an instance knows about its own part in a failover, and the other one cannot see. It affects reports, never a decision.
#pragma once

#include <algorithm>
#include <array>
#include <cstdint>
#include <string_view>

namespace holdfast::healthcheck {

enum class Redundancy : std::uint8_t {
    kUnknown,
    kReady,
    kPaused,
    kUnsuited,          // on standby, and would miss duties
    kNoSpareProtector,  // among those that it reaches
    kUnconfirmed,       // of the other instance: its last report is too old
    kRefused,           // the protectors would refuse some of its attestations
};
inline constexpr std::array<std::string_view, 7> kRedundancyNames{
    "unknown", "ready", "paused", "unsuited", "no_spare_protector", "unconfirmed", "refused"};
// The secondary sends its own with each poll.
inline constexpr const char* kRedundancyHeader = "holdfast-redundancy";

[[nodiscard]] inline std::string_view name_of(Redundancy redundancy) {
    return kRedundancyNames.at(static_cast<std::size_t>(redundancy));
}

[[nodiscard]] inline Redundancy parse_redundancy(std::string_view name) {
    const auto* found = std::ranges::find(kRedundancyNames, name);
    return found == kRedundancyNames.end() ? Redundancy::kUnknown : static_cast<Redundancy>(found - kRedundancyNames.begin());
}

}  // namespace holdfast::healthcheck
