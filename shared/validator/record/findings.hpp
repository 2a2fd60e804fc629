// Draws conclusions from the record of duties, for the list of problems. Pure.
#pragma once

#include "shared/validator/record/duty_record.hpp"

namespace holdfast::validator {

// `on_duty_since` is nothing on standby.
[[nodiscard]] RecordFindings find_in_record(const DutyRecord& record, Slot now, std::optional<Slot> on_duty_since);

}  // namespace holdfast::validator
