// Invariant S6: if the chain lost stake where the other instance stopped following it, sign no new source
// (docs/concepts/chain-splits.md). Runs on duty and on standby, and takes the other instance's head from the heartbeats. While
// both instances follow the chain, it reads no block, and a source's first use waits for at most one header.
#pragma once

#include <optional>
#include <string>

#include "shared/duties/attestation/source_guard.hpp"
#include "shared/protection/quorum_client.hpp"
#include "shared/validator/health.hpp"
#include "shared/validator/split/chain_reader.hpp"
#include "shared/validator/split/hold_file.hpp"
#include "shared/validator/split/split_options.hpp"
#include "shared/validator/split/verified_head.hpp"

namespace holdfast::validator {

class SplitWatch final : public duties::SourceGuard {
public:
    // The references must outlive the object, and the nodes must be connected.
    SplitWatch(Clock& clock, beacon::BeaconNodes& nodes, const ethereum::SlotClock& slots, protection::QuorumClient& quorum,
               SplitOptions options, const StateDirectory& data_dir);

    // Before anything else.
    Task<void> load();
    void follow(TaskGroup& background);
    // Waits briefly for a pending write, before `background` is cancelled.
    Task<void> finish();
    void on_head(std::size_t node, const beacon::HeadEvent& event) { head_.on_head(node, event); }

    Task<std::optional<duties::HeldSource>> review(ethereum::AttestationData data, SteadyTime deadline) override;
    // The operator's command. Returns a message, or kRefused if there is no hold or no head, or if the other instance
    // follows a branch that was accepted.
    Task<Result<std::string>> accept_branch(std::string by);

    // For our heartbeats.
    [[nodiscard]] const std::optional<protection::ChainHead>& head() const { return head_.head(); }
    [[nodiscard]] protection::SplitNote note() const;
    // Nothing unless there is a hold or a suspension.
    [[nodiscard]] std::optional<HealthCheck> check() const;
    // Whether review() has withheld an attestation in this or the previous slot, and passed none since.
    [[nodiscard]] bool postpones() const { return withheld_in_ && now() <= *withheld_in_ + 1; }
    // Describes the other instance's hold, if that is critical; otherwise empty. Its silence does not end that hold.
    [[nodiscard]] std::string other_hold() const;
    // Whether either instance has a hold that is not critical yet.
    [[nodiscard]] bool has_young_hold() const;
    // Whether accept_branch() is in effect here, or at the other instance by its current heartbeat.
    [[nodiscard]] bool accepted() const { return rule_.state().suspended; }
    [[nodiscard]] bool other_accepted() const { return other_state().suspended; }

private:
    struct Heads {
        std::optional<protection::ChainHead> ours;
        std::optional<protection::ChainHead> theirs;

        [[nodiscard]] bool other_reports() const { return ours && theirs && theirs->slot <= ours->slot; }
        friend bool operator==(const Heads&, const Heads&) = default;
    };

    Clock& clock_;
    beacon::BeaconNodes& nodes_;
    const ethereum::SlotClock& slots_;
    protection::QuorumClient& quorum_;
    SplitOptions options_;
    VerifiedHead head_{clock_, nodes_, slots_};
    ChainReader reader_{clock_, nodes_};
    HoldFile file_;
    HoldRule rule_{nodes_.spec().slots_per_epoch(), {}};

    std::optional<SteadyTime> quorum_heard_at_;
    SteadyTime quorum_heard_since_{};
    bool silence_is_known_{false};                // a quorum of protectors has no current heartbeat of the other instance
    std::optional<protection::Heartbeat> other_;  // while it is current
    SteadyTime other_expires_{};
    SplitSide other_side_;       // the last that is known
    HoldState last_other_hold_;  // critical, and not known to have ended

    std::optional<ethereum::AttestationData> first_use_;  // the newest attestation whose source waits for a test
    Heads tested_{};
    StakeResult result_{StakeResult::Kind::kNoBlocks};  // for `tested_`
    Slot tested_in_{};
    bool first_use_tested_{false};  // with `tested_`
    bool in_doubt_{false};          // the latest comparison with the other instance has not passed
    std::optional<Slot> withheld_in_;
    WorkSignal test_wanted_;
    Notifier test_done_;

    [[nodiscard]] Slot now() const { return slots_.slot_at(clock_.now()); }
    // now(), but no earlier than our head. A hold that a slow clock has dated would seem old as soon as the clock is set.
    [[nodiscard]] Slot chain_slot() const;
    [[nodiscard]] Heads heads() const;
    [[nodiscard]] HoldState other_state() const;
    [[nodiscard]] SplitSide own_side() const;
    [[nodiscard]] std::string describe_own_hold() const;
    [[nodiscard]] bool is_unverified(const ethereum::AttestationData& data);
    [[nodiscard]] bool needs_heartbeats(const ethereum::AttestationData& data);
    [[nodiscard]] bool must_wait(const ethereum::AttestationData& data);
    [[nodiscard]] std::string describe_wait() const;
    void follow_first_use();
    void drop_first_use();
    void read_heartbeats();
    void on_quorum_heard();
    void store();
    Task<void> watch(Duration period);
    Task<void> run_tests();
    Task<StakeResult> test(Heads heads, bool for_first_use);
    Task<Result<bool>> is_on_our_chain(protection::ChainHead theirs);
    Task<Result<void>> check_common_block(Slot our_head);
    Task<bool> leaves_branch_untested(StakeResult result, std::vector<protection::ChainHead> spare_heads);
    Task<void> decide_first_use(ethereum::AttestationData data, protection::ChainHead tested, StakeResult result);
    Task<std::optional<duties::HeldSource>> decide(ethereum::AttestationData data, SteadyTime deadline);
    Task<void> wait_for_test(ethereum::AttestationData data, SteadyTime deadline);
    Task<bool> is_abandoned(ethereum::AttestationData data, SteadyTime deadline);
};

}  // namespace holdfast::validator
