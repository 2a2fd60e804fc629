// The thread that uses the history database and renders reports. Every wait for it can be cancelled, and the destructor never
// waits for the disk: SQLite rolls an interrupted transaction back when the file is next opened. For the I/O thread.
#pragma once

#include <cstddef>
#include <functional>
#include <memory>
#include <optional>
#include <utility>

#include "shared/base/disk_state.hpp"
#include "shared/base/file_thread.hpp"
#include "shared/base/notifier.hpp"

namespace holdfast::instance {

// Work returns a Result, and must own all that it uses.
class DatabaseThread {
public:
    // `threads`: 1, or 0 to work in place. `disk` reports the state of the database's disk, and may be empty.
    DatabaseThread(Executor executor, Clock& clock, std::size_t threads, std::function<DiskState()> disk = {})
        : clock_{clock}, disk_{std::move(disk)}, thread_{std::move(executor), clock, threads} {}

    // For recording. It waits as long as the disk takes.
    template <class Work>
    auto run(Work work) {
        return thread_.run(std::move(work));
    }
    // For requests. They take turns, so that recording waits for at most one. After `limit`, or once the disk is known to
    // hang, the result is kTimeout, and the work is skipped unless it has begun.
    template <class Work>
    auto run_within(Duration limit, Work work) -> Task<decltype(work())> {
        const auto result = std::make_shared<std::optional<decltype(work())>>();
        std::function<bool()> step = [work = std::move(work), result] {
            result->emplace(work());
            return false;
        };
        const bool done = co_await perform(limit, std::move(step));
        if (!done) co_return timeout_error();
        co_return std::move(**result);
    }

private:
    Clock& clock_;
    std::function<DiskState()> disk_;
    Notifier finished_;
    std::shared_ptr<FileThread::Job> request_;  // the latest one that had its turn
    FileThread thread_;

    [[nodiscard]] bool waits_for_slow_disk() const;
    [[nodiscard]] Error timeout_error() const;
    Task<bool> perform(Duration limit, std::function<bool()> step);
};

}  // namespace holdfast::instance
