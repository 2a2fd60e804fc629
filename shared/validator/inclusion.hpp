// Follows what becomes of our attestations and blocks on the chain (inclusion_book.hpp). Blocks are fetched late in the slot,
// one at a time, each once: nothing that is urgent waits for them.
#pragma once

#include <functional>
#include <map>
#include <optional>
#include <utility>
#include <vector>

#include "shared/base/notifier.hpp"
#include "shared/beacon/beacon_nodes.hpp"
#include "shared/validator/inclusion_book.hpp"

namespace holdfast::validator {

struct InclusionHooks {
    std::function<void(const InclusionReport&)> on_slot{};      // each slot with an attestation or a block of ours
    std::function<void(const EpochParticipation&)> on_votes{};  // of each epoch that was to be counted: tally()
    std::function<void(const InclusionReport&)> on_epoch{};     // the sum of its slots; `slot` is its first. Logged, too
};

class InclusionCheck {
public:
    // Everything passed must outlive the object.
    InclusionCheck(Clock& clock, beacon::BeaconNodes& nodes, const ethereum::SlotClock& slots, InclusionHooks hooks);

    // Attestations, all with this data, that a node has accepted.
    void expect(const ethereum::AttestationData& data, const std::vector<beacon::AttesterDuty>& duties);
    // A block of ours that a node has accepted.
    void expect_block(Slot slot, const Root& root, const duties::ValidatorNames& proposer) {
        book_.expect_block(slot, root, proposer);
    }
    void on_failed_proposal(Slot slot) { book_.on_failed_proposal(slot); }
    // Sync committee messages that we have published, or failed to.
    void expect_sync_messages(Slot slot, const std::vector<beacon::SyncDuty>& members) {
        book_.expect_sync_messages(slot);
        window_.sync().expect(slot, members);
    }
    // Who votes at all, by the same blocks: as InclusionBook has it.
    void watch(Epoch epoch, std::vector<beacon::AttesterDuty> duties);
    [[nodiscard]] std::optional<InclusionBook::Presence> presence(Epoch epoch) const;
    void end_watch(Epoch epoch);
    // Messages of our validators, whoever signed them: as InclusionBook has it. Once a slot, after next_blocks().
    void examine_from(Slot slot) { book_.examine_from(slot); }
    void reset_examination(Slot from) { book_.reset_examination(from); }
    [[nodiscard]] Sightings take_sightings(const Sought& sought) { return book_.take_sightings(sought); }
    // Until the slot's blocks have been fetched.
    Task<void> next_blocks() { return fetched_.wait(); }

    // Whose votes are counted at the end, as InclusionBook has it.
    void tally(Epoch epoch, std::vector<beacon::AttesterDuty> duties) { book_.tally(epoch, std::move(duties)); }
    [[nodiscard]] bool tallied(Epoch epoch) const { return book_.tallied(epoch); }
    // Heads of fit nodes, as they come. The last heads of nodes that are gone must not outvote them.
    void on_head(std::size_t node, const beacon::HeadEvent& event) {
        for (std::size_t other = 0; other < nodes_.size(); ++other) {
            if (!nodes_.fit(other)) book_.forget_head(other);
        }
        book_.on_head(node, event.block, event.slot);
    }
    // For ever; ends by cancellation.
    Task<void> run();

    // Judges the attestations of `slot` and later ones only: this instance has gone on duty.
    void judge_from(Slot slot) { window_ = OutcomeWindow{nodes_.spec().slots_per_epoch(), slot}; }
    [[nodiscard]] OutcomeWindow& window() { return window_; }

    // The first since the start.
    [[nodiscard]] const std::optional<IncludedAttestation>& first_vote() const { return first_vote_; }
    // Of the last epoch that is over; nothing before.
    [[nodiscard]] const std::optional<InclusionReport>& last_epoch() const { return last_epoch_; }

private:
    Clock& clock_;
    beacon::BeaconNodes& nodes_;
    const ethereum::SlotClock& slots_;
    InclusionHooks hooks_;
    InclusionBook book_;
    OutcomeWindow window_;
    Notifier fetched_;
    // Of each epoch that is watched. Looked for when the slot's block has been fetched: at other moments the head is one that
    // isn't here yet.
    std::map<Epoch, std::optional<InclusionBook::Presence>> presences_;
    std::map<Epoch, InclusionReport> epochs_;
    std::optional<InclusionReport> last_epoch_;
    std::optional<IncludedAttestation> first_vote_;
    std::optional<Root> nobody_has_;  // the last block that all nodes said they don't have
    Slot ask_again_{};                // for that one

    Task<void> fetch_missing();
    void judge_sync_messages();
    void look_who_votes();
    void look_for_first_vote();
    void settle(Slot now);
    void count_votes(Slot now);
    void close_epochs(Slot now);
};

// "epoch 5: 990 of 1000 attestations included (980 in the next slot), 6 missed, 4 unknown; head right 985, target right 990"
[[nodiscard]] std::string describe(const InclusionReport& report);

}  // namespace holdfast::validator
