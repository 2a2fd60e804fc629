#include "instance/earnings/database_thread.hpp"

#include <atomic>
#include <boost/asio/post.hpp>
#include <boost/asio/this_coro.hpp>
#include <mutex>

namespace holdfast::instance {

struct DatabaseThread::Shared {
    std::mutex mutex;                          // held while posting, so that nothing is posted after the destructor
    std::atomic<Notifier*> finished{nullptr};  // null once the owner is gone
    std::atomic<std::size_t> jobs{0};
};

namespace {

struct DatabaseJob {
    std::atomic<bool> wanted{true};
    std::atomic<bool> done{false};
};

}  // namespace

DatabaseThread::DatabaseThread(Clock& clock, std::size_t threads)
    : clock_{clock}, shared_{std::make_shared<Shared>()}, pool_{std::make_unique<WorkerPool>(threads)} {
    shared_->finished = &finished_;
}

DatabaseThread::~DatabaseThread() {
    const std::scoped_lock lock{shared_->mutex};
    shared_->finished = nullptr;
    // The pool's destructor would wait for the thread, so both are left to the end of the process.
    if (shared_->jobs > 0) static_cast<void>(pool_.release());
}

Task<Result<void>> DatabaseThread::perform(std::function<void()> work, std::optional<Duration> limit, std::size_t urgency) {
    if (pool_->threads() == 0) {
        work();
        co_return success();
    }
    if (limit && shared_->jobs >= kJobsMax) co_return failure(ErrorCode::kUnavailable, "the history database is busy");
    const Executor executor = co_await boost::asio::this_coro::executor;
    const auto job = std::make_shared<DatabaseJob>();
    ++shared_->jobs;
    auto on_thread = [shared = shared_, job, executor, work = std::move(work)] {
        if (job->wanted && shared->finished != nullptr) work();
        const std::scoped_lock lock{shared->mutex};
        --shared->jobs;
        job->done = true;
        if (shared->finished == nullptr) return;
        boost::asio::post(executor, [shared] {
            if (Notifier* const finished = shared->finished) finished->notify_all();
        });
    };
    pool_->start(std::move(on_thread), urgency);
    const SteadyTime deadline = clock_.steady() + limit.value_or(Duration{});
    while (!job->done) {
        if (!limit) {
            co_await finished_.wait();
        } else if (clock_.steady() < deadline) {
            co_await finished_.wait_until(clock_, deadline);
        } else {
            job->wanted = false;
            co_return failure(ErrorCode::kTimeout, "the history database did not respond in time; check its disk");
        }
    }
    co_return success();
}

}  // namespace holdfast::instance
