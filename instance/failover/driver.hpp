// Runs the failover's coordinator in real time: wakes it when it wants to be woken, does what it orders, and reports how that
// ended. Nothing is decided here. One thread.
//
//   Driver driver{executor, clock, role, duty, options, hooks};
//   driver.start();                       // the engine is warm
//   driver.on_poll(answer);  driver.command(Command::kPause);
//   driver.request_stop();  co_await driver.until_it_may_stop();
//   co_await driver.stop();
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <utility>

#include "healthcheck/coordinator.hpp"
#include "instance/failover/duty.hpp"
#include "shared/base/notifier.hpp"
#include "shared/base/task_group.hpp"

namespace holdfast::instance {

struct DriverHooks {
    // A change of state has happened; it is logged and kept already. May be empty.
    std::function<void(const healthcheck::ChangeAt&)> on_change;
    // To be known after a restart. May be empty.
    std::function<void(const healthcheck::OperatorOverrides&)> keep;
    // The primary is told what it has missed: kPause or kResume. May be empty.
    std::function<void(healthcheck::Command)> tell_primary;
};

class Driver {
public:
    // Everything passed must outlive the driver.
    Driver(Executor executor, Clock& clock, healthcheck::Role& role, Duty& duty, healthcheck::CoordinatorOptions options,
           DriverHooks hooks);
    Driver(const Driver&) = delete;
    Driver& operator=(const Driver&) = delete;

    void start();
    void use_configuration(healthcheck::Configuration configuration) {
        coordinator_.use_configuration(std::move(configuration));
    }
    void on_poll(const healthcheck::PolledAnswer& answer);
    void on_polled(const healthcheck::PairReport& report);
    // The connection between the two instances has closed.
    void on_peer_disconnected();
    // `limit`: of a pause, which then ends by itself.
    Result<void> command(healthcheck::Command command, std::optional<Duration> limit = {});
    void on_peer_pause(const healthcheck::Pause& theirs);
    // What protectors hear is asked for now, so that a command is not judged by what was so half a second ago.
    Task<void> look();
    // The process is to end: until_it_may_stop() ends when duty is handed over, or nobody takes it.
    void request_stop();
    // It stops without waiting for the handover.
    void stop_now();
    Task<void> until_it_may_stop();
    // Ends all that goes on here.
    Task<void> stop();

    [[nodiscard]] const healthcheck::Coordinator& coordinator() const { return coordinator_; }
    [[nodiscard]] Clock& clock() const { return clock_; }

private:
    Clock& clock_;
    Duty& duty_;
    healthcheck::FailoverTimes times_;
    DriverHooks hooks_;
    healthcheck::Coordinator coordinator_;
    bool stop_now_{false};
    Notifier may_stop_;
    Notifier woken_;
    TaskGroup tasks_;

    [[nodiscard]] healthcheck::Moment now() const { return {clock_.steady(), clock_.now()}; }
    Task<void> wake_for_ever();
    // After each call of the coordinator.
    void follow_up();
    void obey(const healthcheck::Order& order);
    void look_by_the_way();
    Task<void> go_on_duty();
};

}  // namespace holdfast::instance
