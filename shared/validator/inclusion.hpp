// Follows the chain's blocks (inclusion_book.hpp). Blocks are fetched late in the slot,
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
    std::function<void(const EpochParticipation&)> on_votes{};  // of each epoch that was to be counted: tally()
};

class InclusionCheck {
public:
    // Everything passed must outlive the object.
    InclusionCheck(Clock& clock, beacon::BeaconNodes& nodes, const ethereum::SlotClock& slots, InclusionHooks hooks);

    // Attestations, all with this data, that a node has accepted.
    void expect(const ethereum::AttestationData& data, const std::vector<beacon::AttesterDuty>& duties);
    // A block of ours that a node has accepted.
    void expect_block(Slot slot, const Root& root) { book_.expect_block(slot, root); }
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

    // For the record of duties: as InclusionBook has it.
    void need_from(std::optional<Slot> slot) { book_.need_from(slot); }
    void drop_tallies_after(Slot fork) { book_.drop_tallies_after(fork); }
    [[nodiscard]] const InclusionBook& book() const { return book_; }

private:
    Clock& clock_;
    beacon::BeaconNodes& nodes_;
    const ethereum::SlotClock& slots_;
    InclusionHooks hooks_;
    InclusionBook book_;
    Notifier fetched_;
    // Of each epoch that is watched. Looked for when the slot's block has been fetched: at other moments the head is one that
    // isn't here yet.
    std::map<Epoch, std::optional<InclusionBook::Presence>> presences_;
    std::optional<Root> nobody_has_;  // the last block that all nodes said they don't have
    Slot ask_again_{};                // for that one

    Task<void> fetch_missing();
    void look_who_votes();
    void count_votes(Slot now);
};

}  // namespace holdfast::validator
