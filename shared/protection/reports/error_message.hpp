// Extracts the message from one of our error responses, {"code": 503, "message": "..."}. Empty for any other body.
#pragma once

#include <string>
#include <string_view>

namespace holdfast::protection {

[[nodiscard]] std::string error_message(std::string_view body);

// Protocol: "STATE: detail". A protector's 503 responses and its systemd status start with its state. Instances recognize
// "starting: " and "stale: ", and the packages' restart-units waits for "voting". Release 46d078f does both.
inline constexpr std::string_view kStateSeparator = ": ";
inline constexpr std::string_view kStateStarting = "starting";
inline constexpr std::string_view kStateStale = "stale";
inline constexpr std::string_view kStateStalled = "stalled";  // in 503 responses since 0.2.0
inline constexpr std::string_view kStateVoting = "voting";
[[nodiscard]] std::string state_message(std::string_view state, std::string_view detail);
// The reverse: the state with which `message` starts, if it is starting, stale or stalled. Otherwise empty.
[[nodiscard]] std::string_view idle_state_in(std::string_view message);

inline constexpr const char* kNetworkChangeAdvice =
    "Another network needs a new installation: see \"Move from a testnet to mainnet\" in docs/operate/leave.md";

}  // namespace holdfast::protection
