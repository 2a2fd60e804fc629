#include "instance/failover/driver.hpp"

#include <utility>

#include "shared/base/log.hpp"

namespace holdfast::instance {

using healthcheck::Order;

Driver::Driver(Executor executor, Clock& clock, healthcheck::Role& role, Duty& duty, healthcheck::CoordinatorOptions options,
               DriverHooks hooks)
    : clock_{clock},
      duty_{duty},
      times_{options.times},
      hooks_{std::move(hooks)},
      coordinator_{role, duty, std::move(options), now()},
      tasks_{std::move(executor)} {}

void Driver::start() {
    coordinator_.start(now());
    follow_up();
    tasks_.spawn("failover", wake_for_ever());
}

Task<void> Driver::stop() {
    tasks_.cancel();
    co_await tasks_.join();
}

void Driver::on_poll(const healthcheck::PolledAnswer& answer) {
    coordinator_.on_poll(answer, now());
    follow_up();
}

void Driver::on_polled(const healthcheck::PairReport& report) {
    coordinator_.on_polled(report, now());
    follow_up();
}

void Driver::on_peer_disconnected() {
    coordinator_.on_peer_disconnected(now());
    follow_up();
}

Result<void> Driver::command(healthcheck::Command command, std::optional<Duration> limit) {
    const Result<void> taken = coordinator_.command(command, now(), limit);
    follow_up();
    return taken;
}

void Driver::on_peer_pause(const healthcheck::Pause& theirs) {
    coordinator_.on_peer_pause(theirs, now());
    follow_up();
}

void Driver::request_stop() {
    coordinator_.request_stop(now());
    follow_up();
}

void Driver::stop_now() {
    stop_now_ = true;
    may_stop_.notify_all();
}

Task<void> Driver::until_it_may_stop() {
    while (!stop_now_ && !coordinator_.role().may_stop()) co_await may_stop_.wait();
}

Task<void> Driver::wake_for_ever() {
    for (;;) {
        const SteadyTime at = coordinator_.wake_at();
        if (clock_.steady() < at) {
            co_await woken_.wait_until(clock_, at);
        } else {
            coordinator_.wake(now());
            follow_up();
        }
    }
}

void Driver::follow_up() {
    while (const auto order = coordinator_.next()) obey(*order);
    if (coordinator_.role().may_stop()) may_stop_.notify_all();
    woken_.notify_all();
}

void Driver::obey(const Order& order) {
    switch (order.what) {
        case Order::What::kLook: return look_by_the_way();
        case Order::What::kGoOnDuty: return tasks_.spawn("going on duty", go_on_duty());
        case Order::What::kCloseAfter: return duty_.close_after(order.slot);
        case Order::What::kStandDown: return duty_.stand_down();
        case Order::What::kReopen: return duty_.reopen();
        case Order::What::kSendHeartbeat: return duty_.beat_now();
        case Order::What::kPersist:
            if (hooks_.keep) hooks_.keep(coordinator_.operator_overrides());
            return;
        case Order::What::kPause:
        case Order::What::kResume: {
            const bool pause = order.what == Order::What::kPause;
            if (hooks_.tell_primary) hooks_.tell_primary(pause ? healthcheck::Command::kPause : healthcheck::Command::kResume);
            return;
        }
        case Order::What::kAlarm: return log_line(LogLevel::kError, order.text);
        case Order::What::kLog: return log_line(order.bad ? LogLevel::kWarn : LogLevel::kInfo, order.text);
        case Order::What::kChanged:
            if (hooks_.on_change) hooks_.on_change(order.change);
            return;
    }
}

// On duty nothing hangs on it but whether the other one could take over, and heartbeats tell that, too.
void Driver::look_by_the_way() {
    const healthcheck::Role& role = coordinator_.role();
    const bool in_no_hurry = role.on_duty() && !role.draining();
    const std::optional<healthcheck::Sight> seen = in_no_hurry ? duty_.glance() : std::nullopt;
    if (seen) return coordinator_.on_sight(*seen, now());
    tasks_.spawn("heartbeat query", look());
}

Task<void> Driver::look() {
    const healthcheck::Sight sight = co_await duty_.look(clock_.steady() + times_.look_timeout);
    coordinator_.on_sight(sight, now());
    follow_up();
}

Task<void> Driver::go_on_duty() {
    const Result<void> done = co_await duty_.take_over(clock_.steady() + times_.acquire_timeout);
    if (done) {
        coordinator_.on_duty_begun(now());
    } else {
        coordinator_.on_duty_failed(done.error().message, now());
    }
    follow_up();
}

}  // namespace holdfast::instance
