// What the rules of primary and secondary have in common: what goes in, and what is to be done.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "shared/base/time.hpp"

namespace holdfast::healthcheck {

// What the rules want done (coordinator.hpp). Each is given out once, and answered by the call named beside it.
enum class Action : std::uint8_t {
    kLook,       // ask the protectors whom they have heard: on_sight()
    kGoOnDuty,   // acquire a generation, adopt, open the gate, catch up: on_duty_begun() or on_duty_failed()
    kDrain,      // begin nothing new after a slot's end (drain.hpp): on_drained() when no duty is under way
    kGoOnAgain,  // open the gate again, in the generation that is still ours, and catch up: no answer
    kStandDown,  // close the gate at once: no answer
};
[[nodiscard]] std::string_view to_string(Action action);

// Could this instance go on duty this second?
struct Readiness {
    bool ready{false};
    std::string why_not;
};

// What an operator asks for.
enum class Command : std::uint8_t {
    kFailover,       // duty goes to the secondary, planned; no automatic failback afterwards
    kForceFailover,  // at the secondary: take duty at once, without waiting for the primary
    kFailback,       // duty goes to the primary, planned
    kForceFailback,  // at the primary: take duty at once
    kPause,          // nothing automatic until kResume: no takeover, no failback; planned handovers go on
    kResume,
};
[[nodiscard]] std::string_view to_string(Command command);
// Whether a secondary that was asked for it passes it on to the primary.
[[nodiscard]] constexpr bool is_passed_on(Command command) {
    return command == Command::kFailover || command == Command::kPause || command == Command::kResume;
}

inline constexpr Duration kPauseMax = std::chrono::hours{24 * 365};

// A version vector of the pair's pause: each number identifies the last `pause` or `resume` that was given at that instance.
struct PauseVersion {
    std::uint64_t primary{0};
    std::uint64_t secondary{0};
    friend bool operator==(const PauseVersion&, const PauseVersion&) = default;

    [[nodiscard]] bool includes(const PauseVersion& other) const {
        return primary >= other.primary && secondary >= other.secondary;
    }
};

// A command as it is sent.
struct CommandText {
    Command command{};
    std::optional<Duration> limit{};        // of a pause, in whole seconds: it ends by itself
    std::optional<PauseVersion> version{};  // if this is no new command, but the secondary's state of the pause
    friend bool operator==(const CommandText&, const CommandText&) = default;
};

// A change that has happened; the driver logs it and keeps the last ones for the status.
struct Change {
    std::string from;
    std::string to;
    std::string why;
    bool planned{false};  // duty was handed over or requested, not taken after a failure
};

}  // namespace holdfast::healthcheck
