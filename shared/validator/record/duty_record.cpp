#include "shared/validator/record/duty_record.hpp"

#include <algorithm>
#include <iterator>
#include <set>
#include <utility>

#include "shared/validator/reports/outcome_window.hpp"

namespace holdfast::validator {

using duties::DutyKind;
using duties::DutyOutcome;
using duties::DutyResult;

namespace {

constexpr std::size_t kEarlierAttemptsMax = 8;

std::optional<ProposalAttempt> attempt_in(const SlotRecord& record, DutyKind kind) {
    ProposalAttempt attempt{record.slot(), kind};
    const auto failure = std::ranges::find(record.failures(), kind, &DutyFailure::kind);
    if (failure == record.failures().end() && !record.has_published(kind)) return std::nullopt;
    const std::vector<MissedInSlot>& missed = record.summary().missed;
    const auto lost = std::ranges::find(missed, kind, &MissedInSlot::duty);
    // A published block that a reorg removes is no failure of this instance, but a payload that came too late is.
    if (lost != missed.end() && (kind == DutyKind::kEnvelope || !record.has_published(kind))) {
        attempt.failure = lost->reason;
        attempt.detail = lost->detail.empty() ? std::string{text_of(lost->reason).summary} : lost->detail;
        return attempt;
    }
    if (record.is_done(kind) || (kind == DutyKind::kProposal && record.has_published(kind))) return attempt;
    return std::nullopt;
}

}  // namespace

void DutyRecord::begin_slot(Slot slot, bool on_duty) {
    using enum SlotRecord::State;
    slots_.erase(slots_.upper_bound(slot), slots_.end());
    if (!slots_.empty()) {
        const auto& [last, record] = *slots_.rbegin();
        const SlotRecord::State state = record.state() == kOnDuty ? kFrozenOnDuty : kFrozenOffDuty;
        const Slot oldest{slot.value - std::min(slot.value, kSlotsKept)};
        for (Slot skipped = std::max(last + 1, oldest); skipped < slot; ++skipped)
            slots_.try_emplace(skipped, skipped, slots_per_epoch_, state);
    }
    slots_.try_emplace(slot, slot, slots_per_epoch_, on_duty ? kOnDuty : kOffDuty);
    context_.now = slot;
}

void DutyRecord::add_earlier_proposal(Slot slot, ValidatorIndex proposer) {
    const auto [entry, added] = slots_.try_emplace(slot, slot, slots_per_epoch_, SlotRecord::State::kBeforeStart);
    if (added) entry->second.add_due({.proposer = DueValidator{proposer}}, context_.now);
}

SlotRecord* DutyRecord::find(Slot slot) {
    const auto found = slots_.find(slot);
    return found == slots_.end() || found->second.state() == SlotRecord::State::kBeforeStart ? nullptr : &found->second;
}

void DutyRecord::add_due(Slot slot, DueInSlot due) {
    SlotRecord* record = find(slot);
    if (record == nullptr) return;
    if (const auto left_out = left_out_.find(epoch_of(slot)); left_out != left_out_.end()) {
        for (Attester& attester : due.attesters) {
            if (left_out->second.contains(attester.validator)) attester.failure = duties::MissedReason::kNotAdoptable;
        }
    }
    record->add_due(std::move(due), context_.now);
    record->refresh(context_);
}

// The record has its own sizes, so that duties of another branch cannot mislead the search for a second signer.
void DutyRecord::learn_committees(std::span<const beacon::AttesterDuty> attesters) {
    std::set<std::pair<Slot, std::uint64_t>> seen;
    for (const beacon::AttesterDuty& duty : attesters) {
        const std::uint64_t index = duty.committee_index.value;
        if (!seen.emplace(duty.slot, index).second) continue;
        const auto sizes = sizes_.try_emplace(epoch_of(duty.slot), slots_per_epoch_, duty.committees_at_slot).first;
        sizes->second.learn(duty.slot.value % slots_per_epoch_, {&index, 1}, duty.committee_length);
    }
}

void DutyRecord::doubt_duties(Epoch epoch) {
    sizes_.erase(epoch);
    for (auto& [slot, record] : slots_) {
        if (epoch_of(slot) == epoch && record.state() != SlotRecord::State::kBeforeStart) record.doubt_duties();
    }
}

void DutyRecord::doubt_duties(Slot slot) {
    SlotRecord* record = find(slot);
    if (record == nullptr) return;
    record->doubt_duties();
    record->refresh(context_);
}

void DutyRecord::reopen_after(Slot fork) {
    for (auto& [slot, record] : slots_) record.reopen_after(fork, context_);
}

void DutyRecord::explain_unsigned(Slot slot, duties::MissedReason reason) {
    if (SlotRecord* record = find(slot)) record->explain_unsigned(reason);
}

void DutyRecord::on_published(const ethereum::AttestationData& data, std::span<const beacon::AttesterDuty> published) {
    if (SlotRecord* record = find(data.slot)) record->on_published(data, published);
}

void DutyRecord::on_report(const duties::SlotReport& report, const SlotRecord::LossOf& loss_of, const RecordContext& context) {
    context_ = context;
    if (const auto lost = report.missed.find(duties::MissedReason::kNotAdoptable); lost != report.missed.end()) {
        for (const ValidatorIndex validator : lost->second.validators.all()) left_out_[report.epoch].insert(validator);
    }
    SlotRecord* record = find(report.slot);
    if (record == nullptr) return;
    record->on_report(report, loss_of);
    record->refresh(context);
}

void DutyRecord::on_report(const duties::DutyReport& report, const RecordContext& context) {
    context_ = context;
    SlotRecord* record = find(report.slot);
    if (record == nullptr) return;
    record->on_report(report);
    record->refresh(context);
}

FinalResults DutyRecord::update(const InclusionBook& book, const RecordContext& context) {
    context_ = context;
    FinalResults results;
    std::set<Epoch> finishing;
    for (auto& [slot, record] : slots_) {
        const bool attestations_were_open = !record.attestations_final();
        const bool proposal_was_open = !record.proposal_final();
        const auto sizes = sizes_.find(epoch_of(slot));
        record.search(book, sizes == sizes_.end() ? nullptr : &sizes->second, context);
        if (!first_included_ && attestations_were_open) look_for_first_included(record, book);
        std::vector<DutyOutcome> decided;
        record.take_final(context, false, decided);
        for (DutyOutcome& outcome : decided) record.sort_result(std::move(outcome), results.outcomes, results.repeated);
        record.refresh(context);
        if (proposal_was_open && record.proposal_final() && !record.was_reopened(DutyKind::kProposal))
            record.count_block(true, results.published);
        if (!attestations_were_open || !record.attestations_final()) continue;
        if (!record.was_reopened(DutyKind::kAttestation)) record.count_attestations(true, results.published);
        finishing.insert(epoch_of(slot));
    }
    for (const Epoch epoch : finishing) {
        if (std::optional<InclusionReport> report = count_final_epoch(epoch)) results.epochs.emplace(epoch, std::move(*report));
    }
    forget();
    return results;
}

std::vector<DutyOutcome> DutyRecord::close() {
    std::vector<DutyOutcome> outcomes;
    for (auto& [slot, record] : slots_) record.take_final(context_, true, outcomes);
    // The next process and the other instance know better what became of the rest.
    std::erase_if(outcomes, [](const DutyOutcome& outcome) {
        return outcome.result == DutyResult::kUnknown || outcome.reason == duties::MissedReason::kOffDuty;
    });
    return outcomes;
}

void DutyRecord::look_for_first_included(const SlotRecord& record, const InclusionBook& book) {
    if (!record.has_published(DutyKind::kAttestation)) return;
    const auto [distance, validators] = record.first_inclusion();
    const std::optional<ChainSlot> block = distance > 0 ? book.at(record.slot() + distance) : std::nullopt;
    if (block) first_included_ = IncludedAttestation{record.slot(), validators, record.slot() + distance, block->root};
}

std::optional<InclusionReport> DutyRecord::count_final_epoch(Epoch epoch) const {
    const auto first = slots_.lower_bound(Slot{epoch.value * slots_per_epoch_});
    const auto end = slots_.lower_bound(Slot{(epoch.value + 1) * slots_per_epoch_});
    if (end == slots_.end() || !std::all_of(first, end, [](const auto& entry) { return entry.second.attestations_final(); }))
        return std::nullopt;
    InclusionReport report;
    for (auto entry = first; entry != end; ++entry) {
        entry->second.count_attestations(false, report);
        entry->second.count_block(false, report);
    }
    return report.due > 0 ? std::optional{std::move(report)} : std::nullopt;
}

void DutyRecord::forget() {
    std::size_t attestations = 0;
    for (const auto& [slot, record] : slots_) attestations += record.figures().due;
    while (!slots_.empty()) {
        const auto& [slot, record] = *slots_.begin();
        attestations -= record.figures().due;
        // Some of the newer attestations are still pending.
        const bool in_window =
            attestations < 2 * OutcomeWindow::kDueMin && context_.now <= slot + (OutcomeWindow::kDueMin + 1) * slots_per_epoch_;
        if (context_.now <= slot + kSlotsKept || in_window) break;
        for (const DutyKind kind : {DutyKind::kProposal, DutyKind::kEnvelope}) {
            if (std::optional<ProposalAttempt> attempt = attempt_in(record, kind))
                earlier_attempts_.push_front(std::move(*attempt));
        }
        slots_.erase(slots_.begin());
    }
    earlier_attempts_.resize(std::min(earlier_attempts_.size(), kEarlierAttemptsMax));
    const Epoch first = epoch_of(slots_.empty() ? context_.now : slots_.begin()->first);
    sizes_.erase(sizes_.begin(), sizes_.lower_bound(first));
    left_out_.erase(left_out_.begin(), left_out_.lower_bound(first));
}

std::optional<Slot> DutyRecord::first_open() const {
    for (const auto& [slot, record] : slots_) {
        if (!record.is_final() && record.has_duties()) return slot;
    }
    return std::nullopt;
}

std::vector<SlotOutcome> DutyRecord::summaries() const {
    std::vector<SlotOutcome> all;
    for (auto entry = slots_.rbegin(); entry != slots_.rend() && all.size() < kSlotsKept; ++entry) {
        const SlotOutcome& summary = entry->second.summary();
        // The current slot's duties are added late in it.
        const bool is_unknown = !summary.duties_known && entry->first < context_.now;
        if (is_unknown || entry->second.has_duties()) all.push_back(summary);
    }
    return all;
}

std::vector<RunningSlots> DutyRecord::running_slots() const {
    // A reader takes a running slot without a summary for one without duties.
    const std::vector<SlotOutcome> listed = summaries();
    const Slot oldest = listed.size() < kSlotsKept ? Slot{} : listed.back().slot;
    std::vector<RunningSlots> ranges;
    for (const auto& [slot, record] : slots_) {
        if (slot < oldest) continue;
        if (record.state() != SlotRecord::State::kOnDuty && record.state() != SlotRecord::State::kOffDuty) continue;
        if (ranges.empty() || ranges.back().last + 1 != slot) ranges.push_back({slot, slot});
        ranges.back().last = slot;
    }
    return ranges;
}

std::vector<SlotFigures> DutyRecord::figures(Slot since) const {
    std::vector<SlotFigures> all;
    for (auto entry = slots_.lower_bound(since); entry != slots_.end(); ++entry) {
        if (entry->second.has_duties() || !entry->second.duties_known()) all.push_back(entry->second.figures());
    }
    return all;
}

std::vector<DutyOutcome> DutyRecord::outcomes_of(ValidatorIndex validator) const {
    std::vector<DutyOutcome> all;
    for (auto entry = slots_.rbegin(); entry != slots_.rend(); ++entry)
        std::ranges::move(entry->second.outcomes(context_, validator), std::back_inserter(all));
    return all;
}

std::vector<ProposalAttempt> DutyRecord::proposal_attempts(DutyKind kind) const {
    std::vector<ProposalAttempt> all;
    for (auto entry = slots_.rbegin(); entry != slots_.rend(); ++entry) {
        if (std::optional<ProposalAttempt> attempt = attempt_in(entry->second, kind)) all.push_back(std::move(*attempt));
    }
    std::ranges::copy_if(earlier_attempts_, std::back_inserter(all),
                         [kind](const ProposalAttempt& one) { return one.kind == kind; });
    return all;
}

}  // namespace holdfast::validator
