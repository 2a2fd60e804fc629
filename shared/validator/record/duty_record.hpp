// The record of duties: one result for every duty that was due for the loaded keys, whether or not this instance tried it
// (invariant A2). The chain decides the result, and this instance adds the reason for a miss. Both instances keep a record.
// The outcome figure, the checks, the status, the notifications, the metrics, the log and the history read it. Pure.
#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <set>
#include <span>
#include <vector>

#include "shared/validator/record/slot_record.hpp"
#include "shared/validator/reports/included_attestation.hpp"

namespace holdfast::validator {

// A block or payload that this instance has tried.
struct ProposalAttempt {
    Slot slot;
    duties::DutyKind kind{};
    std::optional<duties::MissedReason> failure{};  // nothing if it succeeded, or somebody else got it into the chain
    std::string detail{};
};

// What has become final in one update.
struct FinalResults {
    std::vector<duties::DutyOutcome> outcomes{};
    std::vector<duties::DutyOutcome> repeated{};  // decided again after a reorg; a miss that is new is in `outcomes`
    InclusionReport published{};                  // of what this instance has published
    std::map<Epoch, InclusionReport> epochs{};    // of all that was due, once a whole epoch is final
};

class DutyRecord {
public:
    // Slots are kept for so long. With few validators, older ones stay until the outcome window has passed them.
    static constexpr std::uint64_t kSlotsKept = SlotRecord::kAgeMax;
    using Slots = std::map<Slot, SlotRecord>;

    explicit DutyRecord(std::uint64_t slots_per_epoch) : slots_per_epoch_{slots_per_epoch} {}

    // The process runs in this slot. Slots that it has skipped are added, and later ones, of a clock that was ahead, dropped.
    void begin_slot(Slot slot, bool on_duty);
    // A proposal from before the first begin_slot().
    void add_earlier_proposal(Slot slot, ValidatorIndex proposer);

    // These ignore slots that are not in the record. SlotRecord describes them.
    void add_due(Slot slot, DueInSlot due);
    void learn_committees(std::span<const beacon::AttesterDuty> attesters);
    void doubt_duties(Epoch epoch);
    void doubt_duties(Slot slot);
    void reopen_after(Slot fork);
    void explain_unsigned(Slot slot, duties::MissedReason reason);
    void on_published(const ethereum::AttestationData& data, std::span<const beacon::AttesterDuty> published);
    void on_report(const duties::SlotReport& report, const SlotRecord::LossOf& loss_of, const RecordContext& context);
    void on_report(const duties::DutyReport& report, const RecordContext& context);

    // Call once a slot, after its blocks have been fetched. Each duty is returned once, unless a reorg reopens it.
    [[nodiscard]] FinalResults update(const InclusionBook& book, const RecordContext& context);
    // At the end of the process: the results that are known, but not final yet.
    [[nodiscard]] std::vector<duties::DutyOutcome> close();

    [[nodiscard]] std::uint64_t slots_per_epoch() const { return slots_per_epoch_; }
    // Every slot since the start, with or without duties.
    [[nodiscard]] const Slots& slots() const { return slots_; }
    // The oldest slot for which blocks are needed.
    [[nodiscard]] std::optional<Slot> first_open() const;
    // The last kSlotsKept slots that had or may have had duties, newest first.
    [[nodiscard]] std::vector<SlotOutcome> summaries() const;
    // Oldest first.
    [[nodiscard]] std::vector<RunningSlots> running_slots() const;
    [[nodiscard]] std::vector<SlotFigures> figures(Slot since) const;
    // Newest first, including pending ones.
    [[nodiscard]] std::vector<duties::DutyOutcome> outcomes_of(ValidatorIndex validator) const;
    // Newest first. The last few stay after their slots have left the record, because proposals may be months apart.
    [[nodiscard]] std::vector<ProposalAttempt> proposal_attempts(duties::DutyKind kind) const;
    // The first one since the start that this instance has published.
    [[nodiscard]] const std::optional<IncludedAttestation>& first_included() const { return first_included_; }

private:
    std::uint64_t slots_per_epoch_;
    Slots slots_;
    RecordContext context_;
    std::map<Epoch, CommitteeSizes> sizes_;
    std::map<Epoch, std::set<ValidatorIndex>> left_out_;  // by a takeover, because of their records
    std::deque<ProposalAttempt> earlier_attempts_;        // newest first
    std::optional<IncludedAttestation> first_included_;

    [[nodiscard]] Epoch epoch_of(Slot slot) const { return Epoch{slot.value / slots_per_epoch_}; }
    [[nodiscard]] SlotRecord* find(Slot slot);
    void look_for_first_included(const SlotRecord& record, const InclusionBook& book);
    [[nodiscard]] std::optional<InclusionReport> count_final_epoch(Epoch epoch) const;
    void forget();
};

}  // namespace holdfast::validator
