// What an instance concludes from the heartbeats that a quorum of protectors has heard. Pure.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "healthcheck/times.hpp"
#include "shared/protection/generation.hpp"
#include "shared/protection/witness.hpp"

namespace holdfast::healthcheck {

// The instance that `holdfast setup grow` runs beside the primary during its restarts. Nobody expects it to return.
inline constexpr const char* kTemporaryStandby = "temporary-standby";

struct Sight {
    // Q protectors have answered; all else is false without.
    bool enough{false};
    // Nobody is on duty for sure: the highest generation is our own and nobody else says to be on duty (one that only a few
    // members promised us has fenced nobody), or there is none yet, or its holder itself says that it is off duty (in it).
    bool vacant{false};
    // Another instance was on duty when it was last heard, by any protector within `vacancy`.
    bool other_on_duty{false};
    // ... on duty and well within `witness_age`, by its newest heartbeat: it performs.
    bool other_performs{false};
    // Another instance is off duty and says that it could go on duty this second, within `witness_age`.
    bool other_ready{false};
    std::string other;     // its name, if any was heard
    std::string sentence;  // what was seen, for people
    // It was heard performing, but no protector still has the connection over which it heard it: its process has ended, if
    // others say so, too.
    bool other_hung_up{false};
    // The highest generation was acquired under our name: by us, by this instance before its restart, or by another process
    // that has the name, too.
    bool under_our_name{false};
    // As long as `other_performs` holds if it is not heard again; nothing if it doesn't.
    std::optional<Duration> performs_for{};
    // A protector hears `other` now, whatever it says of itself.
    bool other_lives{false};
    // The head of its beacon nodes, while it lives.
    std::optional<protection::ChainHead> other_head{};
};

// `answers`: one for each protector that answered; `highest`: the highest tenure that any of them named; `self`: our name.
[[nodiscard]] Sight look(const std::vector<std::vector<protection::Heard>>& answers, const protection::Tenure& highest,
                         std::string_view self, std::size_t quorum, const FailoverTimes& times);

}  // namespace holdfast::healthcheck
