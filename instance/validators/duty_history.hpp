// One validator's duties, from the engine's record for the recent slots and from the history database for older ones. Pure.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "instance/earnings/income.hpp"
#include "instance/validators/views.hpp"

namespace holdfast::instance {

// Newest first, each duty once.
[[nodiscard]] std::vector<DutyMiss> missed_duties(const ValidatorDetail& detail, const ViewContext& context);

// An attestation or a proposal, in words.
struct HistoryLine {
    std::uint64_t number{0};  // the epoch or slot
    std::string time{};
    duties::DutyResult result{};
    std::string result_text{};
    std::string reward{};
    std::string note{};  // why it was missed, or what a block paid
};
// Newest first.
[[nodiscard]] std::vector<HistoryLine> attestation_lines(const ValidatorDetail& detail, const ViewContext& context);
[[nodiscard]] std::vector<HistoryLine> proposal_lines(const ValidatorDetail& detail, const ViewContext& context);

// As in JSON: "done_poorly".
[[nodiscard]] std::string_view result_name(duties::DutyResult result);

}  // namespace holdfast::instance
