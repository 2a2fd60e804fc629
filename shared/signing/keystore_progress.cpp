#include "shared/signing/keystore_progress.hpp"

#include <boost/asio/this_coro.hpp>
#include <memory>
#include <utility>

#include "shared/base/environment.hpp"
#include "shared/base/progress.hpp"
#include "shared/base/systemd.hpp"
#include "shared/base/task_group.hpp"

namespace holdfast::signing {

namespace {

// An upper bound for one keystore; each finished keystore extends the startup timeout by this much.
constexpr Duration kKeystoreTime = std::chrono::seconds{30};

// Shows a progress bar on a terminal, and extends the startup timeout under systemd.
Progress progress_of(std::shared_ptr<ProgressCount> count, bool start) {
    return [bar = start ? make_progress_bar("keystores") : Progress{}, count = std::move(count),
            extend = start ? startup_progress() : Progress{}](std::size_t done, std::size_t of) {
        count->of = of;
        count->done = done;
        if (extend) extend(done, of);
        if (bar) bar(done, of);
    };
}

}  // namespace

// A notification blocks while the service manager is busy.
Progress startup_progress() {
    return [last = std::make_shared<WallTime>()](std::size_t /*done*/, std::size_t /*of*/) {
        const WallTime now = current_environment().now();
        if (std::chrono::abs(now - *last) < std::chrono::seconds{1}) return;
        *last = now;
        notify_starting(kKeystoreTime);
    };
}

Task<Result<KeystoreLoad>> load_with_progress(Clock& clock, WorkerPool& workers, KeystoreSource source, std::string what,
                                              std::function<void(std::string)> report) {
    const auto count = std::make_shared<ProgressCount>();
    const bool start = report != nullptr;
    auto work = [source = std::move(source), count, start] {
        return std::make_unique<Result<KeystoreLoad>>(load_keystores(source, progress_of(count, start)));
    };
    const Executor executor = co_await boost::asio::this_coro::executor;
    TaskGroup reporter{executor};  // cancelled when this function returns
    reporter.spawn("progress", tell_progress(clock, std::move(what), count, std::move(report)));
    std::unique_ptr<Result<KeystoreLoad>> result = co_await workers.run(std::move(work));
    co_return std::move(*result);
}

}  // namespace holdfast::signing
