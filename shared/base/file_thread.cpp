#include "shared/base/file_thread.hpp"

#include <boost/asio/async_result.hpp>
#include <boost/asio/post.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <condition_variable>
#include <mutex>

#include "shared/base/environment.hpp"
#include "shared/base/notifier.hpp"

namespace holdfast {

namespace {

constexpr Duration kWaiterCheckInterval = std::chrono::milliseconds{100};

}  // namespace

// All that the thread uses, because it may outlive its owner.
struct FileThread::Mailbox {
    std::mutex mutex;
    std::condition_variable changed;
    std::function<bool()> step;
    FileThread* owner{nullptr};  // null once it is destroyed
};

FileThread::FileThread(Executor executor, Clock& clock, std::size_t threads)
    : executor_{std::move(executor)},
      clock_{clock},
      in_place_{current_environment().threads(threads) == 0},
      mailbox_{std::make_shared<Mailbox>()} {
    mailbox_->owner = this;
}

FileThread::~FileThread() {
    if (alarm_) clock_.cancel(*alarm_);
    {
        const std::lock_guard lock{mailbox_->mutex};
        mailbox_->owner = nullptr;
    }
    mailbox_->changed.notify_one();
    if (thread_.joinable()) running_ ? thread_.detach() : thread_.join();
}

void FileThread::serve(const std::shared_ptr<Mailbox>& mailbox, const Executor& executor) {
    std::unique_lock lock{mailbox->mutex};
    for (;;) {
        mailbox->changed.wait(lock, [&] { return mailbox->step || mailbox->owner == nullptr; });
        if (mailbox->owner == nullptr) return;
        std::function<bool()> step = std::exchange(mailbox->step, {});
        lock.unlock();
        const bool again = step();
        step = {};
        lock.lock();
        // The loop may be gone with the owner.
        if (mailbox->owner == nullptr) return;
        boost::asio::post(executor, [mailbox, again] {
            if (mailbox->owner != nullptr) mailbox->owner->on_step(again);
        });
    }
}

void FileThread::start(std::shared_ptr<Job> job) {
    if (!in_place_) {
        waiting_.push_back(std::move(job));
        return begin_next();
    }
    job->started = true;
    while (job->step()) {
    }
    job->done = true;
    if (job->on_done) job->on_done({});
}

void FileThread::begin_next() {
    std::erase_if(waiting_, [](const std::shared_ptr<Job>& job) { return job->abandoned; });
    if (running_ || waiting_.empty()) return;
    running_ = std::move(waiting_.front());
    waiting_.pop_front();
    running_->started = true;
    running_since_ = clock_.steady();
    {
        const std::lock_guard lock{mailbox_->mutex};
        mailbox_->step = [job = running_] { return job->step(); };
    }
    if (!thread_.joinable()) thread_ = std::thread{&FileThread::serve, mailbox_, executor_};
    mailbox_->changed.notify_one();
}

void FileThread::on_step(bool again) {
    const Duration took = busy_for();
    const std::shared_ptr<Job> job = std::exchange(running_, nullptr);
    job->done = !again;
    if (again) waiting_.push_back(job);
    if (job->done && job->on_done) job->on_done(took);
    begin_next();
    wake_waiters();
}

void FileThread::wake_waiters() {
    std::erase_if(waiters_, [](const Waiter& waiter) {
        const bool resumes = waiter.may_resume();
        if (resumes) waiter.resume();
        return resumes;
    });
    if (alarm_) clock_.cancel(*std::exchange(alarm_, std::nullopt));
    if (!waiters_.empty()) alarm_ = clock_.call_at(clock_.steady() + kWaiterCheckInterval, [this] { wake_waiters(); });
}

Task<Result<void>> FileThread::wait(std::function<bool()> is_done, SteadyTime deadline) {
    const std::function<bool()> may_resume = [&] {
        return is_done() || clock_.steady() >= deadline || busy_for() > kHungAfter;
    };
    auto begin = [this, &may_resume](auto handler) {
        auto waiting = std::make_shared<decltype(handler)>(std::move(handler));
        waiters_.push_back({may_resume, [this, waiting] { boost::asio::post(executor_, std::move(*waiting)); }});
        wake_waiters();
    };
    if (!may_resume())
        co_await boost::asio::async_initiate<const boost::asio::use_awaitable_t<>, void()>(begin, boost::asio::use_awaitable);
    if (is_done()) co_return success();
    co_return failure(ErrorCode::kTimeout, "the disk is too slow, or hangs");
}

Task<void> FileThread::perform(std::shared_ptr<Job> job) {
    const auto finished = std::make_shared<Notifier>();
    job->on_done = [finished](Duration) { finished->notify_all(); };
    start(job);
    // The alarm keeps the loop running.
    while (!job->done) co_await finished->wait_until(clock_, clock_.steady() + kHungAfter);
}

Task<Result<void>> FileThread::try_perform(std::shared_ptr<Job> job) {
    start(job);
    std::function<bool()> is_done = [&job] { return job->done; };
    Result<void> waited = co_await wait(std::move(is_done), SteadyTime::max());
    job->abandoned = true;
    co_return waited;
}

Task<Result<void>> FileThread::try_each(std::size_t count, std::function<Result<void>(std::size_t)> work) {
    if (count == 0) co_return success();
    const auto outcome = std::make_shared<Result<void>>(success());
    auto job = std::make_shared<Job>();
    job->step = [outcome, count, work = std::move(work), next = std::size_t{0}]() mutable {
        *outcome = work(next++);
        return outcome->has_value() && next < count;
    };
    const Result<void> performed = co_await try_perform(std::move(job));
    HOLDFAST_CO_TRY(performed);
    co_return *outcome;
}

}  // namespace holdfast
