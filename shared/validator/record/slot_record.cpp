#include "shared/validator/record/slot_record.hpp"

#include <algorithm>
#include <type_traits>
#include <utility>

#include "shared/base/text.hpp"

namespace holdfast::validator {

using duties::DutyKind;
using duties::DutyResult;
using duties::MissedReason;

namespace {

// Older blocks come from nodes that have just caught up, and would show a loss of sync committee messages that is already over.
constexpr std::uint64_t kSyncEvidenceAgeMax = 3;

MissedReason unsigned_reason_in(SlotRecord::State state) {
    if (state == SlotRecord::State::kOnDuty) return MissedReason::kNotSigned;
    return state == SlotRecord::State::kFrozenOnDuty ? MissedReason::kTooLate : MissedReason::kOffDuty;
}

// Keeps what is there, so that a key that has left stays in the slots in which it was due.
template <class Duty>
void add_new_validators(std::vector<Duty>& known, std::vector<Duty> more) {
    std::erase_if(more,
                  [&known](const Duty& one) { return std::ranges::binary_search(known, one.validator, {}, &Duty::validator); });
    if (more.empty()) return;
    const auto identity = [](const Duty& one) {
        if constexpr (std::is_same_v<Duty, SyncSeat>) {
            return std::pair{one.validator, one.position};
        } else {
            return one.validator;
        }
    };
    std::ranges::stable_sort(more, {}, identity);
    more.erase(std::unique(more.begin(), more.end(),
                           [&](const Duty& one, const Duty& next) { return identity(one) == identity(next); }),
               more.end());
    known.reserve(known.size() + more.size());
    const auto added = known.insert(known.end(), more.begin(), more.end());
    std::ranges::inplace_merge(known, added, {}, &Duty::validator);
}

}  // namespace

SlotRecord::SlotRecord(Slot slot, std::uint64_t slots_per_epoch, State state)
    : slot_{slot}, slots_per_epoch_{slots_per_epoch}, state_{state}, unsigned_reason_{unsigned_reason_in(state)} {
    attestations_final_ = sync_final_ = payload_votes_final_ = state == State::kBeforeStart;
    summary_.slot = figures_.slot = slot;
    summary_.duties_known = figures_.duties_known = false;
    summary_.epoch = Epoch{slot.value / slots_per_epoch};
}

bool SlotRecord::has_duties() const {
    return !attesters_.empty() || proposer_ || !sync_seats_.empty() || !payload_attesters_.empty() || !reported_.empty();
}

void SlotRecord::add_due(DueInSlot due, Slot now) {
    if (!attestations_final_) add_attesters(std::move(due.attesters), now > slot_);
    if (!proposal_final_ && !published_block_ && (in_doubt_ || !proposer_)) proposer_ = due.proposer;
    if (!sync_final_) add_new_validators(sync_seats_, std::move(due.sync_seats));
    if (!payload_votes_final_) {
        if (in_doubt_) payload_attesters_.clear();
        add_new_validators(payload_attesters_, std::move(due.payload_attesters));
    }
    without_key_.insert(due.without_key.begin(), due.without_key.end());
    complete_ = due.complete || (complete_ && !in_doubt_);
    in_doubt_ = false;
    changed_ = true;
}

void SlotRecord::add_attesters(std::vector<Attester> due, bool late) {
    for (Attester& attester : due) attester.known_late = late;
    const std::size_t before = attesters_.size();
    if (in_doubt_) {
        for (Attester& attester : due) {
            const Attester* old = find_attester(attester.validator);
            if (old != nullptr && old->committee == attester.committee && old->position == attester.position) attester = *old;
        }
        attesters_.clear();
    }
    add_new_validators(attesters_, std::move(due));
    if (in_doubt_ || attesters_.size() != before) evidence_.complete_at.reset();
}

void SlotRecord::doubt_duties() {
    if (attestations_final_ && proposal_final_) return;
    in_doubt_ = true;
    changed_ = true;
}

void SlotRecord::explain_unsigned(MissedReason reason) {
    if (unsigned_reason_ == MissedReason::kNotSigned) unsigned_reason_ = reason;
}

Attester* SlotRecord::find_attester(ValidatorIndex validator) {
    const auto found = std::ranges::lower_bound(attesters_, validator, {}, &Attester::validator);
    return found != attesters_.end() && found->validator == validator ? &*found : nullptr;
}

void SlotRecord::on_published(const ethereum::AttestationData& data, std::span<const beacon::AttesterDuty> published) {
    if (attestations_final_) return;
    if (std::ranges::find(published_data_, data) == published_data_.end()) published_data_.push_back(data);
    for (const beacon::AttesterDuty& duty : published) {
        if (Attester* attester = find_attester(duty.validator_index)) attester->published = true;
    }
    published_kinds_ |= bit_of(DutyKind::kAttestation);
    evidence_.complete_at.reset();
    changed_ = true;
}

void SlotRecord::add_failures(DutyKind kind, const duties::BasicReport& report, bool in_slot) {
    reported_kinds_ |= bit_of(kind);
    for (const auto& [reason, missed] : report.missed)
        failures_.push_back(
            {kind, reason, missed.count, report.due, shortened(missed.detail, MissedInSlot::kDetailMax), in_slot});
    changed_ = true;
}

void SlotRecord::on_report(const duties::SlotReport& report, const LossOf& loss_of) {
    if (report.only_decided) return explain_unsigned(MissedReason::kOffDuty);
    const bool in_slot = !report.adopted && !report.caught_up;
    add_failures(DutyKind::kAttestation, report, in_slot);
    if (attestations_final_) return;
    if (!report.adopted) waiting_ = report.waiting;
    if (report.waiting > 0) waiting_for_ = shortened(report.waiting_for, MissedInSlot::kDetailMax);
    for (const auto& [reason, missed] : report.missed) {
        const Loss loss = loss_of(reason);
        // A later attempt is refused if the previous instance has attested, which explains no miss.
        if (!in_slot && reason == MissedReason::kRefused) continue;
        for (const ValidatorIndex validator : missed.validators.all()) {
            Attester* attester = find_attester(validator);
            if (attester == nullptr || attester->failed_in_slot) continue;
            attester->failure = reason;
            attester->loss = loss;
            attester->failed_in_slot = in_slot;
        }
    }
}

void SlotRecord::on_report(const duties::DutyReport& report) {
    if (report.only_decided) {
        if (report.kind == DutyKind::kProposal) explain_unsigned(MissedReason::kOffDuty);
        if (report.kind == DutyKind::kPayloadAttestation) left_payload_votes_ = true;
        return;
    }
    const bool of_proposal = report.kind == DutyKind::kProposal || report.kind == DutyKind::kEnvelope;
    if ((of_proposal && proposal_final_) || (report.kind == DutyKind::kSyncMessage && sync_final_) ||
        (report.kind == DutyKind::kPayloadAttestation && payload_votes_final_))
        return;
    add_failures(report.kind, report, true);
    if (report.done > 0) published_kinds_ |= bit_of(report.kind);
    if (report.kind == DutyKind::kProposal) {
        if (report.validators.count() > 0) proposer_ = DueValidator{report.validators.all().front()};
        published_block_ = report.block;
        payment_ = report.payment;
    }
    if (!of_proposal && report.kind != DutyKind::kSyncMessage) add_reported(report);
}

void SlotRecord::add_reported(const duties::DutyReport& report) {
    const std::vector<ValidatorIndex> validators = report.validators.lowest(report.validators.count());
    if (report.kind == DutyKind::kPayloadAttestation) reported_payload_attesters_ = validators;
    const auto add = [&](DutyResult result, std::size_t count) -> duties::DutyOutcome& {
        duties::DutyOutcome& outcome = reported_.emplace_back(duties::DutyOutcome{slot_, report.kind, result});
        outcome.count = count;
        if (count >= report.due) outcome.validators = validators;
        return outcome;
    };
    if (report.done > 0) add(DutyResult::kDone, report.done);
    for (const auto& [reason, missed] : report.missed) {
        duties::DutyOutcome& outcome = add(DutyResult::kMissed, missed.count);
        outcome.reason = reason;
        outcome.detail = shortened(missed.detail, MissedInSlot::kDetailMax);
    }
}

// What the blocks showed last stays while some are missing, as just after a new head.
void SlotRecord::search(const InclusionBook& book, CommitteeSizes* sizes, const RecordContext& context) {
    if (!sync_final_ && !sync_seats_.empty()) search_sync_messages(book, context.now);
    if (in_doubt_) return;
    if (!attestations_final_ && !attesters_.empty() && sizes != nullptr) {
        const std::uint64_t before = evidence_.version;
        book.find_attestations(slot_, attesters_, published_data_, *sizes, evidence_);
        changed_ = changed_ || evidence_.version != before;
    }
    const bool proposal_is_open = proposer_ && !proposal_final_;
    if (!proposal_is_open && (payload_attesters_.empty() || payload_votes_final_)) return;
    std::optional<ChainSlot> block = book.at(slot_);
    if (block && !payload_votes_final_) has_block_ = block->proposer.has_value();
    if (proposal_is_open) {
        if (block) block_ = std::move(block);
        block_never_seen_ = published_block_ && book.was_never_seen(slot_);
    }
    changed_ = true;
}

void SlotRecord::search_sync_messages(const InclusionBook& book, Slot now) {
    changed_ = true;
    std::optional<ChainSlot> block = book.at(slot_ + 1);
    if (!block) return;
    next_block_ = std::move(block);
    if (next_block_->proposer && now <= slot_ + kSyncEvidenceAgeMax) saw_next_block_in_time_ = true;
    const std::vector<std::uint8_t>& bits = next_block_->sync_bits;
    for (SyncSeat& seat : sync_seats_)
        seat.included = seat.position / 8U < bits.size() && (bits[seat.position / 8U] & (1U << (seat.position % 8U))) != 0;
}

}  // namespace holdfast::validator
