// Marks a resource as busy while it lives. However the work ends, it then clears the flag and wakes the tasks that wait.
#pragma once

#include "shared/base/notifier.hpp"

namespace holdfast {

class BusyGuard {
public:
    BusyGuard(bool& busy, Notifier& released) : busy_{busy}, released_{released} { busy = true; }
    BusyGuard(const BusyGuard&) = delete;
    BusyGuard& operator=(const BusyGuard&) = delete;
    ~BusyGuard() {
        busy_ = false;
        released_.notify_all();
    }

private:
    bool& busy_;
    Notifier& released_;
};

}  // namespace holdfast
