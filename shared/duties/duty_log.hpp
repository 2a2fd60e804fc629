// The log lines of duties, with their fields in the JSON log. docs/reference/status.md lists the fields.
#pragma once

#include <string>

#include "shared/duties/duty_report.hpp"
#include "shared/duties/duty_result.hpp"

namespace holdfast::duties {

// What this instance did.
void log_report(const DutyReport& report);
// `waiting`: a beacon node has yet to accept some of them.
void log_attestations(const BasicReport& report, const std::string& message, ValidatorNames published, bool waiting);
// The chain's result of a proposal or a missed duty. Other results have no line of their own.
void log_outcome(const DutyOutcome& outcome);

}  // namespace holdfast::duties
