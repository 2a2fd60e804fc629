#include "healthcheck/pair/peer_watch.hpp"

#include <algorithm>
#include <utility>

#include "healthcheck/failover_rule.hpp"
#include "shared/base/tick.hpp"

namespace holdfast::healthcheck {

namespace {

// Protectors may notice the end of a process a moment after we do.
constexpr Duration kFirstLookPause = std::chrono::milliseconds{10};

bool has_lasted(const std::optional<SteadyTime>& since, Duration time, SteadyTime now) { return since && now - *since >= time; }

}  // namespace

void PeerWatch::on_poll(const Poll& poll, bool loses_duties) {
    // An instance that has just gone on duty gets the full number of polls to become healthy.
    if (poll.on_duty && !poll_.on_duty && !is_silent()) bad_polls_ = 0;
    poll_ = poll;
    start_is_over_ = start_is_over_ || poll.on_duty;
    if (!polls_) return;
    const bool answered = poll.outcome == Poll::Outcome::kAnswered;
    if (answered) {
        lost_duties_ = poll.holds_duty() && loses_duties;
        hung_up_until_ = {};
    }
    if (poll.holds_duty() || (answered && !in_force(FailoverRule::kUnhealthyCounts))) {
        bad_polls_ = 0;
        return;
    }
    // What the protectors said at another time does not count.
    if (bad_polls_ == 0) {
        forget_sight();
        look_at_ = {};
    }
    const bool certain = poll.outcome == Poll::Outcome::kRefused && in_force(FailoverRule::kRefusedCountsAtOnce);
    bad_polls_ = certain ? times_.polls_to_suspect : std::min(bad_polls_ + 1, times_.polls_to_suspect);
}

void PeerWatch::on_sight(const Sight& sight, SteadyTime now) {
    looking_ = false;
    sight_ = sight;
    seen_at_ = now;
    hung_up_until_ = sight.other_hung_up ? disconnected_until_ : SteadyTime{};
    const auto track = [now](std::optional<SteadyTime>& since, bool holds) {
        since = holds ? std::optional{since.value_or(now)} : std::nullopt;
    };
    track(quiet_since_, sight.enough && !sight.other_on_duty);
    // An outage that this instance shares may end for both, so it does not count against a running one.
    track(unserved_since_, sight.enough && !sight.other_performs && (armed_ || !sight.other_lives));

    Duration pause = polls_ ? times_.look_interval : next_aligned_tick(now, times_.look_interval) - now;
    // A suspicion is confirmed as soon as the last heartbeat has expired.
    if (polls_ && sight.performs_for) pause = std::min(pause, *sight.performs_for + std::chrono::milliseconds{1});
    if (connection_closed(now)) {
        look_pause_ = std::min(std::max(2 * look_pause_, kFirstLookPause), times_.look_interval);
        pause = std::min(pause, look_pause_);
    }
    look_at_ = now + std::max(pause, kFirstLookPause);
}

void PeerWatch::on_disconnected(SteadyTime now) {
    // A query that is under way began before the connection closed, so another one begins now.
    if (now >= disconnected_until_) {
        looking_ = false;
        look_requested_ = true;
        look_at_ = now;
        look_pause_ = {};
    }
    disconnected_until_ = now + times_.witness_age;
}

void PeerWatch::update(bool armed, SteadyTime now) {
    if (!std::exchange(armed_, armed) && armed) {
        if (!grace_until_) grace_until_ = now + times_.start_grace;
        // What it reported during an outage that was also ours does not count: that may be over for both.
        if (poll_.outcome == Poll::Outcome::kAnswered) bad_polls_ = 0;
        if (polls_) forget_sight();
    }
    const bool suspected = polls_ && armed && is_suspected(now);
    if (std::exchange(was_suspected_, suspected) || !suspected || is_unheard()) return;
    forget_sight();
    look_at_ = now;
    look_pause_ = {};
}

void PeerWatch::on_duty_left() {
    bad_polls_ = 0;
    poll_.drained = false;
    disconnected_until_ = hung_up_until_ = {};
    forget_sight();
}

void PeerWatch::on_takeover_failed(SteadyTime now) {
    disconnected_until_ = hung_up_until_ = {};
    look_at_ = now + times_.look_interval;
    forget_sight();
}

void PeerWatch::forget_sight() {
    sight_ = {};
    quiet_since_.reset();
    unserved_since_.reset();
}

SteadyTime PeerWatch::next_look(bool watching) const {
    const bool needed = !polls_ || look_requested_ || (watching && (in_doubt() || bad_polls_ >= times_.polls_to_suspect));
    return needed && !looking_ ? look_at_ : SteadyTime::max();
}

void PeerWatch::on_look_begun() {
    looking_ = true;
    look_requested_ = false;
    if (polls_) forget_sight();
}

// One poll got no response.
bool PeerWatch::in_doubt() const {
    return is_silent() && bad_polls_ > 0 && in_force(FailoverRule::kSilenceWitnessedCountsAtOnce);
}

bool PeerWatch::connection_closed(SteadyTime now) const {
    return polls_ ? poll_.outcome == Poll::Outcome::kRefused : now < disconnected_until_;
}

bool PeerWatch::is_suspected(SteadyTime now) const {
    if (polls_) return bad_polls_ >= times_.polls_to_suspect || is_unheard();
    const bool overdue = has_lasted(unserved_since_, times_.patience, now) && !(poll_.holds_duty() && sight_.other_lives);
    return (overdue || (connection_closed(now) && sight_.other_hung_up)) && in_force(FailoverRule::kUnwellHolderReplaced);
}

bool PeerWatch::protectors_confirm(const Comparison& comparison) const {
    if (!in_force(FailoverRule::kWitnessesAsked)) return true;
    // An instance that the comparison has left on duty although it loses duties is not replaced because of a slow poll.
    const bool compared = lost_duties_ && is_silent() && sight_.other_lives && sight_.other_on_duty &&
                          (comparison.disputed || comparison.is_split() || bad_polls_ < times_.polls_to_suspect);
    return sight_.enough && (!(sight_.other_performs || compared) || !in_force(FailoverRule::kWitnessesBelieved));
}

PeerState PeerWatch::state(const Comparison& comparison, SteadyTime now) const {
    PeerState peer;
    peer.responds_on_duty = poll_.on_duty;
    peer.on_duty = poll_.on_duty || (!polls_ && sight_.other_on_duty);
    peer.comparable = poll_.holds_duty() || comparison.by_heartbeats;
    // An instance that is heard only through the protectors sees there that duty is vacant.
    peer.ready = reports_ready() || (polls_ ? comparison.by_heartbeats : poll_.ready && sight_.other_lives);
    peer.ended = poll_.outcome == Poll::Outcome::kRefused && !comparison.by_heartbeats;
    peer.asks_for_duty = poll_.asks_for_duty;
    peer.suspected = is_suspected(now);
    // Neither sign is enough alone: a network device can reset the connections of a running process.
    const bool hung_up =
        connection_closed(now) && (sight_.other_hung_up || now < hung_up_until_) && in_force(FailoverRule::kHungUpIsGone);
    peer.failed = peer.suspected && (hung_up || protectors_confirm(comparison));
    peer.unhealthy = peer.failed && is_silent() && sight_.other_lives && sight_.other_on_duty;
    // Both may be starting. What the protectors say after the grace period counts.
    peer.in_start_grace =
        !start_is_over_ && seen_at_ < grace_until_.value_or(SteadyTime::max()) && in_force(FailoverRule::kStartGrace);
    peer.nobody_on_duty = sight_.vacant || has_lasted(quiet_since_, times_.vacancy, now);
    const bool vacant = sight_.vacant && (!polls_ || peer.suspected);
    peer.generation_is_ours = vacant && sight_.under_our_name;
    // A response to a poll is newer than any heartbeat.
    const bool heartbeats_decide = !polls_ || (is_silent() && sight_.other_lives && !peer.in_start_grace);
    peer.handed_over = (poll_.drained && in_force(FailoverRule::kDrainedTakenAtOnce)) ||
                       (vacant && !sight_.under_our_name && heartbeats_decide && in_force(FailoverRule::kVacancyTaken));
    return peer;
}

}  // namespace holdfast::healthcheck
