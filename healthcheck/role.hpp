// One instance's failover state machine, the same for the primary and the secondary. It builds the view of the pair, applies
// pair/rules, and carries out their decision. Pure: it takes events and times, and returns actions.
//
//   role.on_poll(poll, now);  role.on_sight(sight, now);  role.tick(now);  ...
//   while (const auto action = role.next()) { ... execute it and report the outcome }
#pragma once

#include <array>
#include <deque>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "healthcheck/failover.hpp"
#include "healthcheck/pair/failback_timer.hpp"
#include "healthcheck/pair/move_history.hpp"
#include "healthcheck/pair/peer_watch.hpp"
#include "shared/base/result.hpp"

namespace holdfast::healthcheck {

// The state names in /healthz, the same for both roles (HealthDocument::state).
namespace state {
inline constexpr std::string_view kStarting = "starting";
inline constexpr std::string_view kStandby = "standby";
inline constexpr std::string_view kOnDuty = "on_duty";
inline constexpr std::string_view kDraining = "draining";
inline constexpr std::string_view kFenced = "fenced";
}  // namespace state

enum class Phase : std::uint8_t { kStarting, kNotReady, kArmed, kSuspecting, kTakingOver, kOnDuty, kHandingOver };

// All that distinguishes the two roles.
struct RoleTraits {
    // Duty starts at the preferred instance and returns to it. The other instance polls it.
    bool preferred{false};
    // `rules_state` for each Phase. An empty name keeps the previous one.
    std::array<std::string_view, 7> phase_names;
    std::string_view state_when_fenced;
};

struct RoleOptions {
    FailoverTimes times;
    bool automatic_failback{true};
    // Several instances sign at once, without generations. The instance is always on duty.
    bool shared_mode{false};
};

class Role {
public:
    Role(const RoleTraits& traits, const RoleOptions& options);

    // Sets the operator's overrides: those from before a restart, or from the other instance.
    void restore(bool paused, bool held);
    // The operator has run `resume`, at either instance.
    void on_resumed();
    // The engine has started. From then on, on_readiness() is called with every sample.
    void on_started(SteadyTime now);
    void on_readiness(const Readiness& readiness, SteadyTime now);
    // Takes effect with the next on_poll().
    void on_comparison(const Comparison& comparison) { comparison_ = comparison; }
    // A poll in either direction, or its absence.
    void on_poll(const Poll& poll, SteadyTime now);
    // The connection between the two instances has closed: the other process may have ended.
    void on_peer_disconnected(SteadyTime now);
    void on_sight(const Sight& sight, SteadyTime now);
    void on_duty_begun(SteadyTime now);
    void on_duty_failed(const std::string& why, SteadyTime now);
    void on_drained(SteadyTime now);
    // A quorum knows a higher generation than ours: another instance is on duty.
    void on_fenced(const std::string& by, SteadyTime now);
    // Returns kRefused with the reason if the command cannot be executed now. At the secondary, kFailover only checks that it
    // could take over; the caller then passes the command on.
    Result<void> on_command(Command command, SteadyTime now);
    // Begins a shutdown. Duty is handed over first if the other instance can take it.
    void on_stop(SteadyTime now);
    // Call every 100 ms (less often in the steady state), and at wake_at().
    void tick(SteadyTime now) { apply_rules(now); }
    // The next time at which the rules have work to do, if known.
    [[nodiscard]] SteadyTime wake_at() const;
    [[nodiscard]] std::optional<Action> next();
    [[nodiscard]] std::optional<Change> next_change();

    [[nodiscard]] bool polls() const { return !traits_.preferred; }
    [[nodiscard]] PairNames names() const;
    [[nodiscard]] std::string_view word() const;  // one of the state names above
    [[nodiscard]] std::string_view rules_state() const { return phase_name_; }
    [[nodiscard]] std::vector<std::string_view> states() const;          // all values of rules_state()
    [[nodiscard]] const std::string& reason() const { return reason_; }  // why it is in this state
    [[nodiscard]] bool on_duty() const { return phase_ == Phase::kOnDuty || (draining() && !drained_); }
    [[nodiscard]] bool draining() const { return phase_ == Phase::kHandingOver; }
    [[nodiscard]] bool drained() const { return draining() && drained_; }
    [[nodiscard]] bool paused() const { return paused_; }
    // The operator has moved duty to the secondary, so there is no automatic failback.
    [[nodiscard]] bool held() const { return held_; }
    // After on_stop(): the process may exit.
    [[nodiscard]] bool may_stop() const { return may_stop_; }
    // Off duty, and able to go on duty at once.
    [[nodiscard]] bool ready() const { return !is_starting() && !has_generation() && phase_ != Phase::kNotReady; }
    [[nodiscard]] bool wants_duty() const { return traits_.preferred && ready() && !held_ && !paused_; }
    [[nodiscard]] bool asks_for_duty() const { return ready() && asks_; }
    // See decide_if_stuck().
    [[nodiscard]] Reason decision_if_stuck() const;
    // Whether the other instance could take over right now, on this branch and without missing duties.
    [[nodiscard]] bool other_ready() const;
    // The same for this instance.
    [[nodiscard]] bool suited() const;
    // Whether this instance knows what the other one reports of itself, as far as anybody does.
    [[nodiscard]] bool informed() const { return polls() || watch_.poll().mutual; }
    [[nodiscard]] const Poll& last_poll() const { return watch_.poll(); }
    // The time of the planned failback, if any.
    [[nodiscard]] std::optional<SteadyTime> failback_at() const;
    // For the other instance: see PairReport.
    [[nodiscard]] Reason last_move() const { return move_.reason; }
    [[nodiscard]] bool branch_chosen() const { return branch_chosen_; }
    [[nodiscard]] bool backs_off() const { return backs_off_; }

private:
    // An event that the rules must act on at once.
    struct Prompt {
        bool take{false};
        bool hand_over{false};
        std::optional<std::string> fenced_by{};
    };
    struct Move {
        Reason reason{Reason::kNone};
        std::string why;
        bool planned{false};
    };

    RoleTraits traits_;
    RoleOptions options_;
    PeerWatch watch_;
    MoveHistory history_;
    FailbackTimer failback_;
    Comparison comparison_;
    Readiness readiness_;
    bool started_{false};
    SteadyTime applied_at_{};  // when the rules last ran
    Phase phase_{Phase::kStarting};
    std::string_view phase_name_;
    std::string reason_{"starting"};
    bool reason_follows_sight_{false};
    bool was_fenced_{false};
    bool awaits_reason_{false};  // the other instance has taken duty, and has not yet said why
    Move move_;                  // the last one that this instance began
    bool backs_off_{false};
    // The operator's instructions.
    bool paused_{false};
    bool held_{false};
    bool peer_held_{false};
    bool asks_{false};
    bool branch_chosen_{false};
    bool peer_branch_chosen_{false};
    // Handover and shutdown.
    bool drained_{false};
    SteadyTime handover_until_{};
    SteadyTime next_handover_{};
    std::optional<SteadyTime> stop_at_;
    bool may_stop_{false};
    std::deque<Action> actions_;
    std::deque<Change> changes_;

    [[nodiscard]] bool is_starting() const { return phase_name_ == state::kStarting; }
    [[nodiscard]] bool has_generation() const { return phase_ == Phase::kOnDuty || draining(); }
    [[nodiscard]] PairView view(const Prompt& prompt, SteadyTime now) const;
    void apply_rules(SteadyTime now) { apply_rules(Prompt{}, now); }
    void apply_rules(const Prompt& prompt, SteadyTime now);
    void enter(Phase phase, const std::string& why, bool planned = false);
    void follow_readiness(SteadyTime now);
    void follow_peer_hold(const Poll& poll);
    void stay(Reason reason, const PairView& view);
    void take(Reason reason, const PairView& view);
    void hand_over(Reason reason, const PairView& view, SteadyTime now);
    void resume(Reason reason, const PairView& view, SteadyTime now);
    void stand_down(const std::string& by, SteadyTime now);
    [[nodiscard]] std::string refuse_move(bool to_us, bool by_force) const;
    Result<void> move_by_command(bool to_preferred, bool by_force, SteadyTime now);
};

}  // namespace holdfast::healthcheck
