#include "shared/duties/duty_log.hpp"

#include <algorithm>
#include <string>
#include <utility>
#include <vector>

#include "shared/base/log_fields.hpp"

namespace holdfast::duties {

namespace {

// Enough for a slot's attesters out of 16,000 validators.
constexpr std::size_t kLoggedValidatorsMax = 512;

struct DutyLine {
    Slot slot;
    DutyKind kind{};
    std::string result;
    std::optional<MissedReason> reason{};
    std::optional<Address> payee{};
};

void write_duty_line(LogLevel level, const std::string& message, const DutyLine& line, const ValidatorNames& validators) {
    std::vector<std::uint64_t> indices;
    for (const ValidatorIndex index : validators.lowest(kLoggedValidatorsMax)) indices.push_back(index.value);
    std::vector<LogField> fields;
    fields.push_back({"slot", line.slot.value});
    fields.push_back({"duty", std::string{to_string(line.kind)}});
    fields.push_back({"validators", std::move(indices)});
    fields.push_back({"validator_count", std::uint64_t{validators.count()}});
    fields.push_back({"result", line.result});
    if (line.reason) fields.push_back({"reason", std::string{code_of(*line.reason)}});
    if (line.payee) fields.push_back({"payee", to_hex(*line.payee)});
    log_with_fields(level, message, fields);
}

DutyLine line_of_attempt(const BasicReport& report, DutyKind kind) {
    DutyLine line{report.slot, kind, report.only_decided ? "off_duty" : "published"};
    const auto most = std::ranges::max_element(report.missed, {}, [](const auto& entry) { return entry.second.count; });
    if (most == report.missed.end()) return line;
    line.result = report.missed_count() < report.due ? "partly_failed" : "failed";
    line.reason = most->first;
    return line;
}

std::string describe_miss(const DutyOutcome& outcome, MissedReason reason) {
    if (outcome.kind == DutyKind::kProposal && reason == MissedReason::kNotIncluded)
        return "our block was published but is not in the chain";
    const std::string why = std::string{code_of(reason)} + (outcome.detail.empty() ? "" : " (" + outcome.detail + ")");
    if (outcome.kind == DutyKind::kProposal) return "our block is not in the chain: " + why;
    if (outcome.kind == DutyKind::kEnvelope)
        return "our block is in the chain, but the next block skipped its payload, so its fees are lost: " + why;
    return std::to_string(outcome.count) + " " + std::string{to_string(outcome.kind)} +
           (outcome.count == 1 ? " duty is" : " duties are") + " lost: " + why;
}

}  // namespace

void log_attestations(const BasicReport& report, const std::string& message, ValidatorNames published, bool waiting) {
    DutyLine line = line_of_attempt(report, DutyKind::kAttestation);
    if (!line.reason && published.count() < report.due) line.result = "waiting";
    for (const auto& [reason, missed] : report.missed) published.add(missed.validators);
    write_duty_line(line.reason || waiting ? LogLevel::kWarn : LogLevel::kInfo, message, line, published);
}

void log_report(const DutyReport& report) {
    if (report.only_decided && !report.taken_over) return log_debug("{}", describe(report));
    DutyLine line = line_of_attempt(report, report.kind);
    line.payee = report.payment.payee;
    write_duty_line(line.reason ? LogLevel::kWarn : LogLevel::kInfo, describe(report), line, report.validators);
}

void log_outcome(const DutyOutcome& outcome) {
    const bool is_miss = outcome.result == DutyResult::kMissed && outcome.reason;
    if (!is_miss && (outcome.kind != DutyKind::kProposal || outcome.result != DutyResult::kDone)) return;
    const ValidatorNames validators{outcome.validators};
    const std::string what = is_miss ? describe_miss(outcome, *outcome.reason) : "our block is in the chain";
    // A failure has had its warning, and a healthy network leaves out some attestations and sync committee messages.
    const bool of_block = outcome.kind == DutyKind::kProposal || outcome.kind == DutyKind::kEnvelope;
    const bool warns = is_miss && (of_block || outcome.reason == MissedReason::kNotSigned);
    write_duty_line(
        warns ? LogLevel::kWarn : LogLevel::kInfo, "Slot " + to_string(outcome.slot) + ": " + what + validators.suffix("; "),
        {outcome.slot, outcome.kind, is_miss ? "missed" : "done", outcome.reason, outcome.payment.payee}, validators);
}

}  // namespace holdfast::duties
