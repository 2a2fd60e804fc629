// One event loop of a simulated process, and its clock.
#pragma once

#include <boost/asio/io_context.hpp>
#include <functional>
#include <memory>
#include <vector>

#include "shared/base/time.hpp"
#include "tests/world/os/process.hpp"
#include "tests/world/os/scheduler.hpp"

namespace holdfast::world {

class Loop final : public Clock, public Scheduler::Owner, public std::enable_shared_from_this<Loop> {
public:
    Loop(System& system, Process& process, boost::asio::io_context& io) : system_{system}, process_{process}, io_{&io} {}

    [[nodiscard]] WallTime now() const override;
    [[nodiscard]] SteadyTime steady() const override;
    AlarmId call_at(SteadyTime when, std::function<void()> action) override;
    void cancel(AlarmId id) override;
    void post(Duration delay, std::function<void()> action);

    [[nodiscard]] Process& process() const { return process_; }
    // Null once the EventLoop is destroyed.
    [[nodiscard]] boost::asio::io_context* io() const { return io_; }

    // Events run from now on, until `done` is true or, if it is empty, until no work is left. Then the process's main()
    // resumes.
    void begin(std::function<bool()> done);
    // Repeats the events that came due while they could not run.
    void catch_up();
    void close();

private:
    System& system_;
    Process& process_;
    boost::asio::io_context* io_;
    std::function<bool()> done_;
    bool running_{false};
    std::vector<AlarmId> overdue_;

    void on_due(Scheduler::EventId id) override;
};

}  // namespace holdfast::world
