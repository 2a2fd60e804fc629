#include "healthcheck/restart_advice.hpp"

#include <algorithm>

#include "healthcheck/document.hpp"
#include "healthcheck/other_instance.hpp"
#include "healthcheck/page/verdict.hpp"
#include "shared/base/text.hpp"
#include "shared/base/time_text.hpp"

namespace holdfast::healthcheck {

namespace {

// A handover takes less than two slots: a proposal further ahead is performed after it.
constexpr std::int64_t kSlotsBeforeProposal = 2;
// The longest doppelganger wait, and an epoch of downtime before it.
constexpr std::int64_t kEpochsBeforeActivation = 4;

std::string seconds(Duration duration) {
    return std::to_string(std::chrono::duration_cast<std::chrono::seconds>(duration).count()) + " s";
}

// The functions named *_cost() say why a restart would lose duties, or return an empty string.
class Advisor {
public:
    Advisor(const StatusDocument& status, const RestartFacts& facts)
        : status_{status}, facts_{facts}, upcoming_{facts.upcoming} {}

    [[nodiscard]] RestartAdvice advise() const {
        RestartAdvice advice;
        advice.next_proposal = upcoming_.next_proposal;
        advice.next_attestation = upcoming_.next_attestation;
        advice.sync_committee_until = upcoming_.sync_committee_until;
        advice.idle = idle();
        std::string cost = instance_cost();
        if (const std::string more = machine_cost(); !more.empty())
            cost += cost.empty() ? more + "; restarting only the instance costs no duty" : "; and " + more;
        advice.safe_now = cost.empty();
        advice.sentence = advice.safe_now ? kRestartSafe + why_safe() : kRestartUnsafe + cost;
        if (advice.safe_now) advice.safe_for = safe_for();
        return advice;
    }

private:
    const StatusDocument& status_;
    const RestartFacts& facts_;
    const validator::Upcoming& upcoming_;

    [[nodiscard]] bool in_pair() const { return status_.other || status_.peer || facts_.expects_other; }
    [[nodiscard]] std::string other() const { return status_.health.role == "secondary" ? "the primary" : "the secondary"; }
    [[nodiscard]] Duration epoch() const { return static_cast<std::int64_t>(status_.slots_per_epoch) * status_.slot_duration; }

    // To the beginning of `slot`; zero if it has begun.
    [[nodiscard]] Duration until(Slot slot) const {
        if (!status_.slot || slot < *status_.slot) return Duration::zero();
        constexpr std::uint64_t kFar = 1'000'000;  // prevents an overflow
        const auto slots = static_cast<std::int64_t>(std::min(slot - *status_.slot, kFar));
        return std::max(slots * status_.slot_duration - status_.into_slot, Duration::zero());
    }
    [[nodiscard]] std::string when(Slot slot) const {
        const Duration left = until(slot);
        return (left == Duration::zero() ? "now" : "in " + seconds(left)) + " (slot " + to_string(slot) + ")";
    }
    [[nodiscard]] bool is_imminent(const std::optional<Slot>& slot) const {
        return slot && until(*slot) < status_.slot_duration;
    }

    [[nodiscard]] std::optional<Duration> idle() const {
        if (!upcoming_.known) return std::nullopt;
        std::optional<Duration> least;
        const auto limit = [&least](Duration time) { least = std::min(least.value_or(time), time); };
        for (const auto& slot : {upcoming_.next_proposal, upcoming_.next_attestation, upcoming_.next_sync_committee}) {
            if (slot) limit(until(*slot));
        }
        if (in_pair() || status_.active_validators == 0) return least;
        limit(until(facts_.known_until));
        // A protector that was down for an epoch refuses the attestations of the epoch in which it returns.
        limit(epoch() - status_.slot_duration);
        return least;
    }

    [[nodiscard]] bool activation_is_near() const {
        if (!status_.stake || !status_.stake->first_activation) return false;
        const Duration left = *status_.stake->first_activation - status_.now;
        return left > Duration::zero() && left < kEpochsBeforeActivation * epoch();
    }
    [[nodiscard]] bool knows_duties() const {
        if (!upcoming_.known) return false;
        if (!status_.stake || !status_.stake->last_duty) return true;
        // Between these times, an exited validator may be in a sync committee.
        return status_.now < status_.stake->last_duty->end || status_.now >= status_.stake->last_duty->latest_end;
    }
    [[nodiscard]] bool has_no_duties() const {
        return knows_duties() && status_.active_validators + status_.held_back == 0 && !idle() &&
               !upcoming_.sync_committee_until && !activation_is_near();
    }

    [[nodiscard]] std::string instance_cost() const {
        if (status_.health.checks.empty()) return "this instance is still starting, and cannot tell what a restart would cost";
        if (has_hold(status_)) return "the instances cannot replace each other during a chain split";
        if (in_pair() && !status_.health.on_duty) return standby_cost();
        if (!knows_duties()) return "the upcoming duties are not known yet";
        if (has_no_duties()) return {};
        std::string cost = in_pair() ? handover_cost() : downtime_cost();
        if (upcoming_.next_proposal && until(*upcoming_.next_proposal) <= kSlotsBeforeProposal * status_.slot_duration) {
            const std::string proposal = "a block proposal is due " + when(*upcoming_.next_proposal);
            return proposal + (cost.empty() ? "; restart after it" : "; and " + cost);
        }
        return cost;
    }

    [[nodiscard]] static std::string wait_cost(std::size_t validators) {
        if (validators == 0) return {};
        return count_text(validators, "validator has", "validators have") +
               " not attested yet, and a restart could delay the first attestation by an epoch or more";
    }

    [[nodiscard]] std::string downtime_cost() const {
        if (const std::size_t waiting = std::max(facts_.never_attested, status_.held_back); waiting > 0)
            return wait_cost(waiting);
        if (activation_is_near()) return "a validator is about to be activated, and its first duties are not known yet";
        if (upcoming_.sync_committee_until) {
            return "a validator is in the sync committee until the end of epoch " + to_string(*upcoming_.sync_committee_until) +
                   ": it misses one message for each slot of downtime";
        }
        if (is_imminent(upcoming_.next_sync_committee))
            return "sync committee duties begin " + when(*upcoming_.next_sync_committee);
        if (is_imminent(upcoming_.next_attestation))
            return "attestations are due " + when(*upcoming_.next_attestation) +
                   ", and no other instance is ready to take over";
        if (status_.active_validators > 0 && is_imminent(facts_.known_until))
            return "the next block proposers are not known yet";
        return {};
    }

    [[nodiscard]] std::string standby_cost() const {
        if (!status_.other || !status_.other->on_duty || !status_.other->ready || facts_.other_is_leaving)
            return has_no_duties() ? ""
                                   : other() + " is not confirmed to be on duty and healthy, so this instance may be needed";
        return other_instance_cost();
    }

    [[nodiscard]] std::string handover_cost() const {
        if (!status_.other || !facts_.other_could_take_over || status_.other->redundancy == Redundancy::kUnsuited)
            return other() + " cannot take over, so every duty would be missed until this machine is back";
        // The other instance must act by itself if the beacon node stops before this instance does.
        if (status_.health.paused || status_.other->redundancy == Redundancy::kPaused) {
            return std::string{"automatic failover is paused; first run holdfast resume, or holdfast "} +
                   (status_.health.role == "secondary" ? "failback" : "failover");
        }
        // The other instance's wait may end later.
        if (status_.held_back > 0) return wait_cost(status_.held_back);
        if (standby_would_miss_duties(status_)) return other() + " would miss duties";
        return other_instance_cost();
    }

    [[nodiscard]] std::string other_instance_cost() const {
        const Standing& peer = status_.comparison.peer;
        if (status_.other->redundancy == Redundancy::kUnconfirmed) return "there is no connection to " + other();
        if (status_.other->redundancy == Redundancy::kRefused) return "the protectors would refuse attestations of " + other();
        if (status_.comparison.is_split()) return "the beacon nodes of the two instances follow different branches";
        if (peer.unable || peer.execution_fault || !peer.loses.empty()) return other() + " would miss duties";
        // The shortfall is known only while both instances are able.
        return peer.shortfall.empty() && peer.behind ? "the beacon nodes of " + other() + " are behind" : peer.shortfall;
    }

    // Of the other programs on this machine.
    [[nodiscard]] std::string machine_cost() const {
        if (status_.health.checks.empty() || status_.protectors.empty()) return {};
        const protection::Spare spare = protection::find_spare(status_.protectors, status_.quorum);
        std::string absent;
        for (const protection::MemberStatus& member : status_.protectors) {
            if (!protection::unavailable_names({member}).empty())
                absent += (absent.empty() ? "" : ", ") + status_.machines.label(member.name);
        }
        if (!spare.one_may_stop && !absent.empty()) {
            return "no other protector may be stopped " +
                   (spare.from ? "before " + clock_text(*spare.from, status_.now) : "until " + absent + " is available again");
        }
        if (!in_pair() || (status_.health.on_duty && has_no_duties())) return {};
        if (!spare.one_may_stop) return "every protector is needed: nothing is signed while one is stopped";
        if (!status_.other || !status_.other->answers) return {};
        if (status_.other->redundancy == Redundancy::kNoSpareProtector) return other() + " reaches no spare protector";
        if (facts_.needed_host.empty()) return {};
        return other() + " depends on a beacon node, remote signer or protector on this machine (" + facts_.needed_host + ")";
    }

    [[nodiscard]] std::string why_safe() const {
        if (!status_.health.on_duty && status_.other && status_.other->on_duty) return other() + " is on duty";
        if (in_pair() && !has_no_duties()) return other() + " is ready to take over";
        const std::optional<Duration> time = idle();
        if (!time) return "no duty is scheduled";
        return "no duty is due for " + seconds(*time) + "; the machine and its beacon node must be back by then" +
               (upcoming_.next_sync_committee ? "; a validator is in the next sync committee" : "");
    }

    [[nodiscard]] Duration safe_for() const {
        Duration least = until(facts_.known_until);
        if (upcoming_.next_proposal && status_.health.on_duty)
            least = std::min(least, until(*upcoming_.next_proposal) - kSlotsBeforeProposal * status_.slot_duration);
        if (const std::optional<Duration> time = idle(); time && !in_pair())
            least = std::min(least, *time - status_.slot_duration);
        return std::max(least, Duration::zero());
    }
};

}  // namespace

RestartAdvice advise_restart(const StatusDocument& status, const RestartFacts& facts) {
    return Advisor{status, facts}.advise();
}

}  // namespace holdfast::healthcheck
