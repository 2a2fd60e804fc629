#include "shared/duties/duty_report.hpp"

#include <cmath>

#include "shared/base/assert.hpp"

namespace holdfast::duties {

std::string_view to_string(DutyKind kind) {
    switch (kind) {
        case DutyKind::kAttestation: return "attestation";
        case DutyKind::kAggregation: return "attestation-aggregation";
        case DutyKind::kProposal: return "block-proposal";
        case DutyKind::kEnvelope: return "execution-payload-envelope";
        case DutyKind::kSyncMessage: return "sync-committee-message";
        case DutyKind::kSyncContribution: return "sync-committee-contribution";
        case DutyKind::kPayloadAttestation: return "payload-attestation";
    }
    HOLDFAST_ASSERT(false && "unknown duty kind");
    return {};
}

void BasicReport::miss(MissedReason reason, std::size_t count, const std::string& detail) {
    if (count == 0) return;
    MissedDuties& entry = missed[reason];
    if (entry.count == 0) entry.detail = detail;
    entry.count += count;
}

void BasicReport::miss(MissedReason reason, const ValidatorNames& validators, const std::string& detail) {
    if (validators.count() == 0) return;
    miss(reason, validators.count(), detail);
    missed[reason].validators.add(validators);
}

std::size_t BasicReport::missed_count() const {
    std::size_t sum = 0;
    for (const auto& [reason, entry] : missed) sum += entry.count;
    return sum;
}

std::string describe_step(const char* step, const std::optional<Duration>& when) {
    if (!when) return "";
    const long long ms = std::llround(to_ms(*when));
    return std::string{", "} + step + (ms < 0 ? " " : " +") + std::to_string(ms) + " ms";
}

std::string describe_missed(const BasicReport& report) {
    std::string text;
    for (const auto& [reason, entry] : report.missed) {
        text += "; missed " + std::to_string(entry.count) + ": " + std::string{code_of(reason)} + " (" + entry.detail + ")";
        text += entry.validators.suffix(", ");
    }
    return text;
}

std::string describe(const DutyReport& report) {
    std::string line = "slot " + to_string(report.slot) + " (epoch " + to_string(report.epoch) +
                       "): " + std::string{to_string(report.kind)} + " ";
    if (report.only_decided) {
        line += std::to_string(report.due) + " due, only decided";
    } else {
        line += std::to_string(report.done) + " of " + std::to_string(report.due);
    }
    if (!report.what.empty()) line += ", " + report.what;
    line += describe_step("decided", report.decided);
    line += describe_step("approved", report.approved);
    line += describe_step("posted", report.posted);
    line += describe_missed(report);
    const bool of_block = report.kind == DutyKind::kProposal || report.kind == DutyKind::kEnvelope;
    const std::size_t missed = report.missed_count();
    if (of_block || missed > 0)
        line += report.validators.suffix(of_block || missed >= report.validators.count() ? "; " : "; among ");
    return line;
}

}  // namespace holdfast::duties
