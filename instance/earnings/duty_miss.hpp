// Missed duties, as the history stores and shows them.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "shared/base/json_writer.hpp"
#include "shared/base/types.hpp"
#include "shared/duties/duty_result.hpp"

namespace holdfast::instance {

// The duties of one kind in one slot that were missed for one reason. Names are kept as text, because enumerators are not
// stable between releases.
struct DutyMiss {
    Epoch epoch;
    // An attestation that only the rewards API shows as missed has neither a slot nor a reason.
    std::optional<Slot> slot{};
    std::string duty{};    // duties::to_string(DutyKind)
    std::string reason{};  // duties::code_of(MissedReason)
    std::string detail{};
    std::vector<ValidatorIndex> validators{};  // ascending
    std::uint64_t unnamed{0};  // instead of `validators`, where a report on aggregates does not say whose have failed

    [[nodiscard]] bool is(duties::DutyKind kind) const { return duty == duties::to_string(kind); }
    friend bool operator==(const DutyMiss&, const DutyMiss&) = default;
};

// `epoch` is that of the outcome's slot.
[[nodiscard]] DutyMiss to_miss(const duties::DutyOutcome& outcome, Epoch epoch);
// The summary of a reason's code, which may be empty.
[[nodiscard]] std::string reason_text(std::string_view reason);
// "block proposal"
[[nodiscard]] std::string duty_text(std::string_view duty);
// Writes `duty`, `reason` and `reason_text` into the object that is open in `json`.
void write_reason_members(JsonWriter& json, std::string_view duty, std::string_view reason);
// The same with `epoch`, `slot` and `detail`.
void write_miss_members(JsonWriter& json, const DutyMiss& miss);

// "0.041000 ETH". `gnosis`: the execution layer's unit is xDAI.
[[nodiscard]] std::string block_value_text(beacon::Wei value, bool gnosis);
// In decimal.
[[nodiscard]] std::string wei_digits(beacon::Wei value);

}  // namespace holdfast::instance
