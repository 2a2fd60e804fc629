// The results of a slot's duties: the chain decides, and this instance adds the reason for a miss.
#include <algorithm>
#include <utility>

#include "shared/validator/record/slot_record.hpp"

namespace holdfast::validator {

using duties::DutyKind;
using duties::DutyOutcome;
using duties::DutyResult;
using duties::MissedReason;

namespace {

// After so many slots without evidence, a pending duty is shown as unknown.
constexpr std::uint64_t kPendingSlotsMax = 4;

// The previous or the next instance may well have performed such a duty.
bool is_left_to_other(MissedReason reason) {
    return reason == MissedReason::kFenced || reason == MissedReason::kNotAdoptable || reason == MissedReason::kOffDuty ||
           reason == MissedReason::kAlreadyRecorded;
}

bool is_shown_by_blocks(DutyKind kind) {
    return kind == DutyKind::kAttestation || kind == DutyKind::kProposal || kind == DutyKind::kEnvelope ||
           kind == DutyKind::kSyncMessage;
}

}  // namespace

// Groups the duties that have the same kind, result and reason.
class SlotRecord::Collector {
public:
    Collector(const SlotRecord& record, std::optional<ValidatorIndex> only) : record_{record}, only_{only} {}

    [[nodiscard]] const std::optional<ValidatorIndex>& only() const { return only_; }
    void add(DutyKind kind, const Judgement& judgement, ValidatorIndex validator) {
        if (only_ && validator != *only_) return;
        auto group = std::ranges::find_if(outcomes_, [&](const DutyOutcome& one) {
            return one.kind == kind && one.result == judgement.result && one.reason == judgement.reason;
        });
        if (group == outcomes_.end()) {
            group = outcomes_.insert(group, DutyOutcome{record_.slot_, kind, judgement.result, {}, judgement.reason});
            if (judgement.reason) group->detail = record_.detail_of(kind, *judgement.reason);
            if (kind == DutyKind::kProposal && record_.block_ && record_.block_->root == record_.published_block_)
                group->payment = record_.payment_;
        }
        group->validators.push_back(validator);
        ++group->count;
    }
    [[nodiscard]] std::vector<DutyOutcome> take() { return std::move(outcomes_); }

private:
    const SlotRecord& record_;
    std::optional<ValidatorIndex> only_;
    std::vector<DutyOutcome> outcomes_;
};

const DutyFailure* SlotRecord::main_failure(DutyKind kind) const {
    const DutyFailure* most = nullptr;
    for (const DutyFailure& failure : failures_) {
        if (failure.kind == kind && (most == nullptr || failure.count > most->count)) most = &failure;
    }
    return most;
}

std::string SlotRecord::detail_of(DutyKind kind, MissedReason reason) const {
    for (const DutyFailure& failure : failures_) {
        if (failure.kind == kind && failure.reason == reason) return failure.detail;
    }
    if (kind == DutyKind::kAttestation && reason == MissedReason::kPublishFailed) return waiting_for_;
    const bool ran = state_ == State::kOnDuty || state_ == State::kOffDuty;
    return !ran && reason == unsigned_reason_ ? "this process was not running" : "";
}

// An outage of the beacon nodes causes a doppelganger wait, and the duty would be lost without that wait too.
MissedReason SlotRecord::reason_while_suspended(ValidatorIndex validator) const {
    if (without_key_.contains(validator)) return MissedReason::kSigningFailed;
    return unsigned_reason_ == MissedReason::kTooFewNodes ? unsigned_reason_ : MissedReason::kSuspended;
}

MissedReason SlotRecord::reason_for(DutyKind kind, ValidatorIndex validator, bool suspended) const {
    // Reports of the other kinds may be about other validators.
    const bool attempted = (kind == DutyKind::kProposal || kind == DutyKind::kEnvelope) && has_reported(kind);
    // A standby's own wait says nothing about the instance on duty.
    if (suspended && !attempted && unsigned_reason_ != MissedReason::kOffDuty) return reason_while_suspended(validator);
    if (const DutyFailure* failure = main_failure(kind)) return failure->reason;
    if (has_published(kind)) return MissedReason::kNotIncluded;
    // A hold stops only attestations.
    return unsigned_reason_ == MissedReason::kChainSplit ? MissedReason::kNotSigned : unsigned_reason_;
}

MissedReason SlotRecord::reason_for(const Attester& attester) const {
    if (attester.published) return MissedReason::kNotIncluded;
    if (attester.failure) return *attester.failure;
    if (attester.suspended && unsigned_reason_ != MissedReason::kOffDuty) return reason_while_suspended(attester.validator);
    if (waiting_ > 0) return MissedReason::kPublishFailed;
    // Such a report names no validators.
    const bool not_adoptable = std::ranges::count(failures_, MissedReason::kNotAdoptable, &DutyFailure::reason) > 0;
    return not_adoptable ? MissedReason::kNotAdoptable : unsigned_reason_;
}

// While nobody else can have signed, our own failure is a miss before the blocks show it. Those of an unknown fork never will.
SlotRecord::Judgement SlotRecord::without_evidence(MissedReason reason, bool failed, bool is_final,
                                                   const RecordContext& context) const {
    const bool signs_alone = context.on_duty && !context.has_dv_peers;
    if (failed && reason == MissedReason::kUnknownFork && (is_final || signs_alone)) return {DutyResult::kMissed, reason};
    if (is_final) return {DutyResult::kUnknown};
    if (failed && signs_alone && context.sees_chain && !is_left_to_other(reason)) return {DutyResult::kMissed, reason};
    return {context.now > slot_ + kPendingSlotsMax ? DutyResult::kUnknown : DutyResult::kPending};
}

// It was reported as failed, or its slot has ended without any report.
bool SlotRecord::failed_here(DutyKind kind, const RecordContext& context) const {
    if (has_reported(kind)) return !has_published(kind) && main_failure(kind) != nullptr;
    return state_ == State::kOnDuty && context.now > slot_;
}

bool SlotRecord::chain_lacks(const Attester& attester) const {
    return attester.chain.distance == 0 && !attester.chain.uncertain && !in_doubt_ && evidence_.later_blocks >= kBlocksToJudge;
}

SlotRecord::Judgement SlotRecord::judge(const Attester& attester, const RecordContext& context) const {
    if (attester.chain.distance > 0 && !in_doubt_) {
        // A wrong target is penalised like a miss. In an epoch's first slot, a late block gives the whole network one.
        if (attester.chain.wrong_target && !is_first_of_epoch()) return {DutyResult::kMissed, reason_for(attester)};
        const bool poor = attester.chain.wrong_head_block || attester.chain.wrong_payload_status || attester.chain.wrong_target;
        return {poor ? DutyResult::kDonePoorly : DutyResult::kDone};
    }
    if (chain_lacks(attester)) return {DutyResult::kMissed, reason_for(attester)};
    // A block may still include what a node has yet to accept.
    const bool unreported = state_ == State::kOnDuty && context.now > slot_ && waiting_ == 0;
    const bool failed = !attester.published && (attester.failed_in_slot || unreported);
    return without_evidence(reason_for(attester), failed, attestations_final_, context);
}

void SlotRecord::collect_attestations(const RecordContext& context, Collector& collector) const {
    auto first = attesters_.begin();
    auto last = attesters_.end();
    if (collector.only()) {
        first = std::ranges::lower_bound(attesters_, *collector.only(), {}, &Attester::validator);
        last = std::ranges::upper_bound(attesters_, *collector.only(), {}, &Attester::validator);
    }
    for (; first != last; ++first) collector.add(DutyKind::kAttestation, judge(*first, context), first->validator);
}

bool SlotRecord::block_is_in_chain() const { return proposer_ && block_ && block_->proposer == proposer_->validator; }

bool SlotRecord::is_done(DutyKind kind) const {
    return block_is_in_chain() && block_ && (kind == DutyKind::kProposal || block_->has_payload.value_or(false));
}

bool SlotRecord::block_is_missing() const {
    if (!proposer_ || !block_ || in_doubt_ || block_->later_blocks == 0) return false;
    // If another validator has proposed, our duty was that of another branch, and only a published block is a loss.
    return !block_->proposer || (published_block_ && !block_is_in_chain());
}

bool SlotRecord::payload_is_missing() const {
    return block_is_in_chain() && block_ && block_->self_built && block_->has_payload == false;
}

void SlotRecord::collect_proposal(const RecordContext& context, Collector& collector) const {
    if (!proposer_) return;
    const auto add = [&, proposer = *proposer_](DutyKind kind, bool done, bool missing) {
        const MissedReason reason = reason_for(kind, proposer.validator, proposer.suspended);
        Judgement judgement = without_evidence(reason, failed_here(kind, context), proposal_final_, context);
        if (done) judgement = {DutyResult::kDone};
        if (missing) judgement = {DutyResult::kMissed, reason};
        collector.add(kind, judgement, proposer.validator);
    };
    if (block_ && block_->proposer && !block_is_in_chain() && !published_block_) return;
    add(DutyKind::kProposal, block_is_in_chain(), block_is_missing());
    if (block_is_in_chain() && block_ && block_->self_built)
        add(DutyKind::kEnvelope, is_done(DutyKind::kEnvelope), payload_is_missing());
}

// Without a block in the next slot, the messages earn and cost nothing.
void SlotRecord::collect_sync_messages(const RecordContext& context, Collector& collector) const {
    if (next_block_ && !next_block_->proposer) return;
    for (auto first = sync_seats_.begin(); first != sync_seats_.end();) {
        const auto last = std::find_if(first, sync_seats_.end(),
                                       [&first](const SyncSeat& seat) { return seat.validator != first->validator; });
        const auto included = std::count_if(first, last, [](const SyncSeat& seat) { return seat.included; });
        const MissedReason reason = reason_for(DutyKind::kSyncMessage, first->validator, first->suspended);
        Judgement judgement{DutyResult::kMissed, reason};
        if (included > 0) judgement = {included == last - first ? DutyResult::kDone : DutyResult::kDonePoorly};
        if (!next_block_)
            judgement = without_evidence(reason, failed_here(DutyKind::kSyncMessage, context), sync_final_, context);
        collector.add(DutyKind::kSyncMessage, judgement, first->validator);
        first = last;
    }
}

// The Beacon API does not tell a member's place in the committee, so blocks cannot show these. This covers the members that no
// report names.
void SlotRecord::collect_payload_votes(const RecordContext& context, Collector& collector) const {
    if (has_block_ == false) return;
    const bool ours = state_ == State::kOnDuty && !left_payload_votes_ && !context.has_dv_peers;
    for (const DueValidator& member : payload_attesters_) {
        if (std::ranges::binary_search(reported_payload_attesters_, member.validator)) continue;
        const MissedReason reason = reason_for(DutyKind::kPayloadAttestation, member.validator, member.suspended);
        Judgement judgement{payload_votes_final_ ? DutyResult::kUnknown : DutyResult::kPending};
        const bool unreported = member.suspended || !has_reported(DutyKind::kPayloadAttestation);
        if (ours && unreported && has_block_ && context.now > slot_ && reason != MissedReason::kOffDuty)
            judgement = {DutyResult::kMissed, reason};
        collector.add(DutyKind::kPayloadAttestation, judgement, member.validator);
    }
}

std::vector<DutyOutcome> SlotRecord::outcomes(const RecordContext& context, std::optional<ValidatorIndex> only) const {
    Collector collector{*this, only};
    collect_proposal(context, collector);
    collect_attestations(context, collector);
    collect_sync_messages(context, collector);
    collect_payload_votes(context, collector);
    std::vector<DutyOutcome> all = collector.take();
    for (const DutyOutcome& outcome : reported_) {
        if (only && !std::ranges::binary_search(outcome.validators, *only)) continue;
        DutyOutcome& added = all.emplace_back(outcome);
        if (!only) continue;
        added.validators = {*only};
        added.count = 1;
    }
    return all;
}

// A block can include an attestation until the end of the next epoch (EIP-7045). One that is included is final after an epoch.
bool SlotRecord::attestations_are_decided() const {
    if (attesters_.empty()) return true;
    if (evidence_.head < slot_ + slots_per_epoch_ + kBlocksToJudge) return false;
    const Slot end{(slot_.value / slots_per_epoch_ + 2) * slots_per_epoch_};
    return evidence_.head >= end || std::ranges::all_of(attesters_, [](const Attester& one) { return one.chain.distance > 0; });
}

// A standby's node may be on a branch of its own for a while, so a standby leaves an early verdict to the instance on duty.
// It also waits while most slots are empty, as they are on the branch of a minority.
bool SlotRecord::loss_is_decided(const std::optional<ChainSlot>& block, const RecordContext& context) const {
    if (!block || block->later_blocks < kBlocksToJudge) return false;
    if (performed() || context.on_duty) return true;
    return block->head >= slot_ + slots_per_epoch_ + kBlocksToJudge && 2 * block->later_blocks >= block->head - slot_;
}

void SlotRecord::take_final(const RecordContext& context, bool give_up, std::vector<DutyOutcome>& results) {
    results.insert(results.end(), reported_.begin() + static_cast<std::ptrdiff_t>(reported_taken_), reported_.end());
    reported_taken_ = reported_.size();
    if (is_final() || (context.now <= slot_ && !give_up)) return;
    const bool is_old = context.now > slot_ + slots_per_epoch_ + kBlocksToJudge;
    const bool on_unknown_fork = std::ranges::count(failures_, MissedReason::kUnknownFork, &DutyFailure::reason) > 0;
    const bool expired = give_up || context.now > slot_ + kAgeMax || (is_old && on_unknown_fork);
    // Duties that become known later are added until then.
    const bool settled = duties_known() && context.now > slot_ + 1;
    // A block that is in the chain waits for an epoch, in which a reorg may still remove it.
    const bool is_buried = block_ && block_->head >= slot_ + slots_per_epoch_ + kBlocksToJudge;
    const bool is_lost = block_is_missing() || payload_is_missing();
    const bool proposal_decided = !proposer_ || (is_lost ? loss_is_decided(block_, context) : is_buried);
    Collector collector{*this, std::nullopt};
    const auto finish = [&](bool& is_final, bool decided, auto collect) {
        if (is_final || !(expired || (settled && decided))) return;
        is_final = changed_ = true;
        (this->*collect)(context, collector);
    };
    finish(proposal_final_, proposal_decided, &SlotRecord::collect_proposal);
    finish(attestations_final_, attestations_are_decided(), &SlotRecord::collect_attestations);
    finish(sync_final_, sync_seats_.empty() || loss_is_decided(next_block_, context), &SlotRecord::collect_sync_messages);
    finish(payload_votes_final_, payload_attesters_.empty() || has_block_.has_value(), &SlotRecord::collect_payload_votes);
    for (DutyOutcome& outcome : collector.take()) {
        // The previous process has reported the others.
        if (state_ != State::kBeforeStart || outcome.result == DutyResult::kMissed) results.push_back(std::move(outcome));
    }
}

void SlotRecord::reopen_after(Slot fork, const RecordContext& context) {
    const Slot inclusion_end{(slot_.value / slots_per_epoch_ + 2) * slots_per_epoch_};
    if (state_ == State::kBeforeStart || inclusion_end <= fork + 1) return;
    Collector collector{*this, std::nullopt};
    const auto reopen = [&](bool& is_final, auto collect) {
        if (is_final) (this->*collect)(context, collector);
        is_final = false;
        changed_ = true;
    };
    const auto stays = [&](const Attester& one) { return one.chain.distance > 0 && slot_ + one.chain.distance <= fork; };
    if (slot_ > fork || !std::ranges::all_of(attesters_, stays)) {
        reopen(attestations_final_, &SlotRecord::collect_attestations);
        for (Attester& attester : attesters_) attester.chain = {};
        evidence_ = {};
    }
    // The next block decides the payload and the sync committee messages.
    if (slot_ >= fork) {
        reopen(proposal_final_, &SlotRecord::collect_proposal);
        reopen(sync_final_, &SlotRecord::collect_sync_messages);
        block_.reset();
        next_block_.reset();
    }
    for (const DutyOutcome& outcome : collector.take()) {
        reopened_kinds_ |= bit_of(outcome.kind);
        if (outcome.result != DutyResult::kMissed) continue;
        for (const ValidatorIndex validator : outcome.validators) counted_misses_.emplace(outcome.kind, validator);
    }
}

void SlotRecord::sort_result(DutyOutcome outcome, std::vector<DutyOutcome>& fresh, std::vector<DutyOutcome>& repeated) const {
    if (!was_reopened(outcome.kind)) return fresh.push_back(std::move(outcome));
    if (outcome.result != DutyResult::kMissed) return repeated.push_back(std::move(outcome));
    for (const bool counted : {false, true}) {
        DutyOutcome part = outcome;
        std::erase_if(part.validators, [&](ValidatorIndex one) {
            return counted_misses_.contains({part.kind, one}) != counted;
        });
        part.count = part.validators.size();
        if (part.count > 0) (counted ? repeated : fresh).push_back(std::move(part));
    }
}

void SlotRecord::refresh(const RecordContext& context) {
    // Without the blocks' verdict, a result also depends on the time and on who is on duty.
    const bool awaits_blocks = !attesters_.empty() && !attestations_final_ && (!evidence_.complete_at || in_doubt_);
    if (!std::exchange(changed_, false) && !awaits_blocks) return;
    summarize(outcomes(context));
    count_attempts(context);
    count_sync_messages();
    if (in_doubt_) hide_doubtful_duties();
}

// What this instance has failed to do stays visible.
void SlotRecord::hide_doubtful_duties() {
    if (!summary_.missed.empty()) return;
    summary_ = {.slot = slot_, .epoch = summary_.epoch, .performed = summary_.performed, .duties_known = false};
}

void SlotRecord::summarize(const std::vector<DutyOutcome>& outcomes) {
    summary_ = {
        .slot = slot_, .epoch = summary_.epoch, .due = attesters_.size(), .waiting = waiting_, .performed = performed()};
    figures_ = {.slot = slot_, .due = attesters_.size(), .later_blocks = evidence_.later_blocks, .all = evidence_.all};
    summary_.duties_known = figures_.duties_known = duties_known() && state_ != State::kBeforeStart;
    for (const DutyOutcome& outcome : outcomes) {
        const bool done = outcome.result == DutyResult::kDone || outcome.result == DutyResult::kDonePoorly;
        const bool pending = outcome.result == DutyResult::kPending;
        if (outcome.result == DutyResult::kMissed && outcome.reason) {
            const auto named =
                static_cast<std::ptrdiff_t>(std::min(outcome.validators.size(), duties::ValidatorNames::kNamedMax));
            summary_.missed.push_back({outcome.kind, *outcome.reason, outcome.count, outcome.detail,
                                       std::vector(outcome.validators.begin(), outcome.validators.begin() + named)});
            if (outcome.kind == DutyKind::kAttestation) figures_.missed[*outcome.reason] = outcome.count;
        } else if (outcome.kind == DutyKind::kAttestation) {
            std::size_t& undecided = pending ? figures_.pending : figures_.unknown;
            (done ? figures_.done : undecided) += outcome.count;
        }
        if (is_shown_by_blocks(outcome.kind) && pending) summary_.pending += outcome.count;
        if (is_shown_by_blocks(outcome.kind) && outcome.result == DutyResult::kUnknown) summary_.unknown += outcome.count;
        if (outcome.kind != DutyKind::kProposal) continue;
        summary_.block_due = true;
        summary_.block_done = done || (pending && has_published(DutyKind::kProposal));
    }
    summary_.attested = summary_.included = figures_.done;
}

void SlotRecord::count_attempts(const RecordContext& context) {
    std::size_t uncertain = 0;
    for (const Attester& attester : attesters_) {
        const DutyResult result = judge(attester, context).result;
        const bool done = result == DutyResult::kDone || result == DutyResult::kDonePoorly;
        if (done && attester.chain.wrong_head_block) ++figures_.wrong_head;
        if (attester.published) {
            ++figures_.accepted;
            if (done) ++figures_.included;
            if (result == DutyResult::kPending) ++summary_.attested;
            if (attester.chain.distance == 0 && attester.chain.uncertain) ++uncertain;
            continue;
        }
        if (done && context.has_dv_peers && performed()) ++figures_.done_by_others;
        if (done || (context.has_dv_peers && result != DutyResult::kMissed)) continue;
        // A duty without any report makes the outcome poor. The check of the work that hangs moves duty.
        const bool hung = !has_reported(DutyKind::kAttestation) && result == DutyResult::kMissed && !attester.known_late &&
                          reason_for(attester) == MissedReason::kNotSigned;
        if (attester.loss != Loss::kNone || hung) ++figures_.losses;
        if (attester.loss == Loss::kUnexplained) ++figures_.unexplained;
    }
    // An attestation for a block that a reorg has removed says nothing about this instance.
    const bool no_evidence = evidence_.later_blocks == 0 || in_doubt_ || (figures_.included == 0 && uncertain > 0);
    if (!no_evidence) figures_.published = evidence_.reorged ? figures_.included : figures_.accepted - uncertain;
    const DutyFailure* failure = main_failure(DutyKind::kProposal);
    const bool failed_at_node =
        failure != nullptr && (failure->reason == MissedReason::kNoBlock || failure->reason == MissedReason::kPublishFailed);
    const bool is_lost = context.has_dv_peers ? block_is_missing() : !block_is_in_chain();
    figures_.block_lost = (block_never_seen_ || failed_at_node) && is_lost;
}

void SlotRecord::count_sync_messages() {
    if (!next_block_ || !next_block_->proposer) return;
    const std::vector<std::uint8_t>& bits = next_block_->sync_bits;
    std::vector<const SyncSeat*> ours(bits.size() * 8);
    for (const SyncSeat& seat : sync_seats_) {
        if (seat.position < ours.size()) ours[seat.position] = &seat;
    }
    // Other checks account for messages that were not even tried.
    const DutyFailure* failure = main_failure(DutyKind::kSyncMessage);
    const bool tried = has_published(DutyKind::kSyncMessage) ||
                       (failure != nullptr &&
                        (failure->reason == MissedReason::kPublishFailed || failure->reason == MissedReason::kSigningFailed));
    for (std::size_t position = 0; position < ours.size(); ++position) {
        const std::size_t included = (bits[position / 8] >> (position % 8)) & 1U;
        const SyncCounts one = ours[position] != nullptr ? SyncCounts{1, included, 0, 0} : SyncCounts{0, 0, 1, included};
        figures_.sync.add(one);
        if (tried && saw_next_block_in_time_ && (ours[position] == nullptr || !ours[position]->suspended))
            figures_.tried_sync.at(position * duties::kSyncSubcommittees / ours.size()).add(one);
    }
}

void SlotRecord::count_attestations(bool only_published, InclusionReport& report) const {
    for (const Attester& attester : attesters_) {
        if (only_published && !attester.published) continue;
        ++report.due;
        const AttesterOnChain& found = attester.chain;
        if (found.distance == 0 || in_doubt_) {
            ++(chain_lacks(attester) ? report.missed : report.unknown);
            continue;
        }
        ++report.included[found.distance];
        if (evidence_.knows_head)
            ++(found.wrong_head_block || found.wrong_payload_status ? report.head_wrong : report.head_right);
        if (evidence_.knows_target) ++(found.wrong_target ? report.target_wrong : report.target_right);
    }
}

void SlotRecord::count_block(bool only_published, InclusionReport& report) const {
    if (only_published && !published_block_) return;
    if (block_is_in_chain()) ++report.blocks_in_chain;
    if (block_is_missing()) ++report.blocks_missing;
    if (payload_is_missing()) ++report.payloads_skipped;
}

std::pair<std::uint64_t, std::size_t> SlotRecord::first_inclusion() const {
    std::pair<std::uint64_t, std::size_t> first{0, 0};
    for (const Attester& attester : attesters_) {
        const std::uint64_t distance = attester.published ? attester.chain.distance : 0;
        if (distance == 0) continue;
        if (first.first == 0 || distance < first.first) first = {distance, 0};
        if (distance == first.first) ++first.second;
    }
    return first;
}

}  // namespace holdfast::validator
