#include "healthcheck/role.hpp"

#include <spdlog/fmt/fmt.h>

#include <algorithm>
#include <set>
#include <utility>

#include "healthcheck/failover_rule.hpp"
#include "healthcheck/pair/explanation.hpp"
#include "healthcheck/pair/rules.hpp"

namespace holdfast::healthcheck {

namespace {

// Until the next handover, in handover timeouts: after one that nobody took, which costs duties each time; and after one that
// was given up before any duty was stopped, for which a single slow poll is enough.
constexpr int kBackoffAfterDrain = 10;
constexpr int kBackoffBeforeDrain = 1;

template <class T>
std::optional<T> pop_first(std::deque<T>& queue) {
    if (queue.empty()) return std::nullopt;
    T first = std::move(queue.front());
    queue.pop_front();
    return first;
}

}  // namespace

Role::Role(const RoleTraits& traits, const RoleOptions& options)
    : traits_{traits},
      options_{options},
      watch_{options.times, !traits.preferred},
      history_{options.times},
      failback_{options.times},
      phase_name_{traits.phase_names.front()} {}

void Role::restore(bool paused, bool held) {
    paused_ = paused;
    held_ = held;
}

void Role::on_resumed() {
    held_ = false;
    failback_.end_wait_for_repair();
}

void Role::on_started(SteadyTime now) {
    started_ = true;
    reason_ = "checking whether another instance is on duty";
    if (!traits_.preferred) enter(Phase::kNotReady, "started, not ready yet");
    apply_rules(now);
}

void Role::on_readiness(const Readiness& readiness, SteadyTime now) {
    readiness_ = readiness;
    if (phase_ == Phase::kNotReady && !readiness.ready && polls()) reason_ = readiness.why_not;
    apply_rules(now);
}

void Role::on_poll(const Poll& poll, SteadyTime now) {
    watch_.on_poll(poll, !comparison_.peer.loses.empty());
    if (polls()) follow_peer_hold(poll);
    // Without the link, the last response holds until the split ends.
    if (poll.outcome == Poll::Outcome::kAnswered || !comparison_.is_split()) peer_branch_chosen_ = poll.branch_chosen;
    if (!comparison_.is_split()) branch_chosen_ = false;
    failback_.observe(poll, comparison_, now);
    history_.observe(comparison_, on_duty(), poll.holds_duty(), now);
    if (poll.on_duty && std::exchange(awaits_reason_, false)) history_.on_move(poll.last_move, false, now);
    apply_rules(now);
}

// After a planned failover the primary has been told to stay on standby. It may forget that in a restart, so we remember it.
void Role::follow_peer_hold(const Poll& poll) {
    if (poll.holds_duty() && !on_duty() && phase_ != Phase::kTakingOver) held_ = false;
    if (!on_duty()) return;
    const bool stays = poll.ready && !poll.paused && !poll.wants_duty && !poll.asks_for_duty;
    if (stays) held_ = true;
    // It was told otherwise, and has not restarted: it was ready at every poll.
    if (peer_held_ && poll.wants_duty) held_ = false;
    peer_held_ = stays;
}

void Role::on_peer_disconnected(SteadyTime now) {
    if (phase_ != Phase::kArmed && phase_ != Phase::kSuspecting) return;
    watch_.on_disconnected(now);
    apply_rules(now);
}

void Role::on_sight(const Sight& sight, SteadyTime now) {
    watch_.on_sight(sight, now);
    if (phase_ == Phase::kStarting && sight.other_on_duty && !sight.vacant) {
        enter(Phase::kNotReady, sight.sentence);
        reason_follows_sight_ = true;
    } else if (phase_ == Phase::kStarting && !sight.sentence.empty()) {
        reason_ = (sight.enough ? "waiting to see whether another instance is on duty: " : "not on duty: ") + sight.sentence;
    } else if (reason_follows_sight_) {
        reason_ = sight.sentence;
    }
    apply_rules(now);
}

void Role::on_duty_begun(SteadyTime now) {
    if (phase_ != Phase::kTakingOver) return;
    was_fenced_ = asks_ = awaits_reason_ = false;
    if (traits_.preferred) held_ = false;
    const bool knows_why = move_.reason == Reason::kHandedOver && (last_poll().draining || last_poll().drained);
    history_.on_move(knows_why ? last_poll().last_move : move_.reason, true, now);
    failback_.on_takeover(move_.reason, move_.planned, now);
    const bool took_over = !is_starting() && move_.reason != Reason::kOwnGeneration;
    enter(Phase::kOnDuty, move_.why, move_.planned);
    // `why` describes a moment, but reason() must hold as long as the state does.
    if (took_over) {
        reason_ = move_.planned ? fmt::format("took over at the request of {} or the operator", names().peer)
                                : fmt::format("took over from {}", names().peer);
    }
    apply_rules(now);
}

void Role::on_duty_failed(const std::string& why, SteadyTime now) {
    if (phase_ != Phase::kTakingOver) return;
    if (move_.reason == Reason::kForced) held_ = branch_chosen_ = false;
    watch_.on_takeover_failed(now);
    readiness_ = {false, why};  // until the next sample
    enter(is_starting() ? Phase::kStarting : Phase::kNotReady, why);
    reason_ = "not on duty: " + why;
    reason_follows_sight_ = !polls();
    apply_rules(now);
}

void Role::on_drained(SteadyTime now) {
    if (!draining() || drained_) return;
    drained_ = true;
    handover_until_ = now + options_.times.handover_timeout;
    reason_ += fmt::format("; its last duties are done, {} may take over", names().peer);
    apply_rules(now);
}

void Role::on_fenced(const std::string& by, SteadyTime now) { apply_rules({.fenced_by = by}, now); }

void Role::on_stop(SteadyTime now) {
    if (!stop_at_) stop_at_ = now + options_.times.stop_timeout;
    if (!started_) may_stop_ = true;
    apply_rules(now);
}

Result<void> Role::on_command(Command command, SteadyTime now) {
    switch (command) {
        case Command::kFailover: return move_by_command(false, false, now);
        case Command::kForceFailover: return move_by_command(false, true, now);
        case Command::kFailback: return move_by_command(true, false, now);
        case Command::kForceFailback: return move_by_command(true, true, now);
        case Command::kPause: paused_ = true; break;
        case Command::kResume:
            paused_ = false;
            on_resumed();
            break;
    }
    apply_rules(now);
    return success();
}

// Empty if the operator may move duty.
std::string Role::refuse_move(bool to_us, bool by_force) const {
    const bool is_failback = to_us == traits_.preferred;
    const char* command = is_failback ? "failback" : "failover";
    const std::string_view target = to_us ? names().ours : names().peer;
    if (by_force && !to_us) return fmt::format("a forced {} must be sent to {}", command, target);
    if (!to_us && options_.shared_mode) return "failover is not available: the protector cluster is in shared mode";
    if (!to_us && draining()) return {};
    // Repeating `failover --force` succeeds, and repeating `failback --force` does not. Scripts depend on both.
    const bool is_there = to_us ? on_duty() : !on_duty() && last_poll().holds_duty();
    if (is_there && (is_failback || !by_force)) return fmt::format("{} is already on duty", target);
    if (!to_us && !on_duty()) return fmt::format("{} is not on duty: {}", names().ours, reason_);
    if (is_starting()) return fmt::format("{} is still starting: {}", target, reason_);
    if (by_force) return {};
    const std::string hint = fmt::format("; holdfast {} --force at {} overrides this check", command, target);
    if (to_us && !readiness_.ready) return fmt::format("{} is not ready for duty: {}{}", target, readiness_.why_not, hint);
    const Standing& standing = to_us ? comparison_.ours : comparison_.peer;
    const std::string& shortfall = standing.deficit.misses_duties() ? standing.deficit.why : standing.shortfall;
    const bool is_split = !comparison_.conflict.empty();
    if (informed() && !shortfall.empty())
        return fmt::format("{} would miss duties: {}{}", target, shortfall, is_split ? hint : "");
    if (informed() && standing.execution_fault && !(to_us ? comparison_.peer : comparison_.ours).execution_fault)
        return fmt::format("{} would miss blocks: its beacon nodes report a fault of their execution clients{}", target, hint);
    if (informed() && is_split && !is_failback) return comparison_.conflict + hint;
    if (!to_us && !watch_.reports_ready() && in_force(FailoverRule::kHandoverOnlyIfOtherReady))
        return "no other instance is ready to take over: " + watch_.summary();
    return {};
}

Result<void> Role::move_by_command(bool to_preferred, bool by_force, SteadyTime now) {
    const bool to_us = to_preferred == traits_.preferred;
    if (std::string why = refuse_move(to_us, by_force); !why.empty()) return failure(ErrorCode::kRefused, std::move(why));
    if (by_force) {
        branch_chosen_ = comparison_.is_split();
    } else if (to_us && traits_.preferred) {
        // The next poll carries the request.
        asks_ = true;
        held_ = false;
    }
    apply_rules({.take = by_force, .hand_over = !to_us}, now);
    return success();
}

PairView Role::view(const Prompt& prompt, SteadyTime now) const {
    const OwnState own{.on_duty = has_generation(),
                       .starting = phase_ == Phase::kStarting,
                       .acquiring = phase_ == Phase::kTakingOver,
                       .handing_over = draining(),
                       .drained = drained(),
                       .handover_expired = now >= handover_until_,
                       .handover_backoff = now < next_handover_,
                       .fenced = prompt.fenced_by.has_value(),
                       .stopping = stop_at_.has_value(),
                       .may_stop = may_stop_,
                       .shared_mode = options_.shared_mode,
                       .ready = ready(),
                       .told_to_take = prompt.take,
                       .told_to_hand_over = prompt.hand_over};
    Precedents past = history_.precedents(own.on_duty, now);
    if (last_poll().backs_off) past.may_try = false;
    past.failback_due = now >= failback_at().value_or(SteadyTime::max());
    const Poll& poll = last_poll();
    return {.own = own,
            .peer = watch_.state(comparison_, now),
            .comparison = comparison_,
            .past = past,
            .paused = paused_ || (own.on_duty && poll.paused),
            .branch_chosen = branch_chosen_ || peer_branch_chosen_,
            .acts_on_comparison = poll.mutual ? !own.on_duty : polls(),
            .informed = informed()};
}

void Role::apply_rules(const Prompt& prompt, SteadyTime now) {
    if (!started_) return;
    applied_at_ = now;
    follow_readiness(now);
    backs_off_ = !history_.precedents(on_duty(), now).may_try;
    const PairView pair = view(prompt, now);
    const Reason reason = decide(pair);
    switch (step_of(reason)) {
        case Step::kStay: stay(reason, pair); break;
        case Step::kTake: drained() ? resume(reason, pair, now) : take(reason, pair); break;
        case Step::kHandOver: hand_over(reason, pair, now); break;
        case Step::kMove: on_duty() ? hand_over(reason, pair, now) : take(reason, pair); break;
        case Step::kResume: resume(reason, pair, now); break;
        case Step::kStandDown: stand_down(*prompt.fenced_by, now); break;
    }
    if (reason == Reason::kForced) held_ = !traits_.preferred;
    if (reason == Reason::kRequested) held_ = traits_.preferred;
    if (stop_at_ && !draining()) may_stop_ = may_stop_ || phase_ != Phase::kTakingOver || now >= *stop_at_;
    if (now < wake_at()) return;
    watch_.on_look_begun();
    actions_.push_back(Action::kLook);
}

void Role::enter(Phase phase, const std::string& why, bool planned) {
    phase_ = phase;
    const std::string_view name = traits_.phase_names.at(static_cast<std::size_t>(phase));
    if (name.empty() || name == phase_name_) return;
    changes_.push_back({std::string{phase_name_}, std::string{name}, why, planned});
    phase_name_ = name;
    reason_ = why;
    reason_follows_sight_ = false;
}

void Role::follow_readiness(SteadyTime now) {
    const bool armed = phase_ == Phase::kArmed || phase_ == Phase::kSuspecting;
    if (phase_ == Phase::kNotReady && readiness_.ready && !stop_at_) enter(Phase::kArmed, "ready to take over");
    if (armed && !readiness_.ready && in_force(FailoverRule::kOnlyArmedTakesOver)) enter(Phase::kNotReady, readiness_.why_not);
    watch_.update(ready(), now);
}

void Role::stay(Reason reason, const PairView& view) {
    if ((phase_ != Phase::kArmed && phase_ != Phase::kSuspecting) || reason == Reason::kStopping) return;
    if (view.peer.suspected && reason != Reason::kPaused) {
        const std::string why = explain(reason, view, watch_, traits_.preferred);
        enter(Phase::kSuspecting, why);
        if (polls()) reason_ = why;
    } else if (phase_ == Phase::kSuspecting) {
        enter(Phase::kArmed,
              reason == Reason::kPaused ? "paused by the operator" : fmt::format("{} has recovered", names().peer));
    }
}

void Role::take(Reason reason, const PairView& view) {
    const bool peer_runs = last_poll().drained || watch_.sight().other_ready || watch_.sight().other_lives;
    const bool peer_stops = last_poll().draining && last_poll().last_move == Reason::kShutdown;
    const bool planned = reason == Reason::kForced || peer_stops || (reason == Reason::kHandedOver && peer_runs);
    move_ = {reason, explain(reason, view, watch_, traits_.preferred), planned};
    if (phase_ == Phase::kArmed && reason != Reason::kForced && reason != Reason::kOwnGeneration)
        enter(Phase::kSuspecting, move_.why);
    enter(Phase::kTakingOver, move_.why);
    watch_.end_start_grace();
    peer_branch_chosen_ = false;
    actions_.push_back(Action::kGoOnDuty);
}

void Role::hand_over(Reason reason, const PairView& view, SteadyTime now) {
    move_ = {reason, explain(reason, view, watch_, traits_.preferred), true};
    drained_ = false;
    handover_until_ = now + options_.times.stop_timeout;
    enter(Phase::kHandingOver, move_.why);
    actions_.push_back(Action::kDrain);
}

void Role::resume(Reason reason, const PairView& view, SteadyTime now) {
    next_handover_ = now + (drained_ ? kBackoffAfterDrain : kBackoffBeforeDrain) * options_.times.handover_timeout;
    failback_.restart();
    asks_ = false;
    if (traits_.preferred) held_ = false;
    enter(Phase::kOnDuty, explain(reason, view, watch_, traits_.preferred));
    reason_ = fmt::format("{} did not take over", names().peer);
    actions_.push_back(Action::kGoOnAgain);
}

void Role::stand_down(const std::string& by, SteadyTime now) {
    was_fenced_ = awaits_reason_ = !draining();
    if (draining()) history_.on_move(move_.reason, false, now);
    if (!traits_.preferred) held_ = false;
    branch_chosen_ = false;
    comparison_ = {};
    watch_.on_duty_left();
    enter(Phase::kNotReady, draining() ? "handed over: " + by : by);
    actions_.push_back(Action::kStandDown);
}

SteadyTime Role::wake_at() const {
    if (!started_ || options_.shared_mode) return SteadyTime::max();
    // During a pause, the alarm must know whether anybody is on duty.
    const bool watching = phase_ == Phase::kArmed || phase_ == Phase::kSuspecting || (phase_ == Phase::kNotReady && paused_);
    return watch_.next_look(watching && !stop_at_);
}

std::optional<Action> Role::next() { return pop_first(actions_); }

std::optional<Change> Role::next_change() { return pop_first(changes_); }

PairNames Role::names() const { return pair_names(traits_.preferred); }

std::string_view Role::word() const {
    if (is_starting()) return state::kStarting;
    if (has_generation()) return draining() ? state::kDraining : state::kOnDuty;
    return was_fenced_ ? traits_.state_when_fenced : state::kStandby;
}

std::vector<std::string_view> Role::states() const {
    std::set<std::string_view> names{traits_.phase_names.begin(), traits_.phase_names.end()};
    names.erase("");
    return {names.begin(), names.end()};
}

Reason Role::decision_if_stuck() const { return decide_if_stuck(view({}, applied_at_)); }

bool Role::other_ready() const {
    return watch_.reports_ready() &&
           !(informed() && (comparison_.peer.deficit.misses_duties() || !comparison_.conflict.empty()));
}

bool Role::suited() const {
    return ready() && !(informed() && (comparison_.ours.deficit.misses_duties() || !comparison_.conflict.empty()));
}

std::optional<SteadyTime> Role::failback_at() const {
    const std::optional<SteadyTime> due = failback_.due_at();
    if (!due || phase_ != Phase::kOnDuty || !options_.automatic_failback || held_ || paused_) return std::nullopt;
    return std::max(*due, next_handover_);
}

}  // namespace holdfast::healthcheck
