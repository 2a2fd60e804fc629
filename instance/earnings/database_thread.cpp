#include "instance/earnings/database_thread.hpp"

#include <algorithm>

namespace holdfast::instance {

namespace {

// A disk on which writes hang can often still be read.
constexpr Duration kPatienceWithSlowDisk = std::chrono::seconds{2};

}  // namespace

bool DatabaseThread::waits_for_slow_disk() const {
    return disk_ && thread_.busy_for() >= kPatienceWithSlowDisk && disk_().fault == DiskFault::kSlow;
}

Error DatabaseThread::timeout_error() const {
    if (!waits_for_slow_disk()) return failure(ErrorCode::kTimeout, "the history database is busy, or its disk hangs");
    return failure(ErrorCode::kTimeout, "the disk of this instance is too slow, or hangs: " + disk_().detail);
}

Task<bool> DatabaseThread::perform(Duration limit, std::function<bool()> step) {
    const SteadyTime deadline = clock_.steady() + limit;
    const auto job = std::make_shared<FileThread::Job>();
    job->step = std::move(step);
    job->on_done = [this](Duration /*took*/) { finished_.notify_all(); };
    while (!job->done && clock_.steady() < deadline && !waits_for_slow_disk()) {
        const bool is_free = !request_ || request_->done || (request_->abandoned && !request_->started);
        if (is_free) {
            request_ = job;
            thread_.start(job);
        } else {
            const SteadyTime until = std::min(deadline, clock_.steady() + kPatienceWithSlowDisk);
            co_await finished_.wait_until(clock_, until);
        }
    }
    job->abandoned = true;
    if (request_ == job) finished_.notify_all();
    co_return job->done;
}

}  // namespace holdfast::instance
