// When the primary goes on duty and when it leaves it: starting → on_duty → draining → standby. It sees the other instance
// through the protectors alone, so it needs no address of it. Pure: events and times in, actions out.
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
    // Many instances at once, no generations: on duty from start to end.
    bool shared_mode{false};
};

class Rules final : public healthcheck::StateRules<State> {
public:
    explicit Rules(RulesOptions options) : StateRules{transitions()}, options_{options} {}

    // Looks who is on duty before it goes on duty itself.
    void on_started(SteadyTime now) override;
    void on_readiness(const healthcheck::Readiness& readiness, SteadyTime now) override;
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
    // The other instance, as the protectors hear it.
    healthcheck::Sight sight_;
    bool looking_{false};
    SteadyTime look_at_{};
    std::optional<SteadyTime> quiet_since_;     // nobody else was heard on duty
    std::optional<SteadyTime> unserved_since_;  // nobody else performs
    SteadyTime disconnected_until_{};           // its connection to us has just closed
    Duration look_pause_{};                     // between looks until then
    // Going on duty.
    bool acquiring_{false};
    std::string why_on_duty_;
    std::string reason_on_duty_;
    bool asks_{false};
    // Leaving it.
    bool fenced_{false};         // why it is on standby
    bool follows_sight_{false};  // its reason is what the protectors hear of the other instance

    // `reason`: what stays true of `why`, if not all of it does.
    void go_on_duty(std::string why, std::string reason = {});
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
