// Whether a beacon node's reports of an optimistic head or an offline execution client amount to a fault. They may flicker:
// from Gloas on, a node with a syncing execution client is optimistic only while its head has a payload. Pure.
#pragma once

#include <cstdint>
#include <deque>

#include "shared/base/time.hpp"

namespace holdfast::beacon {

enum class ExecutionFault : std::uint8_t {
    kNone,
    kSuspected,  // the reports have only just begun, or have just ended
    kConfirmed,  // they cover a quarter of the last two slots, and one was made within the last slot
};

class ExecutionReports {
public:
    // Each response to a poll counts until the next one.
    void on_poll(bool reports_fault, SteadyTime now, Duration slot);
    // As of the last poll.
    [[nodiscard]] ExecutionFault fault() const { return fault_; }

private:
    struct Period {
        SteadyTime begin;
        SteadyTime end;
    };
    std::deque<Period> periods_;  // with reports, oldest first
    bool reporting_{false};
    ExecutionFault fault_{ExecutionFault::kNone};
};

}  // namespace holdfast::beacon
