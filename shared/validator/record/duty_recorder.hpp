// Keeps the record of duties: gives it the duties, this instance's reports and the chain's blocks, and passes its final results
// on. Its requests to the beacon nodes come late in a slot, and only for duties that the engine has not fetched: those of
// suspended validators, and those of epochs in which it was frozen or had no beacon node that followed the chain.
#pragma once

#include <functional>
#include <map>
#include <optional>
#include <vector>

#include "shared/validator/engine_duties.hpp"
#include "shared/validator/inclusion.hpp"
#include "shared/validator/recent_heads.hpp"
#include "shared/validator/record/duty_record.hpp"
#include "shared/validator/record/followed_chain.hpp"
#include "shared/validator/record/suspensions.hpp"
#include "shared/validator/reports/outcome_window.hpp"

namespace holdfast::validator {

// All may be empty.
struct RecordHooks {
    duties::OutcomeObserver on_outcome{};
    std::function<void(const InclusionReport&)> on_inclusion{};  // of what this instance has published
    // Whether the loss of a block in that slot before the start has yet to be reported. Asked for the last two epochs.
    std::function<bool(Slot)> is_unreported{};
    // The nodes have left a branch after the block of that slot, so the results that depend on it will be decided again.
    std::function<void(Slot)> on_reorg{};
    // Those results, which must not be counted twice. Only a miss that is new goes to `on_outcome`.
    duties::OutcomeObserver on_repeated_outcome{};
};

class DutyRecorder {
public:
    struct Sources {
        const ValidatorSet& validators;
        const EngineDuties& duties;
        InclusionCheck& blocks;
        const RecentHeads& heads;
        bool has_dv_peers{false};
        std::function<bool()> on_duty;
        std::function<bool()> is_holding;  // a possible chain split postpones attestations
    };

    // The references must outlive the object.
    DutyRecorder(duties::DutyParts parts, Sources sources, RecordHooks hooks, Duration call_timeout);

    // Tasks of `background`, which end by cancellation.
    void follow(TaskGroup& background);
    void begin_slot(Slot slot);
    // This instance has gone on duty, so the outcome window begins anew.
    void judge_from(Slot slot) { window_ = OutcomeWindow{record_.slots_per_epoch(), slot}; }
    void on_published(const ethereum::AttestationData& data, const std::vector<beacon::AttesterDuty>& published);
    // `fails` says whether the named check is failing now.
    void on_report(const duties::SlotReport& report, const std::function<bool(Check)>& fails);
    void on_report(const duties::DutyReport& report);
    // At the end of the process, so that the history gets the reasons and payments that are not final yet.
    void close();

    [[nodiscard]] const DutyRecord& record() const { return record_; }
    [[nodiscard]] const OutcomeWindow& window() const { return window_; }
    [[nodiscard]] const RecordFindings& findings() const { return findings_; }
    // A beacon node is usable, and has a recent head.
    [[nodiscard]] bool sees_chain() const;

private:
    // The duties of one epoch that the recorder has fetched itself.
    struct Fetched {
        Epoch epoch;
        std::uint64_t validators_version{0};
        std::vector<beacon::AttesterDuty> attesters{};  // by slot
        std::vector<beacon::ProposerDuty> proposers{};  // everybody's; only of a past epoch
        std::vector<beacon::SyncDuty> sync_members{};
        std::vector<beacon::PtcDuty> payload_attesters{};
    };
    // What the duties of an epoch in the record depend on.
    struct Basis {
        std::optional<Root> dependent_root{};
        bool confirmed{false};  // they were taken while the head was in that epoch, or fetched later
        bool reorged{false};    // that head was on an abandoned branch
        bool awaits_fetch{false};
        std::size_t failed_fetches{0};
    };

    duties::DutyParts parts_;
    Sources sources_;
    RecordHooks hooks_;
    Duration call_timeout_;
    DutyRecord record_;
    FollowedChain chain_;
    Suspensions suspensions_;
    OutcomeWindow window_;
    RecordFindings findings_;
    std::map<Epoch, Basis> bases_;
    std::optional<Fetched> suspended_;
    std::optional<std::pair<Slot, std::uint64_t>> last_added_;  // before a report, with the version of the attester duties
    bool looked_back_{false};
    Notifier updated_;

    [[nodiscard]] Slot now() const { return parts_.slots.slot_at(parts_.clock.now()); }
    [[nodiscard]] RecordContext context() const;
    [[nodiscard]] bool head_has_reached(Epoch epoch) const;
    [[nodiscard]] bool knows_suspended(Epoch epoch) const;
    Task<void> run();
    void update();
    void note_suspensions(Slot slot);
    void follow_chain();
    void request_blocks();
    void evaluate();
    void check_bases();
    void add_known_duties(Slot slot);
    void add_duties_before_report(Slot slot);
    void add_duties(Slot slot, const Fetched* fetched, bool from_engine, bool complete);
    Task<void> fetch_missing();
    [[nodiscard]] std::optional<Epoch> incomplete_past_epoch() const;
    Task<void> fetch_suspended();
    Task<void> fetch_past(Epoch epoch);
    Task<std::optional<Fetched>> fetch(Epoch epoch, std::vector<ValidatorIndex> indices);
    Task<void> look_back();
    void pass_on(const FinalResults& results) const;
};

// "epoch 5: 990 of 1000 attestations are in the chain, 980 of them in the next slot; head correct 985 of 990, ..."
[[nodiscard]] std::string describe(Epoch epoch, const InclusionReport& report);

}  // namespace holdfast::validator
