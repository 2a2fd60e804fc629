// The thread that uses the history database and renders reports. Every wait for it can be cancelled, and the destructor never
// waits for the disk: SQLite rolls an interrupted transaction back when the file is next opened. For the I/O thread.
#pragma once

#include <cstddef>
#include <functional>
#include <memory>
#include <optional>
#include <utility>

#include "shared/base/file_thread.hpp"
#include "shared/base/notifier.hpp"

namespace holdfast::instance {

// Work returns a Result, and must own all that it uses.
class DatabaseThread {
public:
    // `threads`: 1, or 0 to work in place.
    DatabaseThread(Executor executor, Clock& clock, std::size_t threads)
        : clock_{clock}, thread_{std::move(executor), clock, threads} {}

    // For recording. It waits as long as the disk takes.
    template <class Work>
    auto run(Work work) {
        return thread_.run(std::move(work));
    }
    // For requests. They take turns, so that recording waits for at most one. After `limit`, the result is kTimeout, and the
    // work is skipped unless it has begun.
    template <class Work>
    auto run_within(Duration limit, Work work) -> Task<decltype(work())> {
        const auto result = std::make_shared<std::optional<decltype(work())>>();
        std::function<bool()> step = [work = std::move(work), result] {
            result->emplace(work());
            return false;
        };
        const bool done = co_await perform(limit, std::move(step));
        if (!done) co_return failure(ErrorCode::kTimeout, "the history database is busy, or its disk hangs");
        co_return std::move(**result);
    }

private:
    Clock& clock_;
    Notifier finished_;
    std::shared_ptr<FileThread::Job> request_;  // the latest one that had its turn
    FileThread thread_;

    Task<bool> perform(Duration limit, std::function<bool()> step);
};

}  // namespace holdfast::instance
