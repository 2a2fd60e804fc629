// What became of our attestations and blocks, as the chain's blocks tell it: each is looked for in the blocks of the branch
// that the chain has when its time is over. Pure.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <unordered_map>
#include <utility>
#include <vector>

#include "shared/beacon/messages/attesting_types.hpp"
#include "shared/beacon/messages/blocks_types.hpp"
#include "shared/duties/validator_names.hpp"
#include "shared/validator/committee_sizes.hpp"
#include "shared/validator/reports/included_attestation.hpp"
#include "shared/validator/reports/outcome_window.hpp"
#include "shared/validator/reports/participation.hpp"
#include "shared/validator/safety/sighting.hpp"

namespace holdfast::validator {

// Of one slot's duties, or the sum of an epoch's.
struct InclusionReport {
    Slot slot;
    Epoch epoch;
    std::size_t published{0};                         // attestations of ours that a node had accepted
    std::map<std::uint64_t, std::size_t> included{};  // by distance in slots, 1 at best
    std::size_t missed{0};                            // not within an epoch
    std::size_t unknown{0};                           // blocks could not be had, or sizes of committees aren't known
    // Of those included, as far as the chain of that time is known.
    std::size_t head_right{0};
    std::size_t head_wrong{0};
    std::size_t target_right{0};
    std::size_t target_wrong{0};
    std::size_t blocks_in_chain{0};  // of ours
    std::size_t blocks_orphaned{0};
    std::size_t payloads_skipped{0};       // from Gloas on: our block is in the chain, but without its self-built payload
    duties::ValidatorNames missed_by{};    // whose attestations count in `missed`
    duties::ValidatorNames orphaned_by{};  // the proposer of the orphaned block; not in sums

    [[nodiscard]] std::size_t included_count() const;
    void add(const InclusionReport& other);
};

class InclusionBook {
public:
    // Attestations are waited for an epoch long; their slot is reported `settle_slots` later.
    explicit InclusionBook(std::uint64_t slots_per_epoch, std::uint64_t settle_slots = 2);

    // Published attestations of one slot. May come in several calls; each validator counts once.
    void expect(const ethereum::AttestationData& data, const std::vector<beacon::AttesterDuty>& duties);
    // A published block of ours.
    void expect_block(Slot slot, const Root& root, const duties::ValidatorNames& proposer = {});
    // No node gave or accepted our block of that slot.
    void on_failed_proposal(Slot slot) { open_[slot].proposal_failed = true; }
    // We had sync committee messages in that slot, so the next slot's block is needed.
    void expect_sync_messages(Slot slot) { sync_slots_.insert(slot); }
    // For each of the latest such slots, the sync committee bits of the chain's block in the next slot, if there is one.
    [[nodiscard]] std::map<Slot, std::vector<std::uint8_t>> sync_aggregates(Slot now);

    // Validators of which it is to be found out whether they vote at all: their duties of one epoch. Its blocks are needed from
    // then on, and those after it in which its last votes may be; until end_watch().
    void watch(Epoch epoch, std::vector<beacon::AttesterDuty> duties);
    struct Presence {
        std::set<ValidatorIndex> live{};    // their votes for that epoch are in the chain, or blocks of theirs in it
        std::set<ValidatorIndex> unsure{};  // where their votes would lie can't be told
    };
    // Of those that are watched in `epoch`. Nothing until every block of the epoch is here, and those of a quarter of an epoch
    // after it (two slots at least).
    [[nodiscard]] std::optional<Presence> presence(Epoch epoch);
    void end_watch(Epoch epoch) { watched_.erase(epoch); }

    // Blocks are needed from that slot on, for take_sightings(). An earlier slot than before has no effect.
    void examine_from(Slot slot) { examine_from_ = std::max(examine_from_.value_or(slot), slot); }
    void reset_examination(Slot from) { examine_from_ = from; }
    // What the blocks that were not examined yet have of these validators, apart from what was passed to expect().
    [[nodiscard]] Sightings take_sightings(const Sought& sought);

    // The votes of an epoch are to be counted, everybody's and ours, which are due by `duties`: its blocks are needed from then
    // on. Epochs come in their order; one that was there already is ignored.
    void tally(Epoch epoch, std::vector<beacon::AttesterDuty> duties);
    [[nodiscard]] bool tallied(Epoch epoch) const { return last_tally_ && epoch <= *last_tally_; }
    // Counts the next slot whose time is over, if there is one; with the last one of an epoch its sum is there.
    [[nodiscard]] std::optional<EpochParticipation> count_votes(Slot now);

    // A node's head. The one that most nodes have is the chain's.
    void on_head(std::size_t node, const Root& root, Slot slot);
    void forget_head(std::size_t node) { heads_.erase(node); }
    // A block of the chain's branch that is needed and not here: the newest first. Nothing if all is there.
    [[nodiscard]] std::optional<Root> missing_block() const;
    void on_block(const Root& root, const beacon::ChainBlock& block);

    // The first of our open votes that a block of the chain has, as far as its blocks are here.
    [[nodiscard]] std::optional<IncludedAttestation> first_in_chain();

    // What the chain shows so far of the open slots from `since` on, newest first. Attestations without a later block
    // are left out, and so are slots of which the blocks since the last call have nothing new.
    [[nodiscard]] std::vector<SlotInclusion> latest(Slot since);

    // Slots whose time is over, oldest first.
    [[nodiscard]] std::vector<InclusionReport> settle(Slot now);
    [[nodiscard]] bool settled(Slot slot, Slot now) const;
    [[nodiscard]] std::size_t blocks() const { return blocks_.size(); }

private:
    // An attestation in a block.
    struct Carried {
        std::vector<std::uint8_t> data;  // encoded
        Slot slot;
        std::vector<std::uint64_t> committees;
        std::vector<std::uint8_t> votes;  // bits of all these committees' members, one after the other
        std::uint64_t members{0};
        // Whether the member at that place has voted.
        [[nodiscard]] bool has(std::uint64_t place) const;
    };
    struct Block {
        Slot slot;
        Root parent;
        ValidatorIndex proposer;
        std::vector<Carried> attestations;
        std::vector<std::uint8_t> sync_bits;
        bool examined{false};
        // From Gloas on, of its bid.
        Root payload{};
        Root parent_payload{};
        bool self_built{false};
    };
    struct Vote {
        ethereum::AttestationData data;
        std::vector<std::uint8_t> encoded;
        std::vector<beacon::AttesterDuty> duties;
    };
    struct Open {
        std::vector<Vote> votes;
        std::set<ValidatorIndex> validators;
        std::optional<Root> block;
        duties::ValidatorNames proposer;
        bool block_was_head{false};  // of any node
        bool proposal_failed{false};
        std::optional<Root> judged_at;  // the head when latest() last reported it with two later blocks
    };
    struct Tally {
        std::vector<beacon::AttesterDuty> duties;
        Slot next;
        EpochParticipation sum;
    };
    struct Head {
        Root root;
        Slot slot;
    };
    // The chain back from its head, newest first, as far as it is known.
    struct Branch {
        std::vector<const Block*> blocks;
        std::vector<Root> roots;
        std::optional<Root> missing;  // where it ends
        // The root of the last block up to that slot; nothing if that isn't known.
        [[nodiscard]] std::optional<Root> at(Slot slot) const;
        // Whether the next block extends the payload of that block; nothing before Gloas, or if there is no next block.
        [[nodiscard]] std::optional<bool> is_full(const Root& block) const;
        [[nodiscard]] bool reaches(Slot slot) const { return !blocks.empty() && blocks.back()->slot <= slot; }
    };
    // A committee member's attestation.
    struct Member {
        std::uint8_t distance{0};  // 0: not included
        std::uint8_t flags{0};
    };
    enum class Answer { kYes, kNo, kUnknown };

    std::uint64_t slots_per_epoch_;
    std::uint64_t settle_slots_;
    std::map<Slot, Open> open_;
    std::set<Slot> sync_slots_;
    std::map<Epoch, std::vector<beacon::AttesterDuty>> watched_;
    std::map<Epoch, Tally> tallies_;
    std::optional<Epoch> last_tally_;
    std::optional<Slot> examine_from_;
    std::map<std::size_t, Head> heads_;  // by node
    std::unordered_map<Root, Block> blocks_;
    std::map<Epoch, CommitteeSizes> sizes_;

    [[nodiscard]] Slot first_slot_of(Slot slot) const { return Slot{slot.value - slot.value % slots_per_epoch_}; }
    [[nodiscard]] Epoch epoch_of(Slot slot) const { return Epoch{slot.value / slots_per_epoch_}; }
    // Blocks are needed down to that slot; nothing if none is.
    [[nodiscard]] std::optional<Slot> first_needed() const;
    // Duties by slot and committee.
    using Committees = std::map<std::pair<Slot, std::uint64_t>, std::vector<const beacon::AttesterDuty*>>;
    void look_for(const Committees& committees, const Carried& carried, Presence& presence) const;
    void add_sightings(const Carried& carried, const Root& block, const std::vector<beacon::AttesterDuty>& duties,
                       Sightings& sightings);
    void count_slot(Slot slot, Tally& tally);
    // `starts`: each committee's offset among the slot's members, then their number.
    [[nodiscard]] std::vector<Member> members_of(Slot slot, const Branch& chain,
                                                 const std::vector<std::uint64_t>& starts) const;
    void count_all_validators(SlotInclusion& slot, const Branch& chain) const;
    [[nodiscard]] static bool has_news(Slot slot, const Open& open, const Branch& chain);
    void learn_own_sizes(const std::vector<beacon::AttesterDuty>& duties);
    [[nodiscard]] const Head* head() const;
    [[nodiscard]] Branch branch(Slot down_to) const;
    [[nodiscard]] InclusionReport report(Slot slot, const Open& open) const;
    void learn_sizes(const Branch& branch, Epoch epoch);
    void count(InclusionReport& report, const Vote& vote, const Branch& branch) const;
    [[nodiscard]] Answer carries(const Carried& carried, const beacon::AttesterDuty& duty) const;
    // How many of our votes of that slot are in the block.
    [[nodiscard]] std::size_t count_in(const Block& block, Slot slot, const Open& open) const;
    void forget(Slot now);
};

}  // namespace holdfast::validator
