// When is it safe to restart this machine? Pure.
#pragma once

#include <optional>
#include <string>

#include "shared/base/time.hpp"
#include "shared/validator/upcoming.hpp"

namespace holdfast::healthcheck {

// RestartAdvice::sentence starts with one of these; the status page omits it.
inline constexpr const char* kRestartSafe = "safe now: ";
inline constexpr const char* kRestartUnsafe = "not now: ";

struct RestartAdvice {
    bool safe_now{false};
    std::optional<Slot> next_proposal;
    std::optional<Epoch> sync_committee_until;  // a key of ours is in a sync committee up to this epoch's end
    std::optional<Slot> next_attestation;
    // The time without an attestation or block. For a single instance, the longest downtime that costs no duty.
    std::optional<Duration> idle;
    // If it is safe now: so long it stays so, as far as duties are known.
    std::optional<Duration> safe_for;
    std::string sentence;
};

struct StatusDocument;

// What the advice needs beyond the status.
struct RestartFacts {
    validator::Upcoming upcoming{};
    Slot known_until{};             // the first slot whose proposer is not known yet
    std::size_t never_attested{0};  // active validators only
    bool expects_other{false};      // also if it has not been seen since the start
    bool other_could_take_over{false};
    bool other_is_leaving{false};  // it is handing over duty
    std::string needed_host{};     // an address of this machine without which the other instance cannot sign, or empty
};

// A restart stops this instance, and any protector, beacon node or remote signer beside it. In a pair, that is safe if the
// other instance would perform every duty. A single instance is safe for the time that the sentence states.
[[nodiscard]] RestartAdvice advise_restart(const StatusDocument& status, const RestartFacts& facts);

}  // namespace holdfast::healthcheck
