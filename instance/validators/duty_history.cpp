#include "instance/validators/duty_history.hpp"

#include <algorithm>
#include <functional>
#include <map>
#include <utility>

#include "healthcheck/page/stake_section.hpp"
#include "instance/earnings/calendar.hpp"
#include "shared/base/time_text.hpp"

namespace holdfast::instance {

namespace {

using duties::DutyKind;
using duties::DutyResult;
using LinesByNumber = std::map<std::uint64_t, HistoryLine, std::greater<>>;

std::string start_text(std::optional<WallTime> start, const ViewContext& context) {
    return start ? clock_text(*start, context.now) : "";
}

std::string outcome_text(DutyResult result, const char* done) {
    if (result == DutyResult::kDone) return done;
    return result == DutyResult::kDonePoorly ? "wrong head" : std::string{result_name(result)};
}

HistoryLine attestation_line(const AttestationResult& result, const ViewContext& context) {
    HistoryLine line{result.epoch.value, start_text(context.start_of(result.epoch), context), DutyResult::kDone, "correct",
                     healthcheck::income_text(result.reward, context.stake.currency)};
    if (!result.included()) {
        line.result = DutyResult::kMissed;
        line.result_text = "missed";
        line.note = reason_text("");
    } else if (!result.source || !result.target || !result.head.value_or(true)) {
        line.result = DutyResult::kDonePoorly;
        line.result_text = !result.source ? "included late" : !result.target ? "wrong target" : "late or wrong head";
    }
    return line;
}

std::string payment_text(const std::optional<beacon::Wei>& value, const std::optional<Address>& payee,
                         const ViewContext& context) {
    if (!value) return payee ? "fees paid to " + to_hex(*payee) : "";
    return "worth " + block_value_text(*value, context.stake.currency.scale != 1) +
           (payee ? ", paid to " + to_hex(*payee) : "");
}

HistoryLine proposal_line(const ProposalResult& result, const ViewContext& context) {
    const std::string unknown_reward = result.proposed ? "not known" : "none";
    const std::string missed = result.proposed ? "payload missed" : "missed";
    return {result.slot.value,
            start_text(context.start_of(result.slot), context),
            result.done() ? DutyResult::kDone : DutyResult::kMissed,
            result.done() ? "proposed" : missed,
            result.reward ? healthcheck::income_text(*result.reward, context.stake.currency) : unknown_reward,
            result.done() ? payment_text(result.value, result.payee, context) : reason_text("")};
}

std::vector<HistoryLine> newest_lines(LinesByNumber lines) {
    std::vector<HistoryLine> newest;
    for (auto& entry : lines) {
        if (newest.size() < kEpochsPerDay) newest.push_back(std::move(entry.second));
    }
    return newest;
}

}  // namespace

std::string_view result_name(DutyResult result) {
    switch (result) {
        case DutyResult::kPending: return "pending";
        case DutyResult::kDone: return "done";
        case DutyResult::kDonePoorly: return "done_poorly";
        case DutyResult::kMissed: return "missed";
        case DutyResult::kUnknown: break;
    }
    return "unknown";
}

// A stored reason has precedence: it may be from before a restart, when the instance knew more.
std::vector<DutyMiss> missed_duties(const ValidatorDetail& detail, const ViewContext& context) {
    std::vector<DutyMiss> misses = detail.history ? detail.history->misses : std::vector<DutyMiss>{};
    for (const duties::DutyOutcome& outcome : detail.recent) {
        if (outcome.result != DutyResult::kMissed) continue;
        DutyMiss miss = to_miss(outcome, context.epoch_of(outcome.slot));
        const auto stored = std::ranges::find_if(misses, [&miss](const DutyMiss& other) {
            return other.epoch == miss.epoch && other.duty == miss.duty && (!other.slot || other.slot == miss.slot);
        });
        if (stored == misses.end()) {
            misses.push_back(std::move(miss));
        } else if (!stored->slot) {
            *stored = std::move(miss);
        }
    }
    std::ranges::stable_sort(misses, std::ranges::greater{}, [](const DutyMiss& miss) {
        return std::pair{miss.epoch, miss.slot};
    });
    return misses;
}

std::vector<HistoryLine> attestation_lines(const ValidatorDetail& detail, const ViewContext& context) {
    LinesByNumber lines;
    const auto add = [&](Epoch epoch, DutyResult result) -> HistoryLine& {
        const HistoryLine line{epoch.value, start_text(context.start_of(epoch), context), result,
                               outcome_text(result, "included")};
        return lines.try_emplace(epoch.value, line).first->second;
    };
    if (detail.history) {
        for (const AttestationResult& one : detail.history->attestations)
            lines[one.epoch.value] = attestation_line(one, context);
    }
    for (const DutyMiss& miss : missed_duties(detail, context)) {
        // Older epochs are listed neither as done nor as missed.
        const bool listed = lines.contains(miss.epoch.value) || miss.epoch + kEpochsPerDay > context.epoch();
        if (!miss.is(DutyKind::kAttestation) || !listed) continue;
        if (HistoryLine& line = add(miss.epoch, DutyResult::kMissed); line.result == DutyResult::kMissed)
            line.note = reason_text(miss.reason);
    }
    for (const duties::DutyOutcome& outcome : detail.recent) {
        if (outcome.kind == DutyKind::kAttestation) add(context.epoch_of(outcome.slot), outcome.result);
    }
    return newest_lines(std::move(lines));
}

std::vector<HistoryLine> proposal_lines(const ValidatorDetail& detail, const ViewContext& context) {
    LinesByNumber lines;
    if (detail.history) {
        for (const ProposalResult& one : detail.history->proposals) lines[one.slot.value] = proposal_line(one, context);
    }
    for (const duties::DutyOutcome& outcome : detail.recent) {
        if (outcome.kind != DutyKind::kProposal) continue;
        const HistoryLine recent{outcome.slot.value, start_text(context.start_of(outcome.slot), context), outcome.result,
                                 outcome_text(outcome.result, "proposed")};
        HistoryLine& line = lines.try_emplace(outcome.slot.value, recent).first->second;
        if (line.result != DutyResult::kDone) continue;
        if (line.note.empty()) line.note = payment_text(outcome.payment.value, outcome.payment.payee, context);
        for (const duties::DutyOutcome& payload : detail.recent) {
            if (payload.kind != DutyKind::kEnvelope || payload.slot != outcome.slot) continue;
            if (payload.result != DutyResult::kPending && payload.result != DutyResult::kUnknown) continue;
            line.result = payload.result;
            line.result_text = "payload " + std::string{result_name(payload.result)};
        }
    }
    for (const DutyMiss& miss : missed_duties(detail, context)) {
        const auto found = miss.slot ? lines.find(miss.slot->value) : lines.end();
        if (found == lines.end()) continue;
        HistoryLine& line = found->second;
        if (miss.is(DutyKind::kEnvelope) && line.result_text != "missed") {
            line.result = DutyResult::kMissed;
            line.result_text = "payload missed";
            line.note = reason_text(miss.reason);
        } else if (miss.is(DutyKind::kProposal)) {
            line.note = reason_text(miss.reason);
        }
    }
    return newest_lines(std::move(lines));
}

}  // namespace holdfast::instance
