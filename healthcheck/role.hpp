// The common interface of the primary's and the secondary's failover rules (primary/rules, secondary/rules). Pure: it takes
// events and times, and returns actions.
//
//   role.on_poll(poll, now);  role.on_sight(sight, now);  role.tick(now);  ...
//   while (const auto action = role.next()) { ... execute it and report the outcome }
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "healthcheck/comparison.hpp"
#include "healthcheck/failover.hpp"
#include "healthcheck/poll.hpp"
#include "healthcheck/sight.hpp"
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

class Role {
public:
    Role() = default;
    Role(const Role&) = delete;
    Role& operator=(const Role&) = delete;
    virtual ~Role() = default;

    // Restores the operator's overrides from before the restart. Call it before any event.
    virtual void restore(bool paused, bool held) = 0;
    // The engine has started. From then on, on_readiness() is called with every sample.
    virtual void on_started(SteadyTime now) = 0;
    virtual void on_readiness(const Readiness& readiness, SteadyTime now) = 0;
    // Secondary only.
    virtual void on_poll(const Poll& /*poll*/, SteadyTime /*now*/) {}
    // Called before each on_poll() of a secondary, and each on_sight() of a primary.
    virtual void on_comparison(const Comparison& /*comparison*/) {}
    // The connection between the two instances has closed: the other process may have ended.
    virtual void on_peer_disconnected(SteadyTime now) = 0;
    virtual void on_sight(const Sight& sight, SteadyTime now) = 0;
    virtual void on_duty_begun(SteadyTime now) = 0;
    virtual void on_duty_failed(std::string why, SteadyTime now) = 0;
    virtual void on_drained(SteadyTime now) = 0;
    // A quorum knows a higher generation than ours: another instance is on duty.
    virtual void on_fenced(const std::string& by, SteadyTime now) = 0;
    // Returns kRefused with the reason if the command cannot be executed now.
    virtual Result<void> on_command(Command command, SteadyTime now) = 0;
    // Begins a shutdown. Duty is handed over first if the other instance can take it.
    virtual void on_stop(SteadyTime now) = 0;
    // Call every 100 ms (less often in the steady state), and at wake_at().
    virtual void tick(SteadyTime now) = 0;
    // The next time at which the rules have work to do, if known.
    [[nodiscard]] virtual SteadyTime wake_at() const { return SteadyTime::max(); }
    [[nodiscard]] virtual std::optional<Action> next() = 0;
    [[nodiscard]] virtual std::optional<Change> next_change() = 0;

    [[nodiscard]] virtual std::string_view word() const = 0;                 // one of the state names above
    [[nodiscard]] virtual std::string_view rules_state() const = 0;          // in the role's own state machine
    [[nodiscard]] virtual std::vector<std::string_view> states() const = 0;  // all values of rules_state()
    [[nodiscard]] virtual const std::string& reason() const = 0;             // why it is in this state
    [[nodiscard]] virtual bool on_duty() const = 0;
    [[nodiscard]] virtual bool drained() const = 0;
    [[nodiscard]] virtual bool paused() const = 0;
    // The operator has moved duty to or from this instance, so there is no automatic failback.
    [[nodiscard]] virtual bool held() const = 0;
    // After on_stop(): the process may exit.
    [[nodiscard]] virtual bool may_stop() const = 0;
    // Off duty, and able to go on duty at once.
    [[nodiscard]] virtual bool ready() const = 0;
    [[nodiscard]] virtual bool wants_duty() const { return false; }
    [[nodiscard]] virtual bool asks_for_duty() const { return false; }
    // Whether another instance could take over right now, as far as this one knows.
    [[nodiscard]] virtual bool other_ready() const = 0;
    // Whether it hands duty over by itself when it loses duties. If not, its heartbeats ask for a takeover.
    [[nodiscard]] virtual bool compares() const { return false; }
    // The time of the planned failback, if any.
    [[nodiscard]] virtual std::optional<SteadyTime> failback_at() const { return std::nullopt; }

    [[nodiscard]] bool draining() const { return word() == state::kDraining; }
};

}  // namespace holdfast::healthcheck
