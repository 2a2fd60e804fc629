#include "shared/base/task_group.hpp"

#include <atomic>
#include <boost/asio/bind_cancellation_slot.hpp>
#include <boost/asio/cancellation_signal.hpp>
#include <boost/asio/co_spawn.hpp>
#include <boost/asio/dispatch.hpp>
#include <boost/asio/error.hpp>
#include <boost/asio/post.hpp>
#include <boost/asio/this_coro.hpp>
#include <boost/system/system_error.hpp>
#include <cstdlib>
#include <exception>
#include <map>
#include <vector>

#include "shared/base/assert.hpp"
#include "shared/base/log_format.hpp"
#include "shared/base/notifier.hpp"
#include "shared/base/running_tasks.hpp"

namespace holdfast {
namespace asio = boost::asio;

struct TaskGroup::State {
    struct Entry {
        asio::cancellation_signal signal;
        bool started{false};
    };

    std::map<std::uint64_t, std::shared_ptr<Entry>> running;
    std::uint64_t last_id{0};
    Notifier changed;

    void cancel(std::uint64_t id) const {
        const auto found = running.find(id);
        if (found == running.end()) return;
        const std::shared_ptr<Entry> entry = found->second;
        entry->signal.emit(asio::cancellation_type::terminal);
    }
};

namespace {

// Boost 1.81 throws out of the loop when a task that was cancelled ends without having suspended since: what Asio itself awaits
// at the end of a task must not look cancelled.
Task<void> without_late_cancellation(Task<void> task, bool* started) {
    *started = true;
    std::exception_ptr exception;
    try {
        co_await std::move(task);
    } catch (...) {
        exception = std::current_exception();
    }
    co_await asio::this_coro::throw_if_cancelled(false);
    co_await asio::this_coro::reset_cancellation_state(asio::disable_cancellation());
    if (exception) std::rethrow_exception(exception);
}

std::atomic<std::size_t> running{0};

void end_unless_cancelled(const std::string& name, const std::exception_ptr& exception) {
    if (!exception) return;
    try {
        std::rethrow_exception(exception);
    } catch (const boost::system::system_error& error) {
        if (error.code() == asio::error::operation_aborted) return;
        report_error("holdfast", "task '" + name + "' failed: " + error.what());
    } catch (const std::exception& error) {
        report_error("holdfast", "task '" + name + "' failed: " + error.what());
    }
    std::abort();
}

}  // namespace

std::size_t running_tasks() { return running; }

TaskGroup::TaskGroup(Executor executor, std::size_t tasks_max)
    : executor_{std::move(executor)}, tasks_max_{tasks_max}, state_{std::make_shared<State>()} {}

TaskGroup::~TaskGroup() { cancel(); }

void TaskGroup::spawn(std::string name, Task<void> task) {
    HOLDFAST_ASSERT(state_->running.size() < tasks_max_);
    const std::uint64_t id = ++state_->last_id;
    const auto entry = std::make_shared<State::Entry>();
    state_->running.emplace(id, entry);
    ++running;
    auto done = [state = state_, id, name = std::move(name)](const std::exception_ptr& exception) {
        state->running.erase(id);
        --running;
        state->changed.notify_all();
        end_unless_cancelled(name, exception);
    };
    asio::co_spawn(executor_, without_late_cancellation(std::move(task), &entry->started),
                   asio::bind_cancellation_slot(entry->signal.slot(), std::move(done)));
}

void TaskGroup::cancel() {
    if (state_->running.empty()) return;
    std::vector<std::uint64_t> ids;
    ids.reserve(state_->running.size());
    for (const auto& [id, entry] : state_->running) ids.push_back(id);
    // On the loop, where no task can end between the signal and its effect: from outside, Boost 1.81 would post the effect and
    // use what a task that ended meanwhile has freed.
    asio::dispatch(executor_, [executor = executor_, state = state_, ids = std::move(ids)] {
        for (const std::uint64_t id : ids) {
            const auto found = state->running.find(id);
            if (found != state->running.end() && !found->second->started) {
                // It was spawned from outside the loop. Boost 1.81 throws out of the loop if it is cancelled before it starts.
                asio::post(executor, [state, id] { state->cancel(id); });
            } else {
                state->cancel(id);
            }
        }
    });
}

Task<void> TaskGroup::join() {
    const auto state = state_;
    while (!state->running.empty()) co_await state->changed.wait();
}

std::size_t TaskGroup::size() const { return state_->running.size(); }

}  // namespace holdfast
