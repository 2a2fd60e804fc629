// The answer to "are the validators working?".
#pragma once

#include <algorithm>
#include <array>
#include <cstdint>
#include <string_view>

namespace holdfast::healthcheck {

enum class SigningState : std::uint8_t {
    kUnconfirmed,
    kWorking,
    kWaiting,
    kSomeWaiting,
    kStopped,
    kSomeStopped,
    kLosing,
    kInactive,
    kExited,  // but sync committee duties may follow
    kFinished,
};
inline constexpr std::array<std::string_view, 10> kSigningStateNames{
    "unconfirmed", "working", "waiting", "some_waiting", "stopped", "some_stopped", "losing", "inactive", "exited", "finished"};

[[nodiscard]] inline std::string_view name_of(SigningState state) {
    return kSigningStateNames.at(static_cast<std::size_t>(state));
}

[[nodiscard]] inline SigningState parse_signing_state(std::string_view name) {
    const auto* found = std::ranges::find(kSigningStateNames, name);
    return found == kSigningStateNames.end() ? SigningState::kUnconfirmed
                                             : static_cast<SigningState>(found - kSigningStateNames.begin());
}

}  // namespace holdfast::healthcheck
