// The lifecycle of a service: it starts, waits for SIGTERM or SIGINT, and shuts down, notifying systemd's watchdog throughout.
// Single-threaded.
//
//   int Program::run() { return life_.run({[this] { return begin(); }, [this] { return close(); }}); }
#pragma once

#include <functional>

#include "shared/base/event_loop.hpp"
#include "shared/base/notifier.hpp"
#include "shared/base/program.hpp"
#include "shared/base/result.hpp"
#include "shared/base/task_group.hpp"
#include "shared/base/time.hpp"

namespace holdfast {

class ServiceLifecycle {
public:
    struct Steps {
        std::function<Task<Result<void>>()> begin;  // a failure ends the program; a stop signal cancels it
        std::function<Task<void>()> close;          // also runs after `begin` has failed
        std::function<void()> on_stop{};            // stops work that cancellation does not reach
        bool stays{true};                           // false: shut down right after `begin`, as for --check
    };

    // `loop` must outlive the object.
    explicit ServiceLifecycle(EventLoop& loop);

    // Runs the event loop until shutdown is complete. Logs any failure and returns the exit code.
    int run(Steps steps);
    [[nodiscard]] bool stopping() const { return stopping_; }

private:
    EventLoop& loop_;
    Clock& clock_;
    Steps steps_;
    StopSignal stop_signal_;
    TaskGroup startup_;
    TaskGroup background_;
    TaskGroup main_;
    Notifier stop_requested_;
    bool stopping_{false};
    Result<void> outcome_{success()};

    Task<void> run_lifecycle();
    Task<void> begin();
    Task<void> stop_on_signal();
    Task<void> feed_watchdog();
};

}  // namespace holdfast
