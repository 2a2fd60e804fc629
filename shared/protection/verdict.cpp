#include "shared/protection/verdict.hpp"

#include <algorithm>

#include "shared/protection/rules.hpp"

namespace holdfast::protection {
namespace {

constexpr Verdict kApprovedVerdict{Outcome::kApproved, Reason::kNone, {}};
constexpr Verdict kRepeatedVerdict{Outcome::kRepeated, Reason::kNone, {}};

Verdict refused(Reason reason) { return {Outcome::kRefused, reason, {}}; }

template <class Mark>
Verdict refused(Reason reason, const Mark& record) {
    return {Outcome::kRefused, reason, record};
}

template <class Mark>
bool same_message(const Mark& a, const Mark& b) {
    return a == b && (!a.signing_root.is_zero() || !in_force(Rule::kUnknownRootEqualsNothing));
}

// What keeps a validator from any message, whatever it says.
std::optional<Reason> barred(const ValidatorRecord& record, const VotingTerms& terms) {
    if (record.halted && in_force(Rule::kHaltedRefused)) return Reason::kHalted;
    const bool known = record.enrolled || record.attestation || record.block;
    if (terms.refuse_unknown && !known) return Reason::kUnknownValidator;
    return std::nullopt;
}

Bound key_bound_of(const ValidatorRecord& record, const VotingTerms& terms) {
    return record.is_new() && in_force(Rule::kNewKeyBounded) ? terms.new_key_bound : record.bound;
}

// Limits targets and slots. An attestation above a restart bound says nothing about lost blocks, and receipts say nothing
// about what the new shares signed before a database was lost.
Bound bound_of(const ValidatorRecord& record, const VotingTerms& terms) {
    return std::max({key_bound_of(record, terms), terms.bound, terms.restart_bound});
}

std::string describe(const AttestationMark& mark) {
    return "source epoch " + to_string(mark.source) + ", target epoch " + to_string(mark.target) + ", signing root " +
           to_hex(mark.signing_root);
}

std::string describe(const BlockMark& mark) {
    return "slot " + to_string(mark.slot) + ", signing root " + to_hex(mark.signing_root);
}

std::string recorded(const Verdict& verdict) {
    if (const auto* attestation = std::get_if<AttestationMark>(&verdict.record)) {
        return "; recorded: " + describe(*attestation);
    }
    if (const auto* block = std::get_if<BlockMark>(&verdict.record)) return "; recorded: " + describe(*block);
    return {};
}

}  // namespace

Bound loss_bound_for(const ValidatorRecord& record, const Bound& bound) {
    return record.complete_at >= bound.slot ? Bound{} : bound;
}

// A record without a signing root may be a mere watermark.
Bound restart_bound_for(const ValidatorRecord& record, const Bound& bound) {
    const auto& last = record.attestation;
    return last && last->target > bound.target && !last->signing_root.is_zero() ? Bound{} : bound;
}

// Justification never decreases along a chain. So a chain with a block after the restart has a source at least as high as that
// of any lost attestation for it.
Bound own_source_bound(const ValidatorRecord& record, const VotingTerms& terms) {
    const auto unless_waived = [&terms](const Bound& bound) {
        const bool waived =
            terms.live_slot > bound.slot || (terms.live_slot != Slot{} && !in_force(Rule::kWaiverNeedsLaterBlock));
        return waived ? Bound{} : bound;
    };
    const Bound loss = loss_bound_for(record, terms.bound);
    return std::max(in_force(Rule::kLossNotWaived) ? loss : unless_waived(loss),
                    unless_waived(restart_bound_for(record, terms.restart_bound)));
}

Verdict decide_attestation(const ValidatorRecord& record, const AttestationMark& asked, const VotingTerms& terms) {
    if (const auto reason = barred(record, terms)) return refused(*reason);
    const bool floored = terms.floor.target.value > 0 && in_force(Rule::kRejoinSetsFloor);
    if (floored && asked.target <= terms.floor.target) return refused(Reason::kBelowFloor);
    if (const Bound bound = bound_of(record, terms); bound.is_set()) {
        if (asked.target <= bound.target && in_force(Rule::kBoundLimitsTarget)) return refused(Reason::kBelowFloor);
        const Bound of_source = std::max(key_bound_of(record, terms), own_source_bound(record, terms));
        if (of_source.refuses_source(asked.source) && in_force(Rule::kBoundLimitsSource)) {
            return refused(Reason::kSourceBelowRecord, of_source.attestation());
        }
    }
    const auto& last = record.attestation;
    if (last && same_message(*last, asked)) return kRepeatedVerdict;
    if (asked.source > asked.target && in_force(Rule::kSourceAfterTarget)) return refused(Reason::kSourceAfterTarget);
    if (asked.target > terms.latest.epoch && in_force(Rule::kTargetInFuture)) return refused(Reason::kTargetInFuture);
    if (!last) return kApprovedVerdict;
    if (asked.target == last->target && in_force(Rule::kOtherVoteForTarget)) {
        return refused(Reason::kOtherVoteForTarget, *last);
    }
    if (asked.target < last->target && in_force(Rule::kTargetBelowRecord)) return refused(Reason::kTargetBelowRecord, *last);
    if (asked.source < last->source && in_force(Rule::kSourceBelowRecord)) return refused(Reason::kSourceBelowRecord, *last);
    return kApprovedVerdict;
}

Verdict decide_block(const ValidatorRecord& record, const BlockMark& asked, const VotingTerms& terms) {
    if (const auto reason = barred(record, terms)) return refused(*reason);
    const bool floored = terms.floor.slot.value > 0 && in_force(Rule::kRejoinSetsFloor);
    if (floored && asked.slot <= terms.floor.slot) return refused(Reason::kBelowFloor);
    const Bound bound = bound_of(record, terms);
    if (bound.is_set() && asked.slot <= bound.slot && in_force(Rule::kBoundLimitsSlot)) return refused(Reason::kBelowFloor);
    const auto& last = record.block;
    if (last && same_message(*last, asked)) return kRepeatedVerdict;
    if (asked.slot > terms.latest.slot && in_force(Rule::kSlotInFuture)) return refused(Reason::kSlotInFuture);
    if (!last) return kApprovedVerdict;
    if (asked.slot == last->slot && in_force(Rule::kOtherBlockForSlot)) return refused(Reason::kOtherBlockForSlot, *last);
    if (asked.slot < last->slot && in_force(Rule::kSlotBelowRecord)) return refused(Reason::kSlotBelowRecord, *last);
    return kApprovedVerdict;
}

std::string_view to_string(Outcome outcome) {
    switch (outcome) {
        case Outcome::kApproved: return "approved";
        case Outcome::kRepeated: return "repeated";
        case Outcome::kRefused: return "refused";
        case Outcome::kUnknown: break;
    }
    return "unknown";
}

namespace {

constexpr const char* kMayBeMissing =
    " is not above the point up to which records may be missing after an import, a lift, or a protector's start";

// Reasons that have nothing to do with what the message says.
std::string explain_common(Reason reason) {
    switch (reason) {
        case Reason::kHalted: return "this validator is halted until an operator lifts the halt";
        case Reason::kUnknownValidator:
            return "this validator is neither imported nor enrolled, and the cluster refuses unknown ones";
        case Reason::kFenced: return "another instance is on duty";
        case Reason::kWrongMode:
            return "the generation does not match the cluster's mode (fenced or shared), or is far above the one in force";
        case Reason::kNotVoting: return "this protector is currently unavailable";
        default: return {};
    }
}

}  // namespace

std::string explain(const Verdict& verdict, const AttestationMark& asked) {
    const std::string target = "target epoch " + to_string(asked.target);
    const std::string source = "source epoch " + to_string(asked.source);
    switch (verdict.reason) {
        case Reason::kSourceAfterTarget: return source + " is after " + target;
        case Reason::kTargetInFuture: return target + " is ahead of the protector's clock";
        case Reason::kOtherVoteForTarget: return "another attestation is recorded for " + target + recorded(verdict);
        case Reason::kTargetBelowRecord: return target + " is below the recorded one" + recorded(verdict);
        case Reason::kSourceBelowRecord: return source + " is below the recorded one" + recorded(verdict);
        case Reason::kBelowFloor: return target + kMayBeMissing;
        default: return explain_common(verdict.reason);
    }
}

std::string explain(const Verdict& verdict, const BlockMark& asked) {
    const std::string slot = "slot " + to_string(asked.slot);
    switch (verdict.reason) {
        case Reason::kSlotInFuture: return slot + " is ahead of the protector's clock";
        case Reason::kOtherBlockForSlot: return "another block is recorded for " + slot + recorded(verdict);
        case Reason::kSlotBelowRecord: return slot + " is below the recorded one" + recorded(verdict);
        case Reason::kBelowFloor: return slot + kMayBeMissing;
        default: return explain_common(verdict.reason);
    }
}

}  // namespace holdfast::protection
