// An event loop and its clock, from the process's environment. Single-threaded.
#pragma once

#include <boost/asio/io_context.hpp>
#include <functional>
#include <memory>

#include "shared/base/task.hpp"
#include "shared/base/time.hpp"

namespace holdfast {

class LoopDriver;
class TaskGroup;

class EventLoop {
public:
    EventLoop();
    EventLoop(const EventLoop&) = delete;
    EventLoop& operator=(const EventLoop&) = delete;
    ~EventLoop();

    [[nodiscard]] Executor executor() { return io_.get_executor(); }
    [[nodiscard]] Clock& clock() const;

    // These block, and may be called repeatedly.
    // Until no work is left.
    void run();
    // Until `done` returns true, even if all tasks are waiting for another thread.
    void run_until(const std::function<bool()>& done);
    // Until all tasks of `group` have finished.
    void finish(const TaskGroup& group);

private:
    boost::asio::io_context io_{1};
    std::unique_ptr<LoopDriver> driver_;
};

}  // namespace holdfast
