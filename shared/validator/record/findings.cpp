#include "shared/validator/record/findings.hpp"

#include <algorithm>
#include <initializer_list>
#include <map>
#include <utility>

#include "shared/validator/reports/outcome_window.hpp"

namespace holdfast::validator {

using duties::DutyKind;
using duties::MissedReason;

namespace {

// A node sometimes has no aggregate, but not in so many slots in a row.
constexpr std::size_t kFailingSlotsMin = 5;
// The next such duty may be days away, so the verdict expires.
constexpr std::uint64_t kFailingEpochs = 4;
constexpr std::uint64_t kLowParticipationEpochs = 3;
// Head votes are judged over so many slots with attestations. A healthy node has a few percent of wrong ones.
constexpr std::size_t kHeadVoteSlots = 64;
constexpr std::size_t kWrongHeadSlotsMin = 8;
constexpr double kWrongHeadShareMin = 0.25;
constexpr std::size_t kRightHeadSlotsMax = 16;

using ReasonCounts = std::map<MissedReason, std::size_t>;

std::optional<MissedReason> most_frequent(const ReasonCounts& counts) {
    const auto most = std::ranges::max_element(counts, {}, &ReasonCounts::value_type::second);
    return most == counts.end() ? std::nullopt : std::optional{most->first};
}

// These are planned, or have a problem of their own that says what to do.
bool needs_no_advice(MissedReason reason) {
    using enum MissedReason;
    return reason == kFenced || reason == kNotAdoptable || reason == kOffDuty || reason == kSuspended || reason == kChainSplit;
}

// Of the two epochs up to the latest miss. Failures count even if the chain has the duty, because they are this instance's.
std::optional<MissedReason> main_reason(const DutyRecord& record, std::initializer_list<DutyKind> kinds, bool only_reported) {
    ReasonCounts counts;
    std::optional<Slot> latest;
    for (auto entry = record.slots().rbegin(); entry != record.slots().rend(); ++entry) {
        if (latest && entry->first + 2 * record.slots_per_epoch() <= *latest) break;
        const auto add = [&](DutyKind kind, MissedReason reason, std::size_t count) {
            if (count == 0 || std::ranges::count(kinds, kind) == 0 || needs_no_advice(reason)) return;
            counts[reason] += count;
            latest = latest.value_or(entry->first);
        };
        const std::vector<DutyFailure>& failures = entry->second.failures();
        for (const DutyFailure& failure : failures) {
            if (failure.in_slot) add(failure.kind, failure.reason, failure.count);
        }
        add(DutyKind::kAttestation, MissedReason::kPublishFailed, entry->second.summary().waiting);
        if (only_reported) continue;
        for (const MissedInSlot& missed : entry->second.summary().missed) {
            const bool unreported = missed.reason == MissedReason::kNotIncluded || missed.reason == MissedReason::kNotSigned;
            if (unreported) add(missed.duty, missed.reason, missed.count);
        }
        // The advice for wrong head votes is the same.
        add(DutyKind::kAttestation, MissedReason::kNotIncluded, entry->second.figures().wrong_head);
    }
    return most_frequent(counts);
}

std::optional<MissedReason> main_proposal_reason(const DutyRecord& record) {
    ReasonCounts counts;
    for (const DutyKind kind : {DutyKind::kProposal, DutyKind::kEnvelope}) {
        for (const ProposalAttempt& attempt : record.proposal_attempts(kind)) {
            if (!attempt.failure) break;
            if (!needs_no_advice(*attempt.failure)) ++counts[*attempt.failure];
        }
    }
    return most_frequent(counts);
}

std::optional<FailingDuty> find_failing_duty(const DutyRecord& record, DutyKind kind, Slot now, Slot since) {
    FailingDuty failing{kind};
    ReasonCounts counts;
    for (auto entry = record.slots().rbegin(); entry != record.slots().rend() && entry->first >= since; ++entry) {
        if (entry->second.has_published(kind)) break;
        if (failing.slots == 0 && entry->first + kFailingEpochs * record.slots_per_epoch() < now) break;
        const std::vector<MissedInSlot>& all = entry->second.summary().missed;
        // Without our own vote, there is nothing to aggregate.
        const auto missed = std::ranges::find_if(all, [kind](const MissedInSlot& one) {
            return one.duty == kind && !needs_no_advice(one.reason) && one.reason != MissedReason::kNoVote;
        });
        const bool attestations_failed = kind == DutyKind::kAggregation && !entry->second.has_published(DutyKind::kAttestation);
        if (missed == all.end() || attestations_failed) continue;
        if (failing.slots++ == 0) failing.detail = missed->detail;
        ++counts[missed->reason];
    }
    const std::optional<MissedReason> reason = most_frequent(counts);
    if (failing.slots < kFailingSlotsMin || !reason) return std::nullopt;
    failing.reason = *reason;
    return failing;
}

// Our own validators count as present: their losses have other problems, and on a small network they may be most of the stake.
std::string find_low_participation(const DutyRecord& record, Slot now) {
    const std::uint64_t epoch = now.value / record.slots_per_epoch();
    if (epoch < kLowParticipationEpochs) return {};
    std::map<std::uint64_t, SlotParticipation> epochs;
    for (const SlotFigures& slot : record.figures(Slot{(epoch - kLowParticipationEpochs) * record.slots_per_epoch()})) {
        if (slot.later_blocks < kBlocksToJudge || slot.all.due == 0) continue;
        SlotParticipation& sum = epochs[slot.slot.value / record.slots_per_epoch()];
        sum.due += slot.all.due;
        sum.included += std::min(slot.all.due, slot.all.included + slot.due - slot.done);
    }
    // A single validator's slot may be an epoch's last, which is judged only in the next one.
    const bool is_low =
        std::ranges::all_of(epochs, [](const auto& one) { return 3 * one.second.included < 2 * one.second.due; });
    if (epochs.size() < kLowParticipationEpochs || !is_low) return {};
    const auto& [last, sum] = *epochs.rbegin();
    return "at most " + std::to_string(100 * sum.included / sum.due) + " % of the validators attested in epoch " +
           std::to_string(last) + ", on the chain that the beacon nodes follow";
}

// As with lost attestations, it is over when the good slots since are more than twice as many as lay between two bad ones.
std::string find_wrong_heads(const DutyRecord& record, Slot since) {
    const std::vector<SlotFigures> slots = record.figures(since);
    std::size_t judged = 0;
    std::size_t wrong_slots = 0;
    std::size_t votes = 0;
    std::size_t wrong = 0;
    double expected = 0;
    std::size_t gap = 0;
    std::size_t longest_gap = 0;
    std::size_t good_since = 0;
    for (auto slot = slots.rbegin(); slot != slots.rend() && judged < kHeadVoteSlots; ++slot) {
        const std::optional<double> network = network_wrong_heads(*slot);
        if (slot->included == 0 || !network) continue;
        ++judged;
        votes += slot->done;
        wrong += slot->wrong_head;
        expected += *network * static_cast<double>(slot->done);
        if (slot->wrong_head == 0) {
            ++gap;
        } else if (wrong_slots++ == 0) {
            good_since = std::exchange(gap, 0);
        } else {
            longest_gap = std::max(longest_gap, std::exchange(gap, 0));
        }
    }
    const bool excessive = wrong_slots >= kWrongHeadSlotsMin &&
                           static_cast<double>(wrong) - expected >= kWrongHeadShareMin * static_cast<double>(votes);
    if (!excessive || good_since > std::min(kRightHeadSlotsMax, 2 * longest_gap)) return {};
    return std::to_string(wrong) + " of the last " + std::to_string(votes) +
           " head votes are wrong, in slots in which the network voted for the correct head";
}

}  // namespace

RecordFindings find_in_record(const DutyRecord& record, Slot now, std::optional<Slot> on_duty_since) {
    RecordFindings findings{.low_participation = find_low_participation(record, now),
                            .attestation_failure = main_reason(record, {DutyKind::kAttestation}, true),
                            .sync_failure = main_reason(record, {DutyKind::kSyncMessage}, true),
                            .message_loss = main_reason(record, {DutyKind::kAttestation, DutyKind::kSyncMessage}, false),
                            .proposal_loss = main_proposal_reason(record)};
    if (!on_duty_since) return findings;
    findings.wrong_heads = find_wrong_heads(record, *on_duty_since);
    for (const DutyKind kind : {DutyKind::kPayloadAttestation, DutyKind::kAggregation, DutyKind::kSyncContribution}) {
        if (std::optional<FailingDuty> failing = find_failing_duty(record, kind, now, *on_duty_since))
            findings.failing.push_back(std::move(*failing));
    }
    return findings;
}

}  // namespace holdfast::validator
