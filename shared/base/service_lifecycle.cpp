#include "shared/base/service_lifecycle.hpp"

#include <utility>

#include "shared/base/event_loop.hpp"
#include "shared/base/log.hpp"
#include "shared/base/log_lines.hpp"
#include "shared/base/service_process.hpp"
#include "shared/base/systemd.hpp"

namespace holdfast {

namespace {

constexpr Duration kWatchdogPause = std::chrono::seconds{1};
constexpr Duration kServiceExitTime = std::chrono::seconds{30};

}  // namespace

ServiceLifecycle::ServiceLifecycle(EventLoop& loop)
    : loop_{loop},
      clock_{loop.clock()},
      stop_signal_{loop.executor()},
      startup_{loop.executor()},
      background_{loop.executor()},
      main_{loop.executor()} {}

int ServiceLifecycle::run(Steps steps) {
    steps_ = std::move(steps);
    main_.spawn("life", run_lifecycle());
    loop_.run();
    const bool cancelled = stopping_ && !outcome_ && outcome_.error().code == ErrorCode::kCancelled;
    if (outcome_ || cancelled) return kExitDone;
    log_error_lines(outcome_.error().message);
    return kExitFailed;
}

Task<void> ServiceLifecycle::run_lifecycle() {
    background_.spawn("stop", stop_on_signal());
    background_.spawn("watchdog", feed_watchdog());
    // Startup has its own group, so that a stop signal can cancel whatever it is waiting for.
    startup_.spawn("begin", begin());
    co_await startup_.join();
    while (outcome_ && steps_.stays && !stopping_) co_await stop_requested_.wait();
    Task<void> closing = steps_.close();
    co_await std::move(closing);
    background_.cancel();
    co_await background_.join();
}

Task<void> ServiceLifecycle::begin() {
    Task<Result<void>> work = steps_.begin();
    outcome_ = co_await std::move(work);
}

Task<void> ServiceLifecycle::stop_on_signal() {
    co_await stop_signal_.wait();
    stopping_ = true;
    log_info("Stopping");
    notify_stopping();
    limit_exit_time(kServiceExitTime, kExitFailed);
    if (steps_.on_stop) steps_.on_stop();
    startup_.cancel();
    stop_requested_.notify_all();
}

Task<void> ServiceLifecycle::feed_watchdog() {
    for (;;) {
        notify_watchdog();
        co_await sleep_for(clock_, kWatchdogPause);
    }
}

}  // namespace holdfast
