// The thread that uses the history database and renders reports. Unlike with WorkerPool::run(), a wait for it can time out or
// be cancelled, and the destructor never waits for the disk. For the I/O thread.
#pragma once

#include <cstddef>
#include <functional>
#include <memory>
#include <optional>
#include <utility>

#include "shared/base/notifier.hpp"
#include "shared/base/result.hpp"
#include "shared/base/worker_pool.hpp"

namespace holdfast::instance {

class DatabaseThread {
public:
    // Work with a time limit is rejected while this many jobs wait.
    static constexpr std::size_t kJobsMax = 256;

    // `threads`: 1, or 0 to work in place.
    DatabaseThread(Clock& clock, std::size_t threads);
    DatabaseThread(const DatabaseThread&) = delete;
    DatabaseThread& operator=(const DatabaseThread&) = delete;
    // Abandons unfinished work. SQLite rolls an interrupted transaction back when the file is next opened.
    ~DatabaseThread();

    // `work` returns a Result, and must own all that it uses. After `limit`, the result is kTimeout, and the work is skipped
    // unless it has begun. `urgency` is as for WorkerPool.
    template <class Work>
    auto run(Work work, std::optional<Duration> limit, std::size_t urgency) -> Task<decltype(work())> {
        const auto result = std::make_shared<std::optional<decltype(work())>>();
        std::function<void()> job = [work = std::move(work), result] { result->emplace(work()); };
        const Result<void> done = co_await perform(std::move(job), limit, urgency);
        if (!done) co_return done.error();
        co_return std::move(**result);
    }

private:
    struct Shared;

    Clock& clock_;
    Notifier finished_;
    std::shared_ptr<Shared> shared_;
    std::unique_ptr<WorkerPool> pool_;

    Task<Result<void>> perform(std::function<void()> work, std::optional<Duration> limit, std::size_t urgency);
};

}  // namespace holdfast::instance
