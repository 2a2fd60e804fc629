// The primary's failover rules: starting → on_duty → draining → standby. The primary sees the other instance only through the
// protectors, so it does not need its address. Pure: it takes events and times, and returns actions.
#pragma once

#include <optional>
#include <span>

#include "healthcheck/state_rules.hpp"
#include "healthcheck/times.hpp"

namespace holdfast::primary {

enum class State : std::uint8_t { kStarting, kOnDuty, kDraining, kStandby };
[[nodiscard]] std::string_view to_string(State state);

struct RulesOptions {
    healthcheck::FailoverTimes times;
    // Several instances sign at once, without generations. The instance is always on duty.
    bool shared_mode{false};
};

class Rules final : public healthcheck::StateRules<State> {
public:
    explicit Rules(RulesOptions options) : StateRules{transitions()}, options_{options} {}

    // Checks whether another instance is on duty before going on duty.
    void on_started(SteadyTime now) override;
    void on_readiness(const healthcheck::Readiness& readiness, SteadyTime now) override;
    void on_comparison(const healthcheck::Comparison& comparison) override;
    void on_peer_disconnected(SteadyTime now) override;
    void on_sight(const healthcheck::Sight& sight, SteadyTime now) override;
    void on_duty_begun(SteadyTime now) override;
    void on_duty_failed(std::string why, SteadyTime now) override;
    void on_drained(SteadyTime now) override;
    void on_fenced(const std::string& by, SteadyTime now) override;
    Result<void> on_command(healthcheck::Command command, SteadyTime now) override;
    void on_stop(SteadyTime now) override;
    void tick(SteadyTime now) override { think(now); }
    [[nodiscard]] SteadyTime wake_at() const override;

    [[nodiscard]] std::string_view word() const override;
    [[nodiscard]] bool on_duty() const override { return state() == State::kOnDuty || (draining() && !drained_); }
    [[nodiscard]] bool drained() const override { return draining() && drained_; }
    // For the secondary's polls.
    [[nodiscard]] bool ready() const override { return state() == State::kStandby && readiness_.ready; }
    [[nodiscard]] bool wants_duty() const override { return ready() && !held_ && !paused_; }
    [[nodiscard]] bool asks_for_duty() const override { return ready() && asks_; }
    [[nodiscard]] bool other_ready() const override { return sight_.other_ready; }

    [[nodiscard]] static std::span<const healthcheck::Transition<State>> transitions();

private:
    RulesOptions options_;
    bool started_{false};
    // The protectors' view of the other instance.
    healthcheck::Sight sight_;
    bool looking_{false};
    SteadyTime look_at_{};
    std::optional<SteadyTime> quiet_since_;     // since when no other instance has reported being on duty
    std::optional<SteadyTime> unserved_since_;  // since when no other instance has been on duty and healthy
    SteadyTime disconnected_until_{};           // its connection to us has just closed
    Duration look_pause_{};                     // between queries until `disconnected_until_`
    bool on_other_branch_{false};               // the other instance has performed duties on a branch that conflicts with ours
    // Going on duty.
    bool acquiring_{false};
    std::string why_on_duty_;
    std::string reason_on_duty_;
    bool planned_{false};
    bool asks_{false};
    // Leaving duty.
    bool fenced_{false};         // on standby because it was fenced
    bool follows_sight_{false};  // reason() tracks the protectors' view of the other instance

    // `reason` is the lasting part of `why`, if the two differ.
    void go_on_duty(std::string why, std::string reason = {}, bool planned = false);
    void drain(std::string why, SteadyTime now);
    void go_on(std::string why);
    void leave_duty(std::string why);
    void remember(const healthcheck::Sight& sight, SteadyTime now);
    void forget_sight();
    void look_if_due(SteadyTime now);
    [[nodiscard]] bool for_long(const std::optional<SteadyTime>& since, Duration enough, SteadyTime now) const;
    void think(SteadyTime now);
    void think_stopping(SteadyTime now);
    void think_starting(SteadyTime now);
    void think_standby(SteadyTime now);
    void think_draining(SteadyTime now);
    Result<void> fail_over(SteadyTime now);
    Result<void> fail_back(bool by_force);
};

}  // namespace holdfast::primary
