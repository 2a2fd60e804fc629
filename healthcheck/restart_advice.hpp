// When is it safe to restart this machine? Pure.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "healthcheck/redundancy.hpp"
#include "shared/base/time.hpp"
#include "shared/protection/reports/member_status.hpp"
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
    std::optional<Duration> idle;  // from now to the slot of our next attestation or block; nothing: none is known
    // If it is safe now: so long it stays so, as far as duties are known.
    std::optional<Duration> safe_for;
    std::string sentence;
};

// Safe: no proposal of ours is due in this slot or the next two, and either the stop costs nothing or there is a slot's time
// until the next attestation or block; sync committee messages, due in every slot of a day, are only mentioned. `into_slot`:
// how far slot `now` has gone; before genesis `now` is slot 0, and this is negative. `covered`: another instance is on duty or
// ready for it, so that a planned stop costs nothing.
[[nodiscard]] RestartAdvice advise(const validator::Upcoming& upcoming, Slot now, Duration into_slot, Duration slot_duration,
                                   bool covered);

// Sets `safe_for`; after advise() and mind_protectors(), with the same arguments. `known_until`: the first slot whose proposer
// is not known yet.
void reckon_safe_time(RestartAdvice& advice, Slot now, Duration into_slot, Duration slot_duration, bool covered,
                      Slot known_until);

// A protector may run on this machine, too: while the quorum has none to spare that it could have, a restart isn't safe, and
// the sentence says until when.
void mind_protectors(RestartAdvice& advice, const std::vector<protection::MemberStatus>& members, std::size_t quorum,
                     WallTime now);

// The other instance may depend on this machine's protector.
void consider_other_instance(RestartAdvice& advice, Redundancy other);

// Either instance holds in a chain split, so the two cannot replace each other.
void consider_hold(RestartAdvice& advice);

// Adds to the message that `count` validators would repeat the doppelganger wait. The verdict does not change.
void note_never_attested(RestartAdvice& advice, std::size_t count);

}  // namespace holdfast::healthcheck
