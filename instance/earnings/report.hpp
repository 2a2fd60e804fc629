// The earnings report as text, CSV, JSON, page and chart. Pure.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "instance/earnings/record.hpp"
#include "shared/base/time.hpp"
#include "shared/page/page.hpp"

namespace holdfast::instance {

struct Report {
    std::optional<Period> period;  // nothing before the first epoch is complete
    Calendar calendar{};
    std::string error{};  // why the latest rewards request failed; empty if it did not
    page::Currency currency{};
    // The range that was requested, unless the request was for the last epochs.
    std::optional<Epoch> first{};
    std::optional<Epoch> last{};
};

enum class UnknownCause : std::uint8_t { kNotRecorded, kGap, kNotComplete };
// As in JSON: "not_recorded".
[[nodiscard]] std::string_view to_string(UnknownCause cause);
struct UnknownRange {
    EpochRange epochs;
    UnknownCause cause{};
};
// The parts of the requested range that the figures lack, oldest first.
[[nodiscard]] std::vector<UnknownRange> unknown_ranges(const Report& report);

// A header, and a line for each epoch with attestation data. An unknown value is an empty cell; times are UTC.
[[nodiscard]] std::string report_csv(const Report& report);
// A header, and a line for each validator.
[[nodiscard]] std::string validators_csv(const Report& report);
// `all_validators`: lists them however many there are.
[[nodiscard]] std::string report_text(const Report& report, bool all_validators = false);
// These two need a period that was read with PeriodQuery::duties. The text is for a selection of validators.
[[nodiscard]] std::string report_json(const Report& report);
[[nodiscard]] std::string selection_text(const Report& report);
// Writes the fields into the object that is open in `json`.
void write_proposal_members(JsonWriter& json, const ProposalResult& proposal);
// Loads report_chart() from the same address, for a wide screen or a narrow one.
[[nodiscard]] page::Content report_page(const Report& report);
// A self-contained SVG document, `width` pixels wide.
inline constexpr std::uint64_t kChartWidth = 900;
inline constexpr std::uint64_t kChartWidthMin = 280;
inline constexpr std::uint64_t kChartWidthMax = 10'000;
[[nodiscard]] std::string report_chart(const Report& report, std::uint64_t width = kChartWidth);

// Shared by the text and the page.

inline constexpr const char* kNoEpochYet = "No epoch is complete yet";
inline constexpr const char* kWhenFirstEpoch = "The first one appears two epochs after its start.";
inline constexpr std::size_t kValidatorsListed = 20;

// The headline of a report without a period, and the sentence below it.
[[nodiscard]] std::pair<std::string, std::string> empty_report_text(const Report& report);
// What the validators' figures and the lists of duties lack, or have beyond the request.
[[nodiscard]] std::vector<std::string> duty_notes(const Report& report);
// "0.002512 ETH earned", with the epochs that it covers if there are gaps.
[[nodiscard]] std::string headline_text(const Period& period);
// The sentences below it: the effectiveness, or the gaps, and what is not included.
[[nodiscard]] std::vector<std::string> headline_notes(const Report& report);
struct ReportRow {
    std::string name;
    std::string ours;
    std::string average{};
};
// Without the unit, by source.
[[nodiscard]] std::vector<ReportRow> income_rows(const Period& period);
[[nodiscard]] std::vector<ReportRow> attestation_rows(const Period& period);
// "Attestations", with the number of epochs if some have no data.
[[nodiscard]] std::string attestations_title(const Period& period);
// "Validators", with the selection and the epochs where they differ from the report's.
[[nodiscard]] std::string validators_title(const Period& period, std::size_t listed);
inline constexpr int kAmountDecimals = 6;
// "3 of 4"
[[nodiscard]] std::string part_text(std::uint64_t part, std::uint64_t of);
// "epoch 7" or "epochs 7 to 9"
[[nodiscard]] std::string epochs_text(Epoch first, Epoch last);
// "epochs 7 to 9, from 2027-01-15 08:44 UTC"
[[nodiscard]] std::string span_text(const Period& period, const Calendar& calendar);
// "2027-01-15 08:44"
[[nodiscard]] std::string minute_text(WallTime when);

}  // namespace holdfast::instance
