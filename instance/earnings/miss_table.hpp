// The table duty_misses. For the sources of EarningsFile.
#pragma once

#include <vector>

#include "instance/earnings/duty_miss.hpp"
#include "instance/earnings/earnings_database.hpp"
#include "instance/earnings/record.hpp"

namespace holdfast::instance {

// A duty that is stored already keeps its reason. A miss with a slot replaces one without.
[[nodiscard]] Result<void> store_miss(const EarningsDatabase& database, DutyMiss miss);
// Removes the validators of `done` from the misses of its duty, in its slot or else in its whole epoch.
[[nodiscard]] Result<void> remove_misses(const EarningsDatabase& database, const DutyMiss& done);
// Newest first, and at most kEpochsPerDay of each duty.
[[nodiscard]] Result<std::vector<DutyMiss>> misses_of(const EarningsDatabase& database, ValidatorIndex validator,
                                                      EpochRange epochs);
// Fills `miss_counts`, and with `list` also `misses`, for the period's selection.
[[nodiscard]] Result<void> read_misses(const EarningsDatabase& database, Period& period, bool list);

}  // namespace holdfast::instance
