// One slot in the record of duties: what was due, what this instance did, and what the chain shows. slot_record.cpp takes
// those in, and slot_results.cpp derives the results. Pure.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <vector>

#include "shared/duties/attestation/slot_report.hpp"
#include "shared/duties/duty_result.hpp"
#include "shared/validator/inclusion_book.hpp"
#include "shared/validator/record/summaries.hpp"

namespace holdfast::validator {

// The instance's state when the record is updated.
struct RecordContext {
    Slot now{};
    bool on_duty{false};
    bool sees_chain{true};
    bool has_dv_peers{false};  // they can perform a duty that this node fails
};

struct SyncSeat {
    ValidatorIndex validator;
    std::uint16_t position{0};
    bool suspended{false};
    bool included{false};
};

struct DueValidator {
    ValidatorIndex validator;
    bool suspended{false};
};

// What the chain's duties assign to our validators in one slot.
struct DueInSlot {
    std::vector<Attester> attesters{};
    std::optional<DueValidator> proposer{};
    std::vector<SyncSeat> sync_seats{};
    std::vector<DueValidator> payload_attesters{};
    std::vector<ValidatorIndex> without_key{};  // those of the suspended validators whose key is missing
    bool complete{true};                        // the attesters and the proposer are known for all validators
};

// Duties of one kind that this instance has reported as failed for one reason.
struct DutyFailure {
    duties::DutyKind kind{};
    duties::MissedReason reason{};
    std::size_t count{0};
    std::size_t due{0};
    std::string detail{};
    bool in_slot{true};  // false for a later attempt, as after a takeover
};

class SlotRecord {
public:
    // From this age on, in slots, what the chain has not shown is unknown for good.
    static constexpr std::uint64_t kAgeMax = 160;

    // kBeforeStart: only the proposal is recorded.
    enum class State : std::uint8_t { kOnDuty, kOffDuty, kFrozenOnDuty, kFrozenOffDuty, kBeforeStart };
    using LossOf = std::function<Loss(duties::MissedReason)>;

    SlotRecord(Slot slot, std::uint64_t slots_per_epoch, State state);

    // Adds to what is known to be due.
    void add_due(DueInSlot due, Slot now);
    // The duties may be those of another branch. Nothing is judged until the next add_due(), which replaces them.
    void doubt_duties();
    // The blocks after that slot have left the chain. Results that may depend on them are open again, even final ones.
    void reopen_after(Slot fork, const RecordContext& context);
    // Why duties without a report were not signed, if the instance was on duty.
    void explain_unsigned(duties::MissedReason reason);

    void on_published(const ethereum::AttestationData& data, std::span<const beacon::AttesterDuty> published);
    void on_report(const duties::SlotReport& report, const LossOf& loss_of);
    void on_report(const duties::DutyReport& report);

    // Reads the chain. `sizes` are those of the slot's epoch, and null if no attester of it is known.
    void search(const InclusionBook& book, CommitteeSizes* sizes, const RecordContext& context);
    // Appends the results that have become final to `results`. With `give_up`, that is all which the chain has decided.
    void take_final(const RecordContext& context, bool give_up, std::vector<duties::DutyOutcome>& results);
    // Appends a final result to `repeated` as far as it was passed on before a reorg, and the rest to `fresh`.
    void sort_result(duties::DutyOutcome outcome, std::vector<duties::DutyOutcome>& fresh,
                     std::vector<duties::DutyOutcome>& repeated) const;
    // Brings summary() and figures() up to date.
    void refresh(const RecordContext& context);

    [[nodiscard]] Slot slot() const { return slot_; }
    [[nodiscard]] State state() const { return state_; }
    [[nodiscard]] bool duties_known() const { return complete_ && !in_doubt_; }
    [[nodiscard]] bool has_duties() const;
    [[nodiscard]] bool is_final() const {
        return attestations_final_ && proposal_final_ && sync_final_ && payload_votes_final_;
    }
    [[nodiscard]] bool attestations_final() const { return attestations_final_; }
    [[nodiscard]] bool proposal_final() const { return proposal_final_; }
    // Whether results of that kind were final before a reorg.
    [[nodiscard]] bool was_reopened(duties::DutyKind kind) const { return (reopened_kinds_ & bit_of(kind)) != 0; }
    [[nodiscard]] const SlotOutcome& summary() const { return summary_; }
    [[nodiscard]] const SlotFigures& figures() const { return figures_; }
    [[nodiscard]] const std::vector<DutyFailure>& failures() const { return failures_; }
    // Whether a beacon node has accepted a message of that kind from this instance.
    [[nodiscard]] bool has_published(duties::DutyKind kind) const { return (published_kinds_ & bit_of(kind)) != 0; }
    // Whether the chain has the block (kProposal) or its payload (kEnvelope).
    [[nodiscard]] bool is_done(duties::DutyKind kind) const;
    // The present results, of all validators or of one.
    [[nodiscard]] std::vector<duties::DutyOutcome> outcomes(const RecordContext& context,
                                                            std::optional<ValidatorIndex> only = {}) const;
    // Adds the attestations or the block to `report`: all that were due, or those that this instance has published.
    void count_attestations(bool only_published, InclusionReport& report) const;
    void count_block(bool only_published, InclusionReport& report) const;
    // The least distance of an attestation that this instance has published, and how many have it; {0, 0} if there is none.
    [[nodiscard]] std::pair<std::uint64_t, std::size_t> first_inclusion() const;

private:
    struct Judgement {
        duties::DutyResult result{};
        std::optional<duties::MissedReason> reason{};
    };
    class Collector;

    Slot slot_;
    std::uint64_t slots_per_epoch_;
    State state_;
    duties::MissedReason unsigned_reason_;
    bool complete_{false};
    bool in_doubt_{false};
    bool changed_{true};  // since the last refresh()

    std::vector<Attester> attesters_;  // by validator
    std::optional<DueValidator> proposer_;
    std::vector<SyncSeat> sync_seats_;  // by validator
    std::vector<DueValidator> payload_attesters_;

    std::set<ValidatorIndex> without_key_;
    unsigned reported_kinds_{0};
    unsigned published_kinds_{0};
    std::vector<DutyFailure> failures_;
    std::vector<ethereum::AttestationData> published_data_;
    std::size_t waiting_{0};
    std::string waiting_for_;
    duties::BlockPayment payment_;
    std::optional<Root> published_block_;
    std::vector<duties::DutyOutcome> reported_;  // of the duties that no block can show
    std::size_t reported_taken_{0};
    std::vector<ValidatorIndex> reported_payload_attesters_;  // ascending
    bool left_payload_votes_{false};                          // to the other instance

    AttestationEvidence evidence_;
    std::optional<ChainSlot> block_;
    std::optional<ChainSlot> next_block_;  // it has the sync committee messages
    std::optional<bool> has_block_;        // otherwise no payload attestation is due
    bool block_never_seen_{false};
    bool saw_next_block_in_time_{false};

    bool attestations_final_{false};
    bool proposal_final_{false};
    bool sync_final_{false};
    bool payload_votes_final_{false};
    unsigned reopened_kinds_{0};
    std::set<std::pair<duties::DutyKind, ValidatorIndex>> counted_misses_;  // those that were final before a reorg
    SlotOutcome summary_;
    SlotFigures figures_;

    static unsigned bit_of(duties::DutyKind kind) { return 1U << static_cast<unsigned>(kind); }
    [[nodiscard]] bool has_reported(duties::DutyKind kind) const { return (reported_kinds_ & bit_of(kind)) != 0; }
    [[nodiscard]] bool performed() const { return state_ == State::kOnDuty || reported_kinds_ != 0; }
    [[nodiscard]] bool is_first_of_epoch() const { return slot_.value % slots_per_epoch_ == 0; }
    [[nodiscard]] Attester* find_attester(ValidatorIndex validator);
    void add_attesters(std::vector<Attester> due, bool late);
    void add_failures(duties::DutyKind kind, const duties::BasicReport& report, bool in_slot);
    void add_reported(const duties::DutyReport& report);
    void search_sync_messages(const InclusionBook& book, Slot now);

    [[nodiscard]] const DutyFailure* main_failure(duties::DutyKind kind) const;
    [[nodiscard]] std::string detail_of(duties::DutyKind kind, duties::MissedReason reason) const;
    [[nodiscard]] duties::MissedReason reason_for(duties::DutyKind kind, ValidatorIndex validator, bool suspended) const;
    [[nodiscard]] duties::MissedReason reason_while_suspended(ValidatorIndex validator) const;
    [[nodiscard]] duties::MissedReason reason_for(const Attester& attester) const;
    [[nodiscard]] Judgement without_evidence(duties::MissedReason reason, bool failed, bool is_final,
                                             const RecordContext& context) const;
    [[nodiscard]] bool failed_here(duties::DutyKind kind, const RecordContext& context) const;
    [[nodiscard]] bool chain_lacks(const Attester& attester) const;
    [[nodiscard]] Judgement judge(const Attester& attester, const RecordContext& context) const;
    [[nodiscard]] bool block_is_in_chain() const;
    [[nodiscard]] bool block_is_missing() const;
    [[nodiscard]] bool payload_is_missing() const;
    void collect_attestations(const RecordContext& context, Collector& collector) const;
    void collect_proposal(const RecordContext& context, Collector& collector) const;
    void collect_sync_messages(const RecordContext& context, Collector& collector) const;
    void collect_payload_votes(const RecordContext& context, Collector& collector) const;
    [[nodiscard]] bool attestations_are_decided() const;
    [[nodiscard]] bool loss_is_decided(const std::optional<ChainSlot>& block, const RecordContext& context) const;
    void summarize(const std::vector<duties::DutyOutcome>& outcomes);
    void hide_doubtful_duties();
    void count_attempts(const RecordContext& context);
    void count_sync_messages();
};

}  // namespace holdfast::validator
