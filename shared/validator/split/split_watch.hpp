// Invariant S6: if the chain lost stake where the other instance stopped following it, sign no new source
// (docs/concepts/chain-splits.md). Runs on duty and on standby, and takes the other instance's head from the heartbeats. While
// both instances follow the chain, it reads no block, and a source's first use waits for at most one header.
#pragma once

#include <optional>
#include <string>

#include "shared/duties/attestation/source_guard.hpp"
#include "shared/protection/quorum_client.hpp"
#include "shared/protection/quorum_overlap.hpp"
#include "shared/validator/health.hpp"
#include "shared/validator/split/chain_reader.hpp"
#include "shared/validator/split/hold_store.hpp"
#include "shared/validator/split/other_instance.hpp"
#include "shared/validator/split/slow_head.hpp"
#include "shared/validator/split/split_options.hpp"
#include "shared/validator/split/verified_head.hpp"

namespace holdfast::validator {

class SplitWatch final : public duties::SourceGuard {
public:
    // The references must outlive the object, and the nodes must be connected.
    SplitWatch(Clock& clock, beacon::BeaconNodes& nodes, const ethereum::SlotClock& slots, protection::QuorumClient& quorum,
               SplitOptions options, const StateDirectory& data_dir, ChainReader::OwnSeats own_seats);

    // Before anything else.
    Task<void> load();
    void follow(TaskGroup& background);
    // Waits briefly for a pending write, before `background` is cancelled.
    Task<void> finish();
    void on_head(std::size_t node, const beacon::HeadEvent& event) { head_.on_head(node, event); }

    Task<std::optional<duties::HeldSource>> review(ethereum::AttestationData data, SteadyTime deadline) override;

    // What accept_branch() would accept now, for the operator to confirm.
    struct Offer {
        std::string message;
        std::string head;  // identifies the offer
    };
    // kRefused if there is no hold or no head, or if the other instance follows a branch that was accepted.
    [[nodiscard]] Result<Offer> offer_branch();
    // The operator's command. `head` is that of the last offer, or empty for the present one. Returns a message.
    Task<Result<std::string>> accept_branch(std::string by, std::string head);

    // For our heartbeats. After an acceptance, it is the newest head that this covers.
    [[nodiscard]] std::optional<protection::ChainHead> reported_head() const;
    [[nodiscard]] protection::SplitNote note() const;
    // Nothing unless there is a hold or an acceptance.
    [[nodiscard]] std::optional<HealthCheck> check() const;
    // Whether review() has withheld an attestation in this or the previous slot, and passed none since.
    [[nodiscard]] bool postpones() const { return withheld_in_ && now() <= *withheld_in_ + 1; }
    // Describes the other instance's hold, if that is critical; otherwise empty. Its silence does not end that hold.
    [[nodiscard]] std::string other_hold() const;
    // Whether either instance has a hold that is not critical yet.
    [[nodiscard]] bool has_young_hold() const;
    // Whether this instance follows a branch that the operator has accepted, or the other one by its current heartbeat.
    [[nodiscard]] bool accepted() const { return follows_acceptance(rule_.state()); }
    [[nodiscard]] bool other_accepted() const { return follows_acceptance(other_.state()); }
    // Whether either instance has an acceptance, even if its nodes have left that branch.
    [[nodiscard]] bool has_acceptance() const { return rule_.state().acceptance || other_.state().acceptance; }

private:
    struct Heads {
        std::optional<protection::ChainHead> ours;
        std::optional<protection::ChainHead> theirs;
        Relay relay{Relay::kConfirmed};

        [[nodiscard]] bool other_reports() const { return ours && theirs && theirs->slot <= ours->slot; }
        friend bool operator==(const Heads&, const Heads&) = default;
    };

    Clock& clock_;
    beacon::BeaconNodes& nodes_;
    const ethereum::SlotClock& slots_;
    protection::QuorumClient& quorum_;
    SplitOptions options_;
    VerifiedHead head_{clock_, nodes_, slots_};
    SlowHead slow_head_{clock_, nodes_};
    ChainReader reader_;
    HoldStore store_;
    HoldRule rule_{nodes_.spec().slots_per_epoch(), {}};
    OtherInstance other_{{quorum_.instance(), options_.ignored_instance}, protection::confirmations_needed(quorum_.quorum())};

    std::optional<ethereum::AttestationData> first_use_;  // the newest attestation whose source waits for a test
    Heads tested_{};
    StakeResult result_{StakeResult::Kind::kNoBlocks};  // for `tested_`
    Slot tested_in_{};
    bool first_use_tested_{false};                       // with `tested_`
    std::uint64_t decisions_{0};                         // made beside the tests; each outdates a running one
    std::optional<protection::ChainHead> last_head_;     // also while our nodes report none
    std::optional<protection::ChainHead> covered_head_;  // the newest that the acceptance is known to cover
    // While only one protector relays heads, the test uses this block in place of the common one. A hold keeps it from rising.
    std::optional<protection::ChainHead> relayed_common_;
    std::optional<Acceptance> offered_;
    bool is_hold_logged_{false};
    std::optional<Slot> withheld_in_;
    WorkSignal test_wanted_;
    Notifier test_done_;

    [[nodiscard]] Slot now() const { return slots_.slot_at(clock_.now()); }
    // now(), but no earlier than our head. A hold that a slow clock has dated would seem old as soon as the clock is set.
    [[nodiscard]] Slot chain_slot() const;
    [[nodiscard]] const std::optional<protection::ChainHead>& head() const { return head_.head(); }
    [[nodiscard]] Heads heads() const { return {head(), other_.head(), other_.relay()}; }

    // split_watch.cpp: the heartbeats, the stored state and the attestations.
    void on_recovered(const RecoveredHold& recovered, bool is_late);
    void read_heartbeats();
    void note_agreement();
    void note_doubt();
    void store();
    Task<void> watch(Duration period);
    [[nodiscard]] bool is_unverified(const ethereum::AttestationData& data);
    [[nodiscard]] bool needs_protectors(const ethereum::AttestationData& data);
    [[nodiscard]] bool must_wait(const ethereum::AttestationData& data);
    Task<std::optional<duties::HeldSource>> decide(ethereum::AttestationData data, SteadyTime deadline);
    Task<void> wait_for_test(ethereum::AttestationData data, SteadyTime deadline);
    Task<bool> is_abandoned(ethereum::AttestationData data, SteadyTime deadline);

    // split_watch_tests.cpp
    Task<void> run_tests();
    Task<StakeResult> test(Heads heads, bool for_first_use);
    Task<StakeResult> test_acceptance(Heads heads, protection::ChainHead ours);
    Task<Result<bool>> is_on_our_chain(protection::ChainHead theirs);
    Task<Result<void>> check_common_block(Slot our_head);
    Task<bool> leaves_branch_untested(StakeResult result, std::vector<protection::ChainHead> spare_heads);
    Task<void> decide_first_use(ethereum::AttestationData data, protection::ChainHead tested, StakeResult result);

    // split_watch_reports.cpp
    [[nodiscard]] bool follows_acceptance(const HoldState& state) const;
    [[nodiscard]] bool concerns_operator() const;
    [[nodiscard]] SplitSide own_side() const;
    [[nodiscard]] std::string describe_own_hold() const;
    [[nodiscard]] std::string describe_wait() const;
    [[nodiscard]] Result<void> may_accept() const;
    void log_hold();
};

}  // namespace holdfast::validator
