// The secondary's failover rules: starting → standby → armed → suspecting → taking_over → on_duty → yielding. Pure: it takes
// events and times, and returns actions. The program and the simulation drive the same object.
#pragma once

#include <optional>
#include <span>

#include "healthcheck/state_rules.hpp"
#include "healthcheck/times.hpp"
#include "secondary/outcome_rules.hpp"

namespace holdfast::secondary {

enum class State : std::uint8_t { kStarting, kStandby, kArmed, kSuspecting, kTakingOver, kOnDuty, kYielding };
[[nodiscard]] std::string_view to_string(State state);

struct RulesOptions {
    healthcheck::FailoverTimes times;
    bool automatic_failback{true};
};

class Rules final : public healthcheck::StateRules<State> {
public:
    explicit Rules(RulesOptions options);

    void on_started(SteadyTime now) override;
    void on_readiness(const healthcheck::Readiness& readiness, SteadyTime now) override;
    void on_poll(const healthcheck::Poll& poll, SteadyTime now) override;
    void on_comparison(const healthcheck::Comparison& comparison) override { comparison_ = comparison; }
    void on_peer_disconnected(SteadyTime now) override;
    void on_sight(const healthcheck::Sight& sight, SteadyTime now) override;
    void on_duty_begun(SteadyTime now) override;
    void on_duty_failed(std::string why, SteadyTime now) override;
    void on_drained(SteadyTime now) override;
    void on_fenced(const std::string& by, SteadyTime now) override;
    // kFailover changes nothing here. It only checks that the secondary could take over, before the primary gets the command.
    Result<void> on_command(healthcheck::Command command, SteadyTime now) override;
    void on_stop(SteadyTime now) override;
    void tick(SteadyTime now) override { think(now); }
    [[nodiscard]] SteadyTime wake_at() const override;

    [[nodiscard]] std::string_view word() const override;
    [[nodiscard]] bool on_duty() const override { return state() == State::kOnDuty || (yielding() && !drained_); }
    [[nodiscard]] bool drained() const override { return yielding() && drained_; }
    [[nodiscard]] bool ready() const override {
        return state() == State::kArmed || state() == State::kSuspecting || state() == State::kTakingOver;
    }
    [[nodiscard]] bool other_ready() const override {
        return last_poll_.ready && !comparison_.ours_is_better.misses_duties() && comparison_.conflict.empty();
    }
    [[nodiscard]] bool compares() const override { return true; }
    [[nodiscard]] std::optional<SteadyTime> failback_at() const override;

    [[nodiscard]] static std::span<const healthcheck::Transition<State>> transitions();

private:
    RulesOptions options_;
    // The primary, as polled.
    healthcheck::Poll last_poll_;
    std::uint32_t bad_polls_{0};
    bool start_is_over_{false};                   // it was seen on duty, or the operator skipped the wait
    std::optional<SteadyTime> ready_since_;       // it wants duty back
    bool told_to_stay_{false};                    // last reported that the operator holds it on standby
    std::optional<SteadyTime> performing_since_;  // it is on duty and healthy
    // Suspicion.
    std::optional<SteadyTime> first_armed_;
    bool looking_{false};
    SteadyTime look_at_{};  // when to query the protectors next
    Duration look_pause_{std::chrono::milliseconds{10}};
    std::optional<healthcheck::Sight> sight_;
    SteadyTime disconnected_until_{};  // its connection has just closed
    SteadyTime hung_up_until_{};       // its connections to the protectors have also closed
    // Two live instances.
    healthcheck::Comparison comparison_;
    OutcomeRules outcome_;
    std::optional<OutcomeRules::Move> move_;  // why it is taking over or yielding, if by the comparison
    SteadyTime suspecting_since_{};
    SteadyTime branch_in_doubt_until_;  // the takeover may have moved the validators to another branch
    bool primary_lost_duties_{false};   // while able to sign, by its last response
    // On duty, and failback.
    bool planned_{false};   // duty came by a planned handover
    bool relapsed_{false};  // there was a takeover since the primary's last long healthy period
    Duration failback_delay_;
    SteadyTime yield_not_before_{};

    [[nodiscard]] bool yielding() const { return state() == State::kYielding; }
    void count_poll(const healthcheck::Poll& poll);
    void follow_orders(const healthcheck::Poll& poll);
    void follow_primary(const healthcheck::Poll& poll, SteadyTime now);
    // One poll got no response, so the protectors should be queried.
    [[nodiscard]] bool in_doubt() const;
    [[nodiscard]] bool unheard() const;
    // A primary that we hear through the protectors alone sees there that duty is vacant.
    [[nodiscard]] bool primary_ready() const { return last_poll_.ready || comparison_.by_heartbeats; }
    void update_branch_doubt(SteadyTime now);
    [[nodiscard]] bool primary_fails() const;
    [[nodiscard]] std::optional<OutcomeRules::Move> reason_to_replace(SteadyTime now) const;
    [[nodiscard]] bool suspicious(SteadyTime now) const { return primary_fails() || reason_to_replace(now); }
    [[nodiscard]] bool witnesses_object() const;
    [[nodiscard]] bool handed_over() const;
    [[nodiscard]] bool held_back() const;
    [[nodiscard]] bool in_start_grace(SteadyTime now) const;
    [[nodiscard]] std::string suspicion() const;
    void take_over(std::string why);
    void yield(std::string why, SteadyTime now);
    void go_on(std::string why, int pause, SteadyTime now);
    void leave_duty(std::string why);
    [[nodiscard]] bool refuses() const { return last_poll_.outcome == healthcheck::Poll::Outcome::kRefused; }
    void look_if_due(SteadyTime now);
    void think(SteadyTime now);
    void think_stopping(SteadyTime now);
    void think_off_duty(SteadyTime now);
    void think_suspecting(SteadyTime now);
    void think_on_duty(SteadyTime now);
    void think_yielding(SteadyTime now);
    Result<void> force_failover(SteadyTime now);
    Result<void> fail_back(SteadyTime now);
};

}  // namespace holdfast::secondary
