#include "primary/rules.hpp"

#include <algorithm>
#include <array>
#include <utility>

#include "healthcheck/failover_rule.hpp"
#include "shared/base/tick.hpp"

namespace holdfast::primary {

using healthcheck::Action;
using healthcheck::Command;
using healthcheck::FailoverRule;
using healthcheck::Readiness;
using healthcheck::Sight;
using healthcheck::Transition;

namespace {

// Protectors may notice the end of a process a moment after we do.
constexpr Duration kLookAgainAfter = std::chrono::milliseconds{10};

constexpr std::array kTransitions{
    Transition<State>{State::kStarting, State::kOnDuty, "no other instance is on duty"},
    Transition<State>{State::kStarting, State::kStandby, "another instance is on duty"},
    Transition<State>{State::kOnDuty, State::kDraining, "manual failover or shutdown"},
    Transition<State>{State::kOnDuty, State::kStandby, "fenced"},
    Transition<State>{State::kDraining, State::kStandby, "the secondary took over"},
    Transition<State>{State::kDraining, State::kOnDuty, "the secondary cannot or did not take over"},
    Transition<State>{State::kStandby, State::kOnDuty,
                      "no instance is active, the active one is unhealthy, or the operator forced a failback"},
};

}  // namespace

std::string_view to_string(State state) {
    switch (state) {
        case State::kStarting: return "starting";
        case State::kOnDuty: return "on_duty";
        case State::kDraining: return "draining";
        case State::kStandby: return "standby";
    }
    return "unknown";
}

std::span<const Transition<State>> Rules::transitions() { return kTransitions; }

std::string_view Rules::word() const {
    namespace word = healthcheck::state;
    switch (state()) {
        case State::kStarting: return word::kStarting;
        case State::kOnDuty: return word::kOnDuty;
        case State::kDraining: return word::kDraining;
        case State::kStandby: return fenced_ ? word::kFenced : word::kStandby;
    }
    return word::kStarting;
}

void Rules::on_started(SteadyTime now) {
    started_ = true;
    if (options_.shared_mode) {
        go_on_duty("the protector cluster is in shared mode");
    } else {
        reason_ = "checking whether another instance is on duty";
    }
    think(now);
}

void Rules::on_readiness(const Readiness& readiness, SteadyTime now) {
    readiness_ = readiness;
    think(now);
}

// A conflict that appears only after the other instance has failed may be an old head that our nodes skipped.
void Rules::on_comparison(const healthcheck::Comparison& comparison) {
    on_other_branch_ = !comparison.conflict.empty() && (on_other_branch_ || sight_.other_performs);
}

void Rules::on_peer_disconnected(SteadyTime now) {
    if (state() != State::kStandby) return;
    // A look that is under way began before the connection closed, so another one begins now.
    if (now >= disconnected_until_) {
        looking_ = false;
        look_at_ = now;
        look_pause_ = kLookAgainAfter;
    }
    disconnected_until_ = now + options_.times.witness_age;
    think(now);
}

void Rules::on_sight(const Sight& sight, SteadyTime now) {
    looking_ = false;
    look_at_ = next_aligned_tick(now, options_.times.look_interval);
    if (now < disconnected_until_) {
        look_at_ = std::min(look_at_, now + look_pause_);
        look_pause_ = std::min(2 * look_pause_, options_.times.look_interval);
    }
    if (follows_sight_ && state() == State::kStandby) reason_ = sight.sentence;
    remember(sight, now);
    think(now);
}

void Rules::remember(const Sight& sight, SteadyTime now) {
    sight_ = sight;
    const auto follow = [&](std::optional<SteadyTime>& since, bool holds) {
        if (!holds) since.reset();
        if (holds && !since) since = now;
    };
    follow(quiet_since_, sight.enough && !sight.other_on_duty);
    // An outage that this instance shares may end for both, so it does not count against a running one.
    follow(unserved_since_, sight.enough && !sight.other_performs && (readiness_.ready || !sight.other_lives));
}

void Rules::on_duty_begun(SteadyTime now) {
    if (!acquiring_) return;
    acquiring_ = fenced_ = held_ = asks_ = follows_sight_ = false;
    if (state() != State::kOnDuty) move(State::kOnDuty, why_on_duty_, reason_on_duty_, planned_);
    think(now);
}

void Rules::on_duty_failed(std::string why, SteadyTime now) {
    if (!acquiring_) return;
    acquiring_ = false;
    reason_ = "not on duty: " + std::move(why);
    follows_sight_ = true;
    look_at_ = now + options_.times.look_interval;
    forget_sight();
    // A cluster without generations has nobody to look for.
    if (options_.shared_mode) go_on_duty(why_on_duty_, {}, planned_);
    think(now);
}

void Rules::on_drained(SteadyTime now) {
    if (!draining() || drained_) return;
    drained_ = true;
    wait_until_ = now + options_.times.handover_timeout;
    reason_ += "; drained, the secondary may take over";
    think(now);
}

void Rules::on_fenced(const std::string& by, SteadyTime now) {
    if (state() == State::kOnDuty && in_force(FailoverRule::kFencedStandsDown)) {
        fenced_ = true;
        leave_duty(by);
    }
    if (draining()) leave_duty("handed over: " + by);
    think(now);
}

void Rules::leave_duty(std::string why) {
    ask(Action::kStandDown);
    drained_ = false;
    forget_sight();
    move(State::kStandby, std::move(why));
}

// Duty has moved, or may have: what was seen before says nothing any more.
void Rules::forget_sight() {
    sight_ = {};
    disconnected_until_ = {};
    quiet_since_.reset();
    unserved_since_.reset();
}

Result<void> Rules::on_command(Command command, SteadyTime now) {
    switch (command) {
        case Command::kFailover: return fail_over(now);
        case Command::kForceFailover: return failure(ErrorCode::kRefused, "a forced failover must be sent to the secondary");
        case Command::kFailback: return fail_back(false);
        case Command::kForceFailback: return fail_back(true);
        case Command::kPause: paused_ = true; break;
        case Command::kResume: paused_ = held_ = false; break;
    }
    think(now);
    return success();
}

Result<void> Rules::fail_over(SteadyTime now) {
    if (draining()) return success();
    if (options_.shared_mode)
        return failure(ErrorCode::kRefused, "failover is not available: the protector cluster is in shared mode");
    if (state() != State::kOnDuty) return failure(ErrorCode::kRefused, "the primary is not on duty: " + reason_);
    if (!sight_.other_ready && in_force(FailoverRule::kHandoverOnlyIfOtherReady)) {
        return failure(ErrorCode::kRefused, "no other instance is ready to take over: " + sight_.sentence);
    }
    held_ = true;
    drain("the operator requested a failover", now);
    return success();
}

Result<void> Rules::fail_back(bool by_force) {
    if (state() == State::kOnDuty || draining()) return failure(ErrorCode::kRefused, "the primary is already on duty");
    if (state() != State::kStandby) return failure(ErrorCode::kRefused, "the primary is not ready for duty: " + reason_);
    if (!readiness_.ready && !by_force) {
        return failure(ErrorCode::kRefused, "the primary is not ready for duty: " + readiness_.why_not +
                                                "; holdfast failback --force overrides this check");
    }
    held_ = false;
    if (by_force) {
        go_on_duty("the operator forced a failback", {}, true);
    } else {
        asks_ = true;
    }
    return success();
}

void Rules::on_stop(SteadyTime now) {
    if (!stop_at_) stop_at_ = now + options_.times.stop_timeout;
    think(now);
}

void Rules::go_on_duty(std::string why, std::string reason, bool planned) {
    if (acquiring_) return;
    acquiring_ = true;
    planned_ = planned;
    reason_on_duty_ = reason.empty() ? why : std::move(reason);
    why_on_duty_ = std::move(why);
    ask(Action::kGoOnDuty);
}

void Rules::drain(std::string why, SteadyTime now) {
    drained_ = false;
    wait_until_ = now + options_.times.stop_timeout;
    move(State::kDraining, std::move(why));
    ask(Action::kDrain);
}

void Rules::go_on(std::string why) {
    drained_ = held_ = false;
    ask(Action::kGoOnAgain);
    move(State::kOnDuty, std::move(why), "the secondary did not take over");
}

bool Rules::for_long(const std::optional<SteadyTime>& since, Duration enough, SteadyTime now) const {
    return since && now - *since >= enough;
}

SteadyTime Rules::wake_at() const { return started_ && !looking_ && !options_.shared_mode ? look_at_ : SteadyTime::max(); }

void Rules::look_if_due(SteadyTime now) {
    if (looking_ || now < look_at_ || options_.shared_mode) return;
    looking_ = true;
    ask(Action::kLook);
}

void Rules::think(SteadyTime now) {
    if (!started_) {
        may_stop_ = may_stop_ || stop_at_;
        return;
    }
    look_if_due(now);
    if (stop_at_) return think_stopping(now);
    if (acquiring_) return;
    switch (state()) {
        case State::kStarting: return think_starting(now);
        case State::kStandby: return think_standby(now);
        case State::kDraining: return think_draining(now);
        case State::kOnDuty: return;
    }
}

void Rules::think_stopping(SteadyTime now) {
    const bool can_hand_over = sight_.other_ready || !in_force(FailoverRule::kHandoverOnlyIfOtherReady);
    if (state() == State::kOnDuty && can_hand_over && !may_stop_) drain("stopping", now);
    if (draining()) return think_draining(now);
    may_stop_ = may_stop_ || !acquiring_ || now >= *stop_at_;
}

void Rules::think_starting(SteadyTime now) {
    if (!in_force(FailoverRule::kLooksBeforeDuty)) return go_on_duty("the protectors were not queried");
    if (!sight_.enough) {
        if (!sight_.sentence.empty()) reason_ = "not on duty: " + sight_.sentence;
        return;
    }
    if (sight_.vacant) return go_on_duty("no other instance is on duty");
    follows_sight_ = sight_.other_on_duty;
    if (sight_.other_on_duty) return move(State::kStandby, sight_.sentence);
    if (for_long(quiet_since_, options_.times.vacancy, now)) return go_on_duty("no other instance has reported being on duty");
    reason_ = "waiting to see whether another instance is on duty: " + sight_.sentence;
}

void Rules::think_standby(SteadyTime now) {
    if (!readiness_.ready || !sight_.enough) return;
    // What the other hands over on purpose is taken also while paused.
    if (sight_.vacant && in_force(FailoverRule::kVacancyTaken)) {
        // The first heartbeats after a handover may not report readiness yet.
        const bool handed_over = sight_.other_ready || (sight_.other_lives && !sight_.under_our_name);
        const char* cause = handed_over ? "; it has handed over duty, and its log shows why" : "";
        return go_on_duty("no instance is active: " + sight_.sentence + cause,
                          handed_over ? "the other instance handed over duty" : "took over while no instance was on duty",
                          handed_over);
    }
    if (paused_ && in_force(FailoverRule::kPausedDoesNothing)) return;
    if (!in_force(FailoverRule::kUnwellHolderReplaced)) return;
    // Neither sign is enough alone: a network device can reset the connections of a live process.
    const bool ended = now < disconnected_until_ && sight_.other_hung_up;
    const bool may_recover = on_other_branch_ && sight_.other_lives && sight_.other_on_duty && unserved_since_;
    if (may_recover && !for_long(unserved_since_, healthcheck::kConflictPatience, now)) {
        follows_sight_ = true;
        reason_ = sight_.sentence + "; waiting for it to recover, because this instance follows another branch";
        return;
    }
    if (ended || for_long(unserved_since_, options_.times.patience, now)) {
        go_on_duty("no healthy instance is on duty: " + sight_.sentence, "took over after the other instance failed");
    }
}

void Rules::think_draining(SteadyTime now) {
    // It may have taken duty before we are told that we are off it.
    const bool there = sight_.other_ready || sight_.other_on_duty;
    const bool lost = !there && in_force(FailoverRule::kHandoverOnlyIfOtherReady);
    const bool over =
        drained_ ? now >= wait_until_ && in_force(FailoverRule::kUnansweredHandoverGoesOn) : now >= wait_until_ || lost;
    if (!over) return;
    may_stop_ = stop_at_.has_value();
    go_on(drained_ ? "the secondary did not take over" : "the secondary cannot take over: " + sight_.sentence);
}

}  // namespace holdfast::primary
