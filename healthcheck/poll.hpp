// What a secondary's poll of the primary brought, as its rules need it.
#pragma once

#include <cstdint>
#include <string>

namespace holdfast::healthcheck {

struct Poll {
    enum class Outcome : std::uint8_t { kAnswered, kRefused, kSilent };
    Outcome outcome{Outcome::kSilent};
    // Of kAnswered.
    bool on_duty{false};
    bool healthy{false};
    bool draining{false};       // on its way off duty, not there yet
    bool drained{false};        // off duty on purpose, and waits for us
    bool ready{false};          // on standby, and would go on duty at once if we left it
    bool wants_duty{false};     // ready, and nobody has told it to stay on standby
    bool asks_for_duty{false};  // the operator has told it to take duty back
    std::string sentence;       // what it says, or why there is no answer
    bool paused{false};
    bool able{false};  // it says that it can sign, healthy or not; older versions don't say

    [[nodiscard]] bool performs() const { return outcome == Outcome::kAnswered && on_duty && healthy; }
    // Whether the secondary would do better is then decided by comparison.hpp.
    [[nodiscard]] bool holds_duty() const { return outcome == Outcome::kAnswered && on_duty && (healthy || able); }
};

}  // namespace holdfast::healthcheck
