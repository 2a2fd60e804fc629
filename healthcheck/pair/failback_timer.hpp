// When duty returns to the preferred instance. Pure.
#pragma once

#include <optional>

#include "healthcheck/pair/comparison.hpp"
#include "healthcheck/pair/reason.hpp"
#include "healthcheck/poll.hpp"
#include "healthcheck/times.hpp"

namespace holdfast::healthcheck {

class FailbackTimer {
public:
    explicit FailbackTimer(const FailoverTimes& times) : times_{times}, delay_{times.failback_after} {}

    // Call with each poll.
    void observe(const Poll& poll, const Comparison& comparison, SteadyTime now);
    void on_takeover(Reason reason, bool planned, SteadyTime now);
    // The other instance must be ready for the whole delay again.
    void restart() { ready_since_.reset(); }
    void end_wait_for_repair() { repair_wait_until_ = {}; }
    // Empty unless the other instance wants duty and would do no worse.
    [[nodiscard]] std::optional<SteadyTime> due_at() const;

private:
    FailoverTimes times_;
    Duration delay_;
    bool relapsed_{false};  // there was a takeover since the other instance's last long healthy period
    std::optional<SteadyTime> ready_since_;
    std::optional<SteadyTime> performing_since_;
    // After a try. A standby cannot show that it would no longer lose duties, so only a sign of a repair counts.
    SteadyTime repair_wait_until_{};
    Poll::Recoveries recoveries_{};
};

}  // namespace holdfast::healthcheck
