#include "secondary/rules.hpp"

#include <algorithm>
#include <array>
#include <utility>

#include "healthcheck/failover_rule.hpp"

namespace holdfast::secondary {

using healthcheck::Action;
using healthcheck::Command;
using healthcheck::FailoverRule;
using healthcheck::kConflictPatience;
using healthcheck::Poll;
using healthcheck::Readiness;
using healthcheck::Sight;
using healthcheck::Transition;

namespace {

// Until the next handover, in handover timeouts: after one that nobody took, which costs duties each time; and after one that
// was given up before any duty was stopped, for which a single slow poll is enough.
constexpr int kYieldPause = 10;
constexpr int kYieldPauseAfterNothing = 1;
// A process that has just ended may still be connected in the eyes of protectors.
constexpr Duration kFirstLookPause = std::chrono::milliseconds{10};

constexpr std::array kTransitions{
    Transition<State>{State::kStarting, State::kStandby, "the engine has started"},
    Transition<State>{State::kStandby, State::kArmed, "ready for duty"},
    Transition<State>{State::kStandby, State::kTakingOver, "the operator forced a failover"},
    Transition<State>{State::kArmed, State::kStandby, "no longer ready"},
    Transition<State>{State::kArmed, State::kSuspecting,
                      "the primary is unreachable, cannot sign, performs worse or has drained"},
    Transition<State>{State::kArmed, State::kTakingOver,
                      "the operator forced a failover, or it was paused on duty and has restarted"},
    Transition<State>{State::kSuspecting, State::kArmed, "the primary has recovered, or failover is paused"},
    Transition<State>{State::kSuspecting, State::kStandby, "no longer ready"},
    Transition<State>{State::kSuspecting, State::kTakingOver,
                      "the primary has drained, performs worse, or no protector reports it healthy"},
    Transition<State>{State::kTakingOver, State::kOnDuty, "acquired a generation"},
    Transition<State>{State::kTakingOver, State::kStandby, "failed to acquire a generation"},
    Transition<State>{State::kOnDuty, State::kStandby, "fenced"},
    Transition<State>{State::kOnDuty, State::kYielding, "failback, the primary would perform better, or shutdown"},
    Transition<State>{State::kYielding, State::kOnDuty, "the primary cannot or did not take over"},
    Transition<State>{State::kYielding, State::kStandby, "the primary took over"},
};

}  // namespace

std::string_view to_string(State state) {
    switch (state) {
        case State::kStarting: return "starting";
        case State::kStandby: return "standby";
        case State::kArmed: return "armed";
        case State::kSuspecting: return "suspecting";
        case State::kTakingOver: return "taking_over";
        case State::kOnDuty: return "on_duty";
        case State::kYielding: return "yielding";
    }
    return "unknown";
}

std::span<const Transition<State>> Rules::transitions() { return kTransitions; }

Rules::Rules(RulesOptions options)
    : StateRules{transitions()}, options_{options}, outcome_{options.times}, failback_delay_{options.times.failback_after} {}

std::string_view Rules::word() const {
    namespace word = healthcheck::state;
    switch (state()) {
        case State::kStarting: return word::kStarting;
        case State::kStandby:
        case State::kArmed:
        case State::kSuspecting:
        case State::kTakingOver: return word::kStandby;
        case State::kOnDuty: return word::kOnDuty;
        case State::kYielding: return word::kDraining;
    }
    return word::kStarting;
}

void Rules::on_started(SteadyTime now) {
    move(State::kStandby, "started, not ready yet");
    think(now);
}

void Rules::on_readiness(const Readiness& readiness, SteadyTime now) {
    readiness_ = readiness;
    if (state() == State::kStandby && !readiness.ready) reason_ = readiness.why_not;
    think(now);
}

void Rules::on_poll(const Poll& poll, SteadyTime now) {
    // A primary that has just gone on duty gets the full number of polls to become healthy.
    if (poll.on_duty && !last_poll_.on_duty && last_poll_.outcome != Poll::Outcome::kSilent) bad_polls_ = 0;
    last_poll_ = poll;
    count_poll(poll);
    follow_orders(poll);
    follow_primary(poll, now);
    outcome_.observe(comparison_, on_duty(), poll.holds_duty());
    think(now);
}

// The protectors are asked while the poll is under way, which saves a round trip.
void Rules::on_peer_disconnected(SteadyTime now) {
    if (state() != State::kArmed && state() != State::kSuspecting) return;
    disconnected_until_ = now + options_.times.witness_age;
    look_at_ = now;
    look_if_due(now);
}

void Rules::count_poll(const Poll& poll) {
    const bool good =
        poll.holds_duty() || (poll.outcome == Poll::Outcome::kAnswered && !in_force(FailoverRule::kUnhealthyCounts));
    if (poll.outcome == Poll::Outcome::kAnswered) {
        primary_lost_duties_ = poll.holds_duty() && !comparison_.peer_loses.empty();
        hung_up_until_ = {};
    }
    // What protectors said of it at another time doesn't count.
    if (!good && bad_polls_ == 0) {
        sight_.reset();
        look_at_ = {};
    }
    start_is_over_ = start_is_over_ || poll.on_duty;
    if (good) {
        bad_polls_ = 0;
    } else if (poll.outcome == Poll::Outcome::kRefused && in_force(FailoverRule::kRefusedCountsAtOnce)) {
        bad_polls_ = options_.times.polls_to_suspect;
    } else {
        bad_polls_ = std::min(bad_polls_ + 1, options_.times.polls_to_suspect);
    }
}

// After a planned failover the primary has been told to stay on standby. It may forget that in a restart: we don't.
void Rules::follow_orders(const Poll& poll) {
    if (poll.holds_duty() && !on_duty() && state() != State::kTakingOver) held_ = false;
    if (!on_duty()) return;
    const bool stays = poll.ready && !poll.paused && !poll.wants_duty && !poll.asks_for_duty;
    if (stays) held_ = true;
    // It was told otherwise, and has not forgotten it: there was no poll that it could not answer with "ready".
    if (told_to_stay_ && poll.wants_duty) held_ = false;
    told_to_stay_ = stays;
}

void Rules::follow_primary(const Poll& poll, SteadyTime now) {
    const bool answered = poll.outcome == Poll::Outcome::kAnswered;
    const bool wants =
        in_force(FailoverRule::kFailbackOnlyIfReady) ? poll.wants_duty && !comparison_.peer_is_worse() : answered;
    if (!wants) ready_since_.reset();
    if (wants && !ready_since_) ready_since_ = now;
    if (!poll.performs()) performing_since_.reset();
    if (poll.performs() && !performing_since_) performing_since_ = now;
    if (performing_since_ && now - *performing_since_ >= options_.times.failback_after_max) {
        relapsed_ = false;
        failback_delay_ = options_.times.failback_after;
    }
}

void Rules::on_sight(const Sight& sight, SteadyTime now) {
    looking_ = false;
    sight_ = sight;
    const bool hung_up = sight.enough && sight.other_hung_up && in_force(FailoverRule::kHungUpIsGone);
    hung_up_until_ = hung_up ? disconnected_until_ : SteadyTime{};
    // Not before it can have changed, and not long after.
    Duration pause = options_.times.look_interval;
    if (sight.performs_for) pause = std::min(pause, *sight.performs_for + std::chrono::milliseconds{1});
    if (refuses()) pause = std::min(pause, std::exchange(look_pause_, std::min(2 * look_pause_, pause)));
    look_at_ = now + std::max(pause, kFirstLookPause);
    think(now);
}

void Rules::on_duty_begun(SteadyTime now) {
    if (state() != State::kTakingOver) return;
    if (!planned_) {
        if (relapsed_ && in_force(FailoverRule::kFailbackWaitsLonger)) {
            failback_delay_ = std::min(2 * failback_delay_, options_.times.failback_after_max);
        }
        relapsed_ = true;
    }
    ready_since_.reset();
    // Until a branch has its first block, its nodes only seem to be behind.
    branch_in_doubt_until_ = comparison_.unknown_head || comparison_.peer_is_behind ? now + kConflictPatience : SteadyTime{};
    outcome_.on_taken_over(std::exchange(move_, std::nullopt), now);
    const char* lasting = planned_ ? "took over at the request of the primary or the operator" : "took over from the primary";
    move(State::kOnDuty, reason_, lasting, planned_);
    think(now);
}

void Rules::on_duty_failed(std::string why, SteadyTime now) {
    if (state() != State::kTakingOver) return;
    held_ = false;
    move_.reset();
    sight_.reset();
    look_at_ = now;
    readiness_ = {false, why};  // until the next sample
    move(State::kStandby, std::move(why));
    think(now);
}

void Rules::on_drained(SteadyTime now) {
    if (!yielding() || drained_) return;
    drained_ = true;
    wait_until_ = now + options_.times.handover_timeout;
    reason_ += "; drained, the primary may take over";
    think(now);
}

void Rules::on_fenced(const std::string& by, SteadyTime now) {
    if (state() == State::kOnDuty && in_force(FailoverRule::kFencedStandsDown)) leave_duty(by);
    if (yielding()) {
        outcome_.on_handed_back(std::exchange(move_, std::nullopt), now);
        leave_duty("handed over: " + by);
    }
    think(now);
}

void Rules::leave_duty(std::string why) {
    ask(Action::kStandDown);
    // What the primary said while it was off duty doesn't count against it.
    bad_polls_ = 0;
    comparison_ = {};
    drained_ = false;
    held_ = false;
    readiness_ = {false, why};
    move(State::kStandby, std::move(why));
}

Result<void> Rules::on_command(Command command, SteadyTime now) {
    switch (command) {
        case Command::kFailover:
            if (on_duty()) return failure(ErrorCode::kRefused, "the secondary is already on duty");
            if (!readiness_.ready) {
                return failure(ErrorCode::kRefused, "the secondary is not ready: " + readiness_.why_not +
                                                        "; holdfast failover --force overrides this check");
            }
            if (!comparison_.conflict.empty()) return failure(ErrorCode::kRefused, comparison_.conflict);
            if (comparison_.peer_is_better.misses_duties()) {
                return failure(ErrorCode::kRefused, "the secondary would miss duties: " + comparison_.peer_is_better.why);
            }
            return success();
        case Command::kForceFailover: return force_failover(now);
        case Command::kFailback: return fail_back(now);
        case Command::kForceFailback: return failure(ErrorCode::kRefused, "a forced failback must be sent to the primary");
        case Command::kPause: paused_ = true; break;
        case Command::kResume: paused_ = held_ = false; break;
    }
    think(now);
    return success();
}

// The protectors alone can refuse it.
Result<void> Rules::force_failover(SteadyTime now) {
    branch_in_doubt_until_ = {};
    if (on_duty() || state() == State::kTakingOver) return success();
    if (state() == State::kStarting) return failure(ErrorCode::kRefused, "the secondary is still starting");
    held_ = true;
    planned_ = true;
    start_is_over_ = true;
    if (yielding()) {
        go_on("the operator forced a failover", kYieldPause, now);
        return success();
    }
    take_over("the operator forced a failover");
    return success();
}

Result<void> Rules::fail_back(SteadyTime now) {
    if (yielding()) return success();
    if (state() != State::kOnDuty && last_poll_.holds_duty()) {
        return failure(ErrorCode::kRefused, "the primary is already on duty");
    }
    if (state() != State::kOnDuty) return failure(ErrorCode::kRefused, "the secondary is not on duty: " + reason_);
    if (!last_poll_.ready) {
        return failure(ErrorCode::kRefused, "the primary is not ready for duty: " + last_poll_.sentence);
    }
    if (comparison_.ours_is_better.misses_duties()) {
        return failure(ErrorCode::kRefused, "the primary would miss duties: " + comparison_.ours_is_better.why);
    }
    held_ = false;
    yield("the operator requested a failback", now);
    return success();
}

void Rules::on_stop(SteadyTime now) {
    if (!stop_at_) stop_at_ = now + options_.times.stop_timeout;
    think(now);
}

std::optional<SteadyTime> Rules::failback_at() const {
    const bool planned = state() == State::kOnDuty && options_.automatic_failback && !held_ && !paused_ && ready_since_;
    if (!planned) return std::nullopt;
    const Duration delay = in_force(FailoverRule::kFailbackWaits) ? failback_delay_ : Duration{};
    return std::max(*ready_since_ + delay, yield_not_before_);
}

bool Rules::handed_over() const { return last_poll_.drained && in_force(FailoverRule::kDrainedTakenAtOnce); }

// What a primary hands over on purpose is taken all the same.
bool Rules::held_back() const { return paused_ && !handed_over() && in_force(FailoverRule::kPausedDoesNothing); }

bool Rules::in_doubt() const {
    const bool silent = last_poll_.outcome == Poll::Outcome::kSilent && bad_polls_ > 0;
    return silent && in_force(FailoverRule::kSilenceWitnessedCountsAtOnce);
}

bool Rules::unheard() const { return in_doubt() && sight_ && sight_->enough && !sight_->other_performs; }

bool Rules::primary_fails() const { return bad_polls_ >= options_.times.polls_to_suspect || handed_over() || unheard(); }

std::optional<OutcomeRules::Move> Rules::reason_to_replace(SteadyTime now) const {
    return last_poll_.holds_duty() || comparison_.by_heartbeats ? outcome_.take_over(comparison_, now) : std::nullopt;
}

bool Rules::witnesses_object() const {
    const bool gone = refuses() && sight_->other_hung_up && in_force(FailoverRule::kHungUpIsGone);
    // A primary that the comparison has left on duty although it loses duties is not replaced because of a slow poll.
    const bool compared = primary_lost_duties_ && last_poll_.outcome == Poll::Outcome::kSilent && sight_->other_lives &&
                          sight_->other_on_duty && (comparison_.diverged || bad_polls_ < options_.times.polls_to_suspect);
    return (sight_->other_performs || compared) && !gone && in_force(FailoverRule::kWitnessesBelieved);
}

SteadyTime Rules::wake_at() const {
    const bool looks = state() == State::kSuspecting || (state() == State::kArmed && in_doubt());
    return looks && !looking_ ? look_at_ : SteadyTime::max();
}

// A primary that was never seen on duty may be starting, as we are; but nobody waits for it who has taken duty by force before.
bool Rules::in_start_grace(SteadyTime now) const {
    if (start_is_over_ || !in_force(FailoverRule::kStartGrace)) return false;
    return first_armed_ && now < *first_armed_ + options_.times.start_grace;
}

std::string Rules::suspicion() const {
    if (last_poll_.outcome == Poll::Outcome::kAnswered && !last_poll_.on_duty)
        return "the primary is not on duty: " + last_poll_.sentence;
    if (last_poll_.outcome == Poll::Outcome::kAnswered) return "the primary is unhealthy: " + last_poll_.sentence;
    return "the primary is unreachable: " + last_poll_.sentence;
}

void Rules::take_over(std::string why) {
    move(State::kTakingOver, std::move(why));
    ask(Action::kGoOnDuty);
}

void Rules::yield(std::string why, SteadyTime now) {
    drained_ = false;
    wait_until_ = now + options_.times.stop_timeout;
    move(State::kYielding, std::move(why));
    ask(Action::kDrain);
}

void Rules::go_on(std::string why, int pause, SteadyTime now) {
    drained_ = false;
    move_.reset();
    ready_since_.reset();
    yield_not_before_ = now + pause * options_.times.handover_timeout;
    ask(Action::kGoOnAgain);
    move(State::kOnDuty, std::move(why), "the primary did not take over");
}

void Rules::think(SteadyTime now) {
    if (stop_at_) return think_stopping(now);
    switch (state()) {
        case State::kStarting:
        case State::kTakingOver: return;
        case State::kStandby:
        case State::kArmed: return think_off_duty(now);
        case State::kSuspecting: return think_suspecting(now);
        case State::kOnDuty: return think_on_duty(now);
        case State::kYielding: return think_yielding(now);
    }
}

void Rules::think_stopping(SteadyTime now) {
    if (state() == State::kOnDuty && last_poll_.ready && !may_stop_) yield("stopping", now);
    if (yielding()) return think_yielding(now);
    may_stop_ = may_stop_ || state() != State::kTakingOver || now >= *stop_at_;
}

void Rules::think_off_duty(SteadyTime now) {
    if (state() == State::kStandby && readiness_.ready) {
        if (!first_armed_) first_armed_ = now;
        // What it said in an outage that was ours, too, doesn't count: it may be over for both.
        if (last_poll_.outcome == Poll::Outcome::kAnswered) bad_polls_ = 0;
        move(State::kArmed, "ready to take over");
    }
    // Nobody may perform meanwhile: then that must be said.
    if (held_back() && (suspicious(now) || in_doubt())) look_if_due(now);
    if (state() != State::kArmed) return;
    if (!readiness_.ready && in_force(FailoverRule::kOnlyArmedTakesOver)) return move(State::kStandby, readiness_.why_not);
    if (held_back()) {
        // A pause keeps duty where it is, so a restart must not end it (invariant S5).
        const bool still_ours = suspicious(now) && sight_ && sight_->vacant && sight_->under_our_name;
        if (!still_ours) return;
        sight_.reset();  // it no longer holds once this instance is fenced
        return take_over("this instance was on duty before its restart");
    }
    if (!suspicious(now)) {
        if (in_doubt()) look_if_due(now);
        return;
    }
    const std::optional<OutcomeRules::Move> worse = reason_to_replace(now);
    std::string why = worse ? worse->why : suspicion();
    move(State::kSuspecting, handed_over() ? "the primary is handing over: " + last_poll_.sentence : std::move(why));
    suspecting_since_ = now;
    look_pause_ = kFirstLookPause;
    if (!unheard()) {
        sight_.reset();
        look_at_ = now;
    }
    think_suspecting(now);
}

void Rules::think_suspecting(SteadyTime now) {
    if (!readiness_.ready && in_force(FailoverRule::kOnlyArmedTakesOver)) return move(State::kStandby, readiness_.why_not);
    if (held_back()) return move(State::kArmed, "paused by the operator");
    if (!suspicious(now)) return move(State::kArmed, "the primary has recovered");
    planned_ = handed_over();
    if (planned_) return take_over("the primary is handing over: " + last_poll_.sentence);
    // It lives and does worse, so the protectors have nothing to add.
    move_ = reason_to_replace(now);
    if (move_) return take_over(move_->why);
    if (last_poll_.on_duty && comparison_.we_are_unable && in_force(FailoverRule::kOnlyArmedTakesOver)) {
        reason_ = suspicion() + "; but this instance also has an outage";
        return;
    }
    const bool alive = last_poll_.outcome == Poll::Outcome::kAnswered;
    if (alive && !comparison_.conflict.empty() && now - suspecting_since_ < kConflictPatience) {
        reason_ = suspicion() + "; waiting for it to recover, because this instance follows another branch";
        return;
    }
    if (in_start_grace(now)) {
        if (sight_ && sight_->vacant && sight_->under_our_name) {
            start_is_over_ = true;
            return take_over("this instance was on duty before its restart");
        }
        reason_ = "waiting for the primary to start: " + last_poll_.sentence;
        sight_.reset();  // what is so when the grace is over counts
        return look_if_due(now);
    }
    if (!in_force(FailoverRule::kWitnessesAsked)) return take_over(suspicion());
    if (refuses() && now < hung_up_until_) return take_over(suspicion() + "; its connections to the protectors have closed");
    if (sight_ && sight_->enough && !witnesses_object()) {
        // Heartbeats don't say why a live primary is unwell. If it loses duties, the move counts towards the back-off.
        const bool unwell = last_poll_.outcome == Poll::Outcome::kSilent && sight_->other_lives && sight_->other_on_duty;
        if (unwell) move_ = OutcomeRules::Move{OutcomeRules::Move::Cause::kTrial, sight_->sentence};
        return take_over(suspicion() + "; according to the protectors, " + sight_->sentence);
    }
    reason_ = sight_ ? suspicion() + "; but " + sight_->sentence : suspicion();
    look_if_due(now);
}

void Rules::look_if_due(SteadyTime now) {
    if (looking_ || now < look_at_) return;
    looking_ = true;
    // What is not fresh doesn't count.
    sight_.reset();
    ask(Action::kLook);
}

// A split that begins after the primary has caught up, or late in its outage, has nothing to do with the takeover.
void Rules::update_branch_doubt(SteadyTime now) {
    if (now >= branch_in_doubt_until_) return;
    const bool caught_up = primary_ready() && !comparison_.peer_is_behind && !comparison_.diverged;
    if (held_ || caught_up) {
        branch_in_doubt_until_ = {};
    } else if (primary_ready() || comparison_.unknown_head) {
        branch_in_doubt_until_ = now + kConflictPatience;
    }
}

void Rules::think_on_duty(SteadyTime now) {
    update_branch_doubt(now);
    if (now < yield_not_before_) return;
    if (last_poll_.asks_for_duty) {
        held_ = false;
        return yield("the operator requested a failback at the primary", now);
    }
    // Also against the failback policy and after `holdfast failover`: those don't cover a secondary that fails.
    const bool may_hand_back = primary_ready() && !paused_ && !last_poll_.paused;
    move_ = may_hand_back ? outcome_.hand_back(comparison_, now) : std::nullopt;
    if (move_) return yield(move_->why, now);
    // A fault of the primary or of its node must not decide which branch the validators follow.
    if (now < branch_in_doubt_until_ && may_hand_back && !comparison_.conflict.empty()) {
        return yield("the primary is ready again, on the branch that it followed before", now);
    }
    const std::optional<SteadyTime> at = failback_at();
    if (at && now >= *at) yield("the primary is ready again: " + last_poll_.sentence, now);
}

void Rules::think_yielding(SteadyTime now) {
    const bool stopping = stop_at_.has_value();
    const bool gone = refuses() && !comparison_.by_heartbeats;
    // It may have heard from the protectors that we are off duty before we are told so ourselves.
    const bool lost = !last_poll_.ready && !last_poll_.on_duty && !comparison_.by_heartbeats;
    const bool over = drained_ ? (gone || now >= wait_until_) && in_force(FailoverRule::kUnansweredHandoverGoesOn)
                               : now >= wait_until_ || lost;
    if (!over) return;
    may_stop_ = stopping;
    if (drained_) return go_on("the primary did not take over", kYieldPause, now);
    go_on("the primary cannot take over: " + last_poll_.sentence, kYieldPauseAfterNothing, now);
}

}  // namespace holdfast::secondary
