// The end of a validator's duties in words, for the validator list and `holdfast exit`. Pure.
#pragma once

#include <cstdint>
#include <string>

#include "shared/base/time.hpp"
#include "shared/validator/reports/last_duty.hpp"

namespace holdfast::healthcheck {

// A start is rounded down and an end up, so that no duty lies outside the stated times.
enum class DateOf : std::uint8_t { kStart, kEnd };

// An epoch more than a century after genesis is shown only by its number: beacon nodes may report any.
struct EpochDates {
    WallTime now;
    WallTime genesis;
    Duration epoch_duration;

    // "2027-02-11 14:05 UTC"
    [[nodiscard]] std::string date(Epoch epoch, DateOf kind = DateOf::kEnd) const;
    // "2027-02-11 14:05 UTC (epoch 900, in 3 days)", for a future epoch.
    [[nodiscard]] std::string date_in_full(Epoch epoch, DateOf kind = DateOf::kEnd) const;
};

// Sentences on when the duties end, and how long to keep the validator running.
[[nodiscard]] std::string last_duty_text(const validator::LastDuty& last, Epoch now, const EpochDates& dates);

}  // namespace holdfast::healthcheck
