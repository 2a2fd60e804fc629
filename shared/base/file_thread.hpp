// A thread for file access, which may never return. Unlike a WorkerPool, it never holds up a waiting task for long, or the end
// of the process. Work may therefore outlive its caller: it must own everything that it uses, and must not throw. Without
// threads, as in a simulation, work is done in place. I/O thread only.
#pragma once

#include <cstddef>
#include <deque>
#include <functional>
#include <list>
#include <memory>
#include <optional>
#include <thread>
#include <type_traits>
#include <utility>

#include "shared/base/result.hpp"
#include "shared/base/task.hpp"
#include "shared/base/time.hpp"

namespace holdfast {

class FileThread {
public:
    // A step that takes longer counts as hung.
    static constexpr Duration kHungAfter = std::chrono::seconds{15};

    struct Job {
        std::function<bool()> step{};  // on the thread; if it returns true, it runs again after the other waiting jobs
        std::function<void(Duration)> on_done{};  // on the I/O thread, with the time that the last step took
        bool started{false};                      // until then, `step` may be replaced
        bool done{false};
        bool abandoned{false};  // no further step begins
    };

    // `clock` must outlive the object. `threads` is 0 or 1.
    FileThread(Executor executor, Clock& clock, std::size_t threads = 1);
    FileThread(const FileThread&) = delete;
    FileThread& operator=(const FileThread&) = delete;
    // Drops the waiting jobs, and does not wait for a running one.
    ~FileThread();

    void start(std::shared_ptr<Job> job);
    // Returns the result of `work`, however long it takes. Cancellation ends the wait.
    template <class Work>
    auto run(Work work) -> Task<std::invoke_result_t<Work&>> {
        const auto call = std::make_shared<Call<Work>>(std::move(work));
        co_await perform(job_of(call));
        co_return std::move(*call->result);
    }
    // The same for work that returns a Result, but it fails with kTimeout once the thread hangs. Work that has begun may still
    // take effect then. Cancellation does not end the wait.
    template <class Work>
    auto try_run(Work work) -> Task<std::invoke_result_t<Work&>> {
        const auto call = std::make_shared<Call<Work>>(std::move(work));
        const Result<void> performed = co_await try_perform(job_of(call));
        if (!performed) co_return performed.error();
        co_return std::move(*call->result);
    }
    // Like try_run(), with one step for each index below `count`. It stops at the first failure.
    Task<Result<void>> try_each(std::size_t count, std::function<Result<void>(std::size_t)> work);
    // Waits until `is_done` returns true, which is tested after each step. Fails with kTimeout at `deadline`, or once the
    // thread hangs. Cancellation does not end the wait.
    Task<Result<void>> wait(std::function<bool()> is_done, SteadyTime deadline);

    [[nodiscard]] bool idle() const { return !running_ && waiting_.empty(); }
    // The age of the running step; zero if there is none.
    [[nodiscard]] Duration busy_for() const { return running_ ? clock_.steady() - running_since_ : Duration{}; }

private:
    template <class Work>
    struct Call {
        explicit Call(Work given) : work{std::move(given)} {}
        Work work;
        std::optional<std::invoke_result_t<Work&>> result{};
    };
    struct Mailbox;
    struct Waiter {
        std::function<bool()> may_resume;
        std::function<void()> resume;
    };

    Executor executor_;
    Clock& clock_;
    bool in_place_;
    std::shared_ptr<Mailbox> mailbox_;
    std::thread thread_;  // from the first job on
    std::deque<std::shared_ptr<Job>> waiting_;
    std::shared_ptr<Job> running_;
    SteadyTime running_since_{};
    std::list<Waiter> waiters_;
    std::optional<Clock::AlarmId> alarm_;

    template <class Work>
    static std::shared_ptr<Job> job_of(const std::shared_ptr<Call<Work>>& call) {
        auto job = std::make_shared<Job>();
        job->step = [call] {
            call->result.emplace(call->work());
            return false;
        };
        return job;
    }
    Task<void> perform(std::shared_ptr<Job> job);
    Task<Result<void>> try_perform(std::shared_ptr<Job> job);
    static void serve(const std::shared_ptr<Mailbox>& mailbox, const Executor& executor);
    void begin_next();
    void on_step(bool again);
    void wake_waiters();
};

}  // namespace holdfast
