#include "healthcheck/restart_advice.hpp"

#include <algorithm>

#include "shared/base/text.hpp"
#include "shared/base/time_text.hpp"

namespace holdfast::healthcheck {

namespace {

// A restart takes less than two slots: a proposal further ahead is performed after it.
constexpr std::int64_t kSlotsBeforeProposal = 2;

std::string seconds(Duration duration) {
    return std::to_string(std::chrono::duration_cast<std::chrono::seconds>(duration).count()) + " s";
}

class Advisor {
public:
    Advisor(Slot now, Duration into_slot, Duration slot_duration)
        : now_{now}, into_slot_{into_slot}, slot_duration_{slot_duration} {}

    // To the beginning of `slot`; zero if it has begun.
    [[nodiscard]] Duration until(Slot slot) const {
        if (slot < now_) return Duration::zero();
        // Slots that are further ahead than anybody waits are all the same.
        constexpr std::uint64_t kFar = 1'000'000;
        const auto slots = static_cast<std::int64_t>(std::min(slot - now_, kFar));
        return std::max(slots * slot_duration_ - into_slot_, Duration::zero());
    }
    [[nodiscard]] std::string when(Slot slot) const {
        const Duration left = until(slot);
        if (left == Duration::zero()) return "now (slot " + to_string(slot) + ")";
        return "in " + seconds(left) + " (slot " + to_string(slot) + ")";
    }
    [[nodiscard]] std::optional<Duration> idle(const validator::Upcoming& upcoming) const {
        std::optional<Duration> least;
        for (const std::optional<Slot>& slot : {upcoming.next_proposal, upcoming.next_attestation}) {
            if (slot && (!least || until(*slot) < *least)) least = until(*slot);
        }
        return least;
    }
    [[nodiscard]] bool near(const std::optional<Slot>& proposal) const {
        return proposal && until(*proposal) <= kSlotsBeforeProposal * slot_duration_;
    }

private:
    Slot now_;
    Duration into_slot_;
    Duration slot_duration_;
};

std::string safe_sentence(const RestartAdvice& advice, bool idle_enough, bool covered) {
    std::string text = kRestartSafe;
    const std::string what = advice.sync_committee_until ? "no attestation or block" : "no duty";
    if (idle_enough) text += advice.idle ? what + " is due for " + seconds(*advice.idle) : "no duty is scheduled";
    if (covered) text += std::string{idle_enough ? ", and " : ""} + "another instance is on duty or ready to take over";
    return text;
}

}  // namespace

RestartAdvice advise(const validator::Upcoming& upcoming, Slot now, Duration into_slot, Duration slot_duration, bool covered) {
    RestartAdvice advice;
    if (!upcoming.known) {
        advice.sentence = std::string{kRestartUnsafe} + "the upcoming duties are not known yet";
        return advice;
    }
    const Advisor advisor{now, into_slot, slot_duration};
    advice.next_proposal = upcoming.next_proposal;
    advice.next_attestation = upcoming.next_attestation;
    advice.sync_committee_until = upcoming.sync_committee_until;
    advice.idle = advisor.idle(upcoming);
    const bool idle_enough = !advice.idle || *advice.idle >= slot_duration;
    if (advisor.near(upcoming.next_proposal)) {
        advice.sentence = std::string{kRestartUnsafe} + "a block proposal is due " + advisor.when(*upcoming.next_proposal) +
                          "; restart after it";
    } else if (covered || idle_enough) {
        advice.safe_now = true;
        advice.sentence = safe_sentence(advice, idle_enough, covered);
    } else {
        advice.sentence = std::string{kRestartUnsafe} + "attestations are due " + advisor.when(*upcoming.next_attestation) +
                          ", and no other instance is ready to take over";
    }
    if (upcoming.sync_committee_until) {
        advice.sentence +=
            "; a validator is in the sync committee until the end of epoch " + to_string(*upcoming.sync_committee_until);
        // That can be a day: nobody waits so long with a restart, and what it costs is little.
        if (!covered) advice.sentence += ": it misses one message for each slot of downtime";
    }
    return advice;
}

void mind_protectors(RestartAdvice& advice, const std::vector<protection::MemberStatus>& members, std::size_t quorum,
                     WallTime now) {
    const protection::Spare spare = protection::find_spare(members, quorum);
    if (members.empty() || spare.one_may_stop) return;
    const std::string without = protection::unavailable_names(members);
    if (without.empty()) {
        advice.sentence += "; every protector is needed: nothing is signed while one is stopped";
        return;
    }
    const std::string until =
        spare.from ? "before " + clock_text(*spare.from, now) : "until " + without + " is available again";
    const std::string protectors = "no other protector may be stopped " + until;
    advice.sentence = advice.safe_now ? kRestartUnsafe + protectors + "; restarting only this instance: " + advice.sentence
                                      : advice.sentence + "; and " + protectors;
    advice.safe_now = false;
}

void consider_other_instance(RestartAdvice& advice, Redundancy other) {
    if (!advice.safe_now || other != Redundancy::kNoSpareProtector) return;
    advice.safe_now = false;
    advice.sentence = std::string{kRestartUnsafe} +
                      "the other instance reaches no spare protector; restarting only this instance: " + advice.sentence;
}

void consider_hold(RestartAdvice& advice) {
    advice.safe_now = false;
    advice.sentence = std::string{kRestartUnsafe} + "the instances cannot replace each other during a chain split";
}

void note_never_attested(RestartAdvice& advice, std::size_t count) {
    if (count == 0) return;
    advice.sentence += "; " + count_text(count, "validator has", "validators have") +
                       " not attested yet and would repeat the doppelganger wait after a restart";
}

void reckon_safe_time(RestartAdvice& advice, Slot now, Duration into_slot, Duration slot_duration, bool covered,
                      Slot known_until) {
    advice.safe_for.reset();
    if (!advice.safe_now) return;
    const Advisor advisor{now, into_slot, slot_duration};
    Duration least = advisor.until(known_until);
    if (advice.next_proposal) {
        least = std::min(least, advisor.until(*advice.next_proposal) - kSlotsBeforeProposal * slot_duration);
    }
    if (!covered && advice.next_attestation) {
        least = std::min(least, advisor.until(*advice.next_attestation) - slot_duration);
    }
    advice.safe_for = std::max(least, Duration::zero());
}

}  // namespace holdfast::healthcheck
