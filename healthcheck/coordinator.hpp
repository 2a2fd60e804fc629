// Runs one instance's side of the failover, between its role's rules and the duty engine. It derives readiness from health
// samples, stands down when fenced, steps through a drain, and triggers a heartbeat when the state changes. Pure: it takes
// events and times, and returns orders and its next wake time. instance/failover/driver drives it.
//
//   coordinator.start(now);
//   while (const auto order = coordinator.next()) { ... execute it; report the results of kLook and kGoOnDuty }
//   at coordinator.wake_at():  coordinator.wake(now);  then execute the orders, as after every call
#pragma once

#include <deque>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "healthcheck/check.hpp"
#include "healthcheck/check_logger.hpp"
#include "healthcheck/document.hpp"
#include "healthcheck/drain.hpp"
#include "healthcheck/operator_overrides.hpp"
#include "healthcheck/pair/observer.hpp"
#include "healthcheck/pair/shared_outage.hpp"
#include "healthcheck/role.hpp"
#include "healthcheck/times.hpp"

namespace holdfast::healthcheck {

// The current time on both clocks.
struct Moment {
    SteadyTime steady;
    WallTime wall;
};

struct Order {
    enum class What : std::uint8_t {
        kLook,           // fetch the heartbeats from the protectors, then call on_sight()
        kGoOnDuty,       // acquire a generation, adopt, open the gate, catch up; then on_duty_begun() or on_duty_failed()
        kCloseAfter,     // start no duty after `slot`
        kStandDown,      // close the gate at once
        kReopen,         // reopen the gate in the generation that we still hold, and catch up
        kSendHeartbeat,  // send a heartbeat now
        kPersist,        // persist operator_overrides()
        kPause,          // pause the primary, which lacks the current pause
        kResume,         // resume the primary, which lacks the end of the pause
        kLog,            // log `text`
        kAlarm,          // log `text` as an error
        kChanged,        // report the state change in `change`
    };
    What what;
    Slot slot{};
    bool bad{false};  // for kLog: log as a warning
    std::string text{};
    ChangeAt change{};
};

// Fills in the role's fields of /healthz, which are the only ones available until the engine has started.
void describe(const Role& role, HealthDocument& document);

struct CoordinatorOptions {
    FailoverTimes times;
    Configuration configuration{};              // this instance's
    std::vector<std::string> accepted_drift{};  // the settings that may differ (drift_names())
    std::optional<OperatorOverrides> orders{};  // as persisted; empty if unknown
    ExpectSecondary expect_secondary{ExpectSecondary::kAuto};
    bool maybe_cloned{false};  // the installation last ran on other hardware
};

class Coordinator {
public:
    static constexpr std::size_t kChangesMax = 64;

    // `role` and `duty` must outlive the object.
    Coordinator(Role& role, const DutyView& duty, CoordinatorOptions options, Moment now);

    // Replaces this instance's configuration.
    void use_configuration(Configuration configuration) { options_.configuration = std::move(configuration); }
    // Call when the engine has started.
    void start(Moment now);
    void on_poll(const PolledAnswer& answer, Moment now);
    // The other instance has polled this one. `report` must have a PollerState.
    void on_polled(const PairReport& report, Moment now);
    void on_sight(const Sight& sight, Moment now);
    // The connection between the two instances has closed.
    void on_peer_disconnected(Moment now);
    void on_duty_begun(Moment now);
    void on_duty_failed(const std::string& why, Moment now);
    // With `limit`, a pause ends automatically after that time.
    Result<void> command(Command command, Moment now, std::optional<Duration> limit = {});
    // Merges the other instance's state of the pause into ours.
    void on_peer_pause(const Pause& theirs, Moment now);
    // Begins a shutdown. The process may exit once Role::may_stop() is true.
    void request_stop(Moment now);

    [[nodiscard]] SteadyTime wake_at() const;
    void wake(Moment now);
    [[nodiscard]] std::optional<Order> next();

    [[nodiscard]] const Role& role() const { return role_; }
    [[nodiscard]] const Comparison& comparison() const { return observer_.comparison(); }
    [[nodiscard]] const Checks& checks() const { return checks_; }
    [[nodiscard]] const Readiness& readiness() const { return readiness_; }
    [[nodiscard]] bool healthy() const;
    // For heartbeats: on duty and not asking to be replaced, or ready for duty.
    [[nodiscard]] bool well() const;
    [[nodiscard]] WallTime since() const { return since_; }          // when the current state began
    [[nodiscard]] SteadyTime moved_at() const { return moved_at_; }  // likewise, on the steady clock
    // Newest first.
    [[nodiscard]] const std::deque<ChangeAt>& changes() const { return changes_; }
    // How the primary's configuration differs from ours. Secondary only.
    [[nodiscard]] const std::vector<Difference>& differences() const { return differences_; }
    [[nodiscard]] const OperatorOverrides& operator_overrides() const { return overrides_; }
    // Describes a condition that costs duties until the operator acts: no instance is on duty during a pause, or two processes
    // share our name. Empty if there is none.
    [[nodiscard]] const std::string& alarm() const { return alarm_; }
    // The protectors' latest view of the other instance.
    [[nodiscard]] const Sight& sight() const { return sight_; }
    // From the other instance's last report.
    [[nodiscard]] const std::vector<std::string>& hosts_needed_by_peer() const { return hosts_needed_by_peer_; }
    // The other instance has sent its state since this process started.
    [[nodiscard]] bool knows_peer() const { return peer_has_had_head_; }
    // The other instance's Configuration::last_fork, as last reported.
    [[nodiscard]] const std::string& peer_last_fork() const { return peer_last_fork_; }
    // For the other instance, with the next poll or response.
    [[nodiscard]] PairReport report() const;
    // Fills in the coordinator's and the role's fields of /healthz.
    void describe(HealthDocument& document) const;

private:
    Role& role_;
    const DutyView& duty_;
    CoordinatorOptions options_;
    Checks checks_;
    CheckLogger check_logger_;
    Readiness readiness_;
    std::optional<Configuration> primary_configuration_;  // from its last response
    std::vector<Difference> differences_;
    std::optional<SteadyTime> same_at_;  // when the configurations last matched
    PairObserver observer_;
    SharedOutage shared_outage_{duty_};
    SteadyTime polled_until_{};  // the last poll that this instance received is current
    std::vector<std::string> hosts_needed_by_peer_;
    std::string peer_last_fork_;
    bool peer_has_had_head_{false};
    // The other instance's name, once known, and since when it has been unable to take over.
    std::string other_;
    std::optional<SteadyTime> no_standby_since_;
    Sight sight_;
    OperatorOverrides overrides_;
    SteadyTime send_pause_at_{SteadyTime::min()};
    std::optional<Moment> unserved_since_;
    std::string alarm_;
    std::optional<SteadyTime> alarmed_at_;
    WallTime since_;
    SteadyTime moved_at_;
    SteadyTime started_at_;
    std::deque<ChangeAt> changes_;
    std::deque<Order> orders_;
    bool reported_well_{false};
    std::string logged_failure_;
    SteadyTime sample_at_{SteadyTime::max()};
    SteadyTime tick_at_{SteadyTime::max()};  // brought forward if the role needs it
    // While draining.
    std::optional<Drain> drain_;
    SteadyTime drain_at_{SteadyTime::max()};
    bool drain_begun_{false};
    std::string logged_drain_step_;

    void order(Order::What what) { orders_.push_back({what}); }
    void emit_log(bool bad, std::string text) { orders_.push_back({Order::What::kLog, {}, bad, std::move(text)}); }
    [[nodiscard]] bool is_steady(SteadyTime now) const;
    [[nodiscard]] SteadyTime next_tick(SteadyTime now) const;
    void sample(Moment now);
    [[nodiscard]] validator::HealthCheck check_standby(SteadyTime now);
    [[nodiscard]] validator::HealthCheck check_pair_chain() const;
    [[nodiscard]] validator::HealthCheck check_configuration() const;
    [[nodiscard]] validator::HealthCheck check_missing_keys() const;
    void compare_performance(const PolledAnswer& answer, SteadyTime now);
    void compare(SteadyTime now);
    // Determines whether this instance could go on duty right now.
    void update_readiness(Moment now);
    void watch_fence(Moment now);
    void update_alarm(Moment now);
    void expire_pause(Moment now);
    void raise_alarm(std::string text, Moment now);
    void sync_pause(const PolledAnswer& answer, Moment now);
    [[nodiscard]] std::uint64_t& own_pause_number();
    void step_drain(Moment now);
    // Call after every call into the role.
    void process_role_output(Moment now);
    void record_change(Change change, Moment now);
    void execute(Action action, Moment now);
};

}  // namespace holdfast::healthcheck
