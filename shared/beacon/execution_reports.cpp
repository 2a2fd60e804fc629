#include "shared/beacon/execution_reports.hpp"

#include <algorithm>

namespace holdfast::beacon {

void ExecutionReports::on_poll(bool reports_fault, SteadyTime now, Duration slot) {
    if (reporting_) {
        periods_.back().end = now;
    } else if (reports_fault) {
        periods_.push_back({now, now});
    }
    reporting_ = reports_fault;

    const SteadyTime window_begin = now - 2 * slot;
    while (!periods_.empty() && periods_.front().end < window_begin) periods_.pop_front();
    Duration reported{};
    for (const Period& period : periods_) reported += period.end - std::max(period.begin, window_begin);

    const bool is_long = !periods_.empty() && reported >= slot / 2;
    // Only a report confirms the fault, so a single one never does, however late the next poll comes.
    const bool is_current =
        reports_fault || (is_long && fault_ == ExecutionFault::kConfirmed && now - periods_.back().end < slot);
    if (is_long && is_current) {
        fault_ = ExecutionFault::kConfirmed;
    } else {
        fault_ = is_long || reports_fault ? ExecutionFault::kSuspected : ExecutionFault::kNone;
    }
}

}  // namespace holdfast::beacon
