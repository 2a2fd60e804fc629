// What a poll says about the other instance, as input to the failover rules. Polls carry state in both directions.
#pragma once

#include <array>
#include <cstdint>
#include <string>

#include "healthcheck/pair/reason.hpp"
#include "shared/base/time.hpp"

namespace holdfast::healthcheck {

struct Poll {
    enum class Outcome : std::uint8_t { kAnswered, kRefused, kSilent };
    // Since when its beacon nodes have been usable, its clock right, its execution clients working, and its head recent.
    // A restart changes all.
    using Recoveries = std::array<WallTime, 4>;

    Outcome outcome{Outcome::kSilent};
    // Valid with kAnswered.
    bool on_duty{false};
    bool healthy{false};
    bool draining{false};       // leaving duty, but not finished
    bool drained{false};        // has left duty on purpose and waits for the secondary
    bool ready{false};          // on standby, and would take over at once if the secondary left duty
    bool wants_duty{false};     // ready, and not held on standby by the operator
    bool asks_for_duty{false};  // the operator has requested a failback
    std::string sentence;       // a summary of the response, or why there is none
    bool paused{false};
    bool able{false};                 // reports that it can sign, healthy or not
    bool mutual{false};               // the polled instance has the state of the polling one
    Reason last_move{Reason::kNone};  // PairReport::reason
    bool branch_chosen{false};
    bool backs_off{false};
    Recoveries recoveries{};

    [[nodiscard]] bool performs() const { return outcome == Outcome::kAnswered && on_duty && healthy; }
    // If true, comparison.hpp decides whether this instance would do better.
    [[nodiscard]] bool holds_duty() const { return outcome == Outcome::kAnswered && on_duty && (healthy || able); }
};

}  // namespace holdfast::healthcheck
