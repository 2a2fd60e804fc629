#include "tests/world/os/loop.hpp"

#include <utility>

#include "tests/world/os/process_impl.hpp"
#include "tests/world/os/system.hpp"

namespace holdfast::world {

WallTime Loop::now() const { return process_.impl().now(); }

SteadyTime Loop::steady() const { return SteadyTime{system_.now() + process_.impl().uptime()}; }

Clock::AlarmId Loop::call_at(SteadyTime when, std::function<void()> action) {
    const Time due = when <= steady() ? system_.now() : when.time_since_epoch() - process_.impl().uptime();
    return system_.scheduler().timer_at(due, std::move(action), shared_from_this());
}

void Loop::cancel(AlarmId id) { system_.scheduler().cancel(id); }

void Loop::post(Duration delay, std::function<void()> action) {
    system_.scheduler().at(system_.now() + delay, std::move(action), shared_from_this());
}

void Loop::begin(std::function<bool()> done) {
    done_ = std::move(done);
    running_ = true;
    catch_up();
    post({}, [] {});
}

void Loop::catch_up() {
    for (const AlarmId id : std::exchange(overdue_, {})) system_.scheduler().repeat(id);
}

void Loop::close() {
    io_ = nullptr;
    catch_up();
}

void Loop::on_due(Scheduler::EventId id) {
    if (io_ == nullptr) return cancel(id);
    // The event stays, because what it holds may have a destructor.
    if (!process_.alive()) return;
    if (!running_ || process_.impl().frozen()) return overdue_.push_back(id);
    const Activation activation{&process_};
    system_.scheduler().take(id)();
    io_->poll();
    if (!process_.alive() || !(done_ ? done_() : io_->stopped())) return;
    running_ = false;
    process_.impl().resume_main();
}

}  // namespace holdfast::world
