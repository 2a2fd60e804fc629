#include "shared/base/notifier.hpp"

#include <boost/asio/error.hpp>
#include <boost/asio/post.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <boost/intrusive/list.hpp>
#include <boost/system/system_error.hpp>
#include <optional>

namespace holdfast {
namespace asio = boost::asio;

namespace {

using TaskHandler = asio::async_result<asio::use_awaitable_t<>, void()>::handler_type;

// The handler owns the task, whose frame contains this object.
struct SuspendedTask : boost::intrusive::list_base_hook<boost::intrusive::link_mode<boost::intrusive::auto_unlink>> {
    std::optional<TaskHandler> handler;

    TaskHandler take() {
        unlink();
        TaskHandler taken = std::move(*handler);
        handler.reset();
        return taken;
    }
};

// Destroys the tasks that still wait when their event loop is destroyed.
class SuspendedTasks final : public asio::execution_context::service {
public:
    using key_type = SuspendedTasks;
    static inline asio::execution_context::id id;

    explicit SuspendedTasks(asio::execution_context& context) : service{context} {}

    void add(SuspendedTask& task) { tasks_.push_back(task); }

private:
    boost::intrusive::list<SuspendedTask, boost::intrusive::constant_time_size<false>> tasks_;

    void shutdown() override {
        while (!tasks_.empty()) tasks_.front().take();
    }
};

}  // namespace

// Not an Asio timer that never fires: that would cost a system call for each turn of the loop.
class Notifier::Waiter {
public:
    explicit Waiter(Notifier& notifier)
        : notifier_{notifier}, place_{notifier.waiters_.insert(notifier.waiters_.end(), this)} {}
    Waiter(const Waiter&) = delete;
    Waiter& operator=(const Waiter&) = delete;
    ~Waiter() {
        if (!notified_) notifier_.waiters_.erase(place_);
        if (clock_ != nullptr) clock_->cancel(alarm_);
    }

    void set_deadline(Clock& clock, SteadyTime deadline) {
        clock_ = &clock;
        alarm_ = clock.call_at(deadline, [this] {
            late_ = true;
            resume();
        });
    }

    // Until a notification, the deadline, or the cancellation of the task.
    Task<void> suspend() {
        const auto keep = [this](TaskHandler handler) {
            if (auto slot = handler.get_cancellation_slot(); slot.is_connected())
                slot.assign([this](asio::cancellation_type) { resume(); });
            asio::use_service<SuspendedTasks>(asio::query(handler.get_executor(), asio::execution::context)).add(task_);
            task_.handler.emplace(std::move(handler));
        };
        return asio::async_initiate<const asio::use_awaitable_t<>&, void()>(keep, asio::use_awaitable);
    }

    // The notifier has removed it from its list.
    void notify() {
        notified_ = true;
        resume();
    }

    // Whether it was notified. Throws if it was cancelled.
    [[nodiscard]] bool outcome() const {
        if (!notified_ && !late_) throw boost::system::system_error{asio::error::operation_aborted};
        return notified_;
    }

private:
    Notifier& notifier_;
    std::list<Waiter*>::iterator place_;
    SuspendedTask task_;
    Clock* clock_{nullptr};
    Clock::AlarmId alarm_{};
    bool notified_{false};
    bool late_{false};

    void resume() {
        if (task_.handler) asio::post(task_.take());
    }
};

Task<void> Notifier::wait() {
    Waiter waiter{*this};
    co_await waiter.suspend();
    static_cast<void>(waiter.outcome());
}

Task<bool> Notifier::wait_until(Clock& clock, SteadyTime deadline) {
    if (clock.steady() >= deadline) co_return false;
    Waiter waiter{*this};
    waiter.set_deadline(clock, deadline);
    co_await waiter.suspend();
    co_return waiter.outcome();
}

void Notifier::notify_all() {
    for (Waiter* waiter : waiters_) waiter->notify();
    waiters_.clear();
}

Task<void> WorkSignal::wait_until(Clock& clock, SteadyTime deadline) {
    if (!raised_) co_await notifier_.wait_until(clock, deadline);
    raised_ = false;
}

void WorkSignal::raise() {
    raised_ = true;
    notifier_.notify_all();
}

}  // namespace holdfast
