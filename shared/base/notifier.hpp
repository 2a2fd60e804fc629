// Wakes waiting tasks of the same I/O thread. Nothing is remembered: a notification wakes those who wait now.
#pragma once

#include <list>

#include "shared/base/task.hpp"
#include "shared/base/time.hpp"

namespace holdfast {

class Notifier {
public:
    Notifier() = default;
    Notifier(const Notifier&) = delete;
    Notifier& operator=(const Notifier&) = delete;

    // Until the next notify_all(). Cancellation throws operation_aborted. The notifier must outlive the wait.
    Task<void> wait();
    // The same, but at most until `deadline`; false if that came first.
    Task<bool> wait_until(Clock& clock, SteadyTime deadline);

    void notify_all();

private:
    class Waiter;
    std::list<Waiter*> waiters_;
};

// Wakes one worker loop. Unlike a notification, a signal that arrives while the loop is busy ends its next wait.
class WorkSignal {
public:
    Task<void> wait_until(Clock& clock, SteadyTime deadline);
    void raise();

private:
    Notifier notifier_;
    bool raised_{false};
};

}  // namespace holdfast
