#include "shared/base/event_loop.hpp"

#include <boost/asio/executor_work_guard.hpp>

#include "shared/base/environment.hpp"
#include "shared/base/task_group.hpp"

namespace holdfast {

EventLoop::EventLoop() : driver_{current_environment().drive(io_)} {}

EventLoop::~EventLoop() = default;

Clock& EventLoop::clock() const { return driver_->clock(); }

void EventLoop::run() {
    io_.restart();
    driver_->run({});
}

void EventLoop::run_until(const std::function<bool()>& done) {
    const auto open = boost::asio::make_work_guard(io_);
    io_.restart();
    driver_->run(done);
}

void EventLoop::finish(const TaskGroup& group) {
    run_until([&group] { return group.size() == 0; });
}

}  // namespace holdfast
