// What tells a primary from a secondary: its rules (primary/rules, secondary/rules), behind one face. Pure: events and times
// in, actions out.
//
//   role.on_poll(poll, now);  role.on_sight(sight, now);  role.tick(now);  ...
//   while (const auto action = role.next()) { ... do it, and tell the outcome }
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

// The words of /healthz, the same for both roles (HealthDocument::state).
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

    // What the operator had asked for before this process began. Before all else.
    virtual void restore(bool paused, bool held) = 0;
    // The engine is warm. Readiness comes from then on, at every sample.
    virtual void on_started(SteadyTime now) = 0;
    virtual void on_readiness(const Readiness& readiness, SteadyTime now) = 0;
    // Of a secondary; nobody polls for a primary.
    virtual void on_poll(const Poll& /*poll*/, SteadyTime /*now*/) {}
    // Of a secondary, before each on_poll().
    virtual void on_comparison(const Comparison& /*comparison*/) {}
    // The connection between the two instances has closed: the other process may have ended.
    virtual void on_peer_disconnected(SteadyTime now) = 0;
    virtual void on_sight(const Sight& sight, SteadyTime now) = 0;
    virtual void on_duty_begun(SteadyTime now) = 0;
    virtual void on_duty_failed(std::string why, SteadyTime now) = 0;
    virtual void on_drained(SteadyTime now) = 0;
    // A quorum knows a higher generation than ours: somebody else is on duty.
    virtual void on_fenced(const std::string& by, SteadyTime now) = 0;
    // kRefused with a sentence if it can't be done now.
    virtual Result<void> on_command(Command command, SteadyTime now) = 0;
    // The process is to end: duty is handed over first, if the other instance can take it.
    virtual void on_stop(SteadyTime now) = 0;
    // Time has passed; often enough (every 100 ms; less often once nothing moves), and at wake_at().
    virtual void tick(SteadyTime now) = 0;
    // When it has something to do again, as far as that is known.
    [[nodiscard]] virtual SteadyTime wake_at() const { return SteadyTime::max(); }
    [[nodiscard]] virtual std::optional<Action> next() = 0;
    [[nodiscard]] virtual std::optional<Change> next_change() = 0;

    [[nodiscard]] virtual std::string_view word() const = 0;                 // one of the words above
    [[nodiscard]] virtual std::string_view rules_state() const = 0;          // by the role's own rules
    [[nodiscard]] virtual std::vector<std::string_view> states() const = 0;  // all that there are of these
    [[nodiscard]] virtual const std::string& reason() const = 0;             // why it is in this state: a sentence
    [[nodiscard]] virtual bool on_duty() const = 0;
    [[nodiscard]] virtual bool drained() const = 0;
    [[nodiscard]] virtual bool paused() const = 0;
    // The operator has put duty where it is, or away from here: it doesn't go back by itself.
    [[nodiscard]] virtual bool held() const = 0;
    // After on_stop(): nothing is left to wait for.
    [[nodiscard]] virtual bool may_stop() const = 0;
    // Off duty, and it would go on duty at once if it were told to.
    [[nodiscard]] virtual bool ready() const = 0;
    [[nodiscard]] virtual bool wants_duty() const { return false; }
    [[nodiscard]] virtual bool asks_for_duty() const { return false; }
    // Whether another instance could take duty this second, as far as it is known here.
    [[nodiscard]] virtual bool other_ready() const = 0;
    // Whether it hands duty over by itself when it loses duties. If not, its heartbeats ask for a takeover.
    [[nodiscard]] virtual bool compares() const { return false; }
    // When duty will be given back if nothing changes; nothing if that isn't planned.
    [[nodiscard]] virtual std::optional<SteadyTime> failback_at() const { return std::nullopt; }

    [[nodiscard]] bool draining() const { return word() == state::kDraining; }
};

}  // namespace holdfast::healthcheck
