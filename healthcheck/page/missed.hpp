// Missed duties over many slots, totalled by duty and reason. Pure.
#pragma once

#include <set>
#include <string>
#include <vector>

#include "healthcheck/document.hpp"

namespace holdfast::healthcheck {

struct MissedSum {
    duties::DutyKind duty{};
    duties::MissedReason reason{};
    std::size_t count{0};
    Slot first;
    Slot last;
    std::string detail;  // of the most recent miss
    std::set<ValidatorIndex> validators{};
    bool names_all{true};  // `validators` lacks none
};

// Covers epoch `from` and later epochs. The most recent miss comes first.
[[nodiscard]] std::vector<MissedSum> sum_missed_duties(const StatusDocument& status, Epoch from);

// "5", "5 to 9"
[[nodiscard]] std::string slots_text(Slot first, Slot last);
// "validator 5" or "validators 5, 8 and others". Empty if none is known.
[[nodiscard]] std::string validators_text(const MissedSum& sum);
// "3 attestations", "1 block proposal"
[[nodiscard]] std::string duties_text(std::size_t count, duties::DutyKind duty);
// The reason's summary, followed by the detail in parentheses if there is one.
[[nodiscard]] std::string why_text(duties::MissedReason reason, const std::string& detail);

}  // namespace holdfast::healthcheck
