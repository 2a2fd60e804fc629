#include "instance/earnings/database_thread.hpp"

namespace holdfast::instance {

Task<bool> DatabaseThread::perform(Duration limit, std::function<bool()> step) {
    const SteadyTime deadline = clock_.steady() + limit;
    const auto job = std::make_shared<FileThread::Job>();
    job->step = std::move(step);
    job->on_done = [this](Duration /*took*/) { finished_.notify_all(); };
    while (!job->done && clock_.steady() < deadline) {
        const bool is_free = !request_ || request_->done || (request_->abandoned && !request_->started);
        if (is_free) {
            request_ = job;
            thread_.start(job);
        } else {
            co_await finished_.wait_until(clock_, deadline);
        }
    }
    job->abandoned = true;
    if (request_ == job) finished_.notify_all();
    co_return job->done;
}

}  // namespace holdfast::instance
