// The problems that come from the record of duties. Pure.
#pragma once

#include <vector>

#include "healthcheck/document.hpp"

namespace holdfast::healthcheck {

// Adds the faults that no health check covers, and gives each problem of failing duties the advice for its most frequent
// reason.
void add_record_findings(const validator::RecordFindings& findings, std::vector<Problem>& problems);
// What this instance missed in this epoch and the previous one. These problems are neither notified nor sent to the other
// instance.
void add_missed_duty_problems(const StatusDocument& status, std::vector<Problem>& problems);

}  // namespace holdfast::healthcheck
