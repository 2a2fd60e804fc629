// The chain's recent blocks, and what they show: the results of our duties for the record of duties, messages of our validators
// for doppelganger detection, and the participation of all validators. Pure.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <span>
#include <unordered_map>
#include <utility>
#include <vector>

#include "shared/beacon/messages/attesting_types.hpp"
#include "shared/beacon/messages/blocks_types.hpp"
#include "shared/validator/committee_sizes.hpp"
#include "shared/validator/record/chain_evidence.hpp"
#include "shared/validator/reports/participation.hpp"
#include "shared/validator/safety/sighting.hpp"

namespace holdfast::validator {

class InclusionBook {
public:
    // A slot is settled an epoch and `settle_slots` after it.
    explicit InclusionBook(std::uint64_t slots_per_epoch, std::uint64_t settle_slots = 2);

    // Published attestations of one slot. May come in several calls; each validator counts once.
    void expect(const ethereum::AttestationData& data, const std::vector<beacon::AttesterDuty>& duties);
    // A published block of ours.
    void expect_block(Slot slot, const Root& root);
    // Our published block of that slot is not in the chain, and no node has had it as its head.
    [[nodiscard]] bool was_never_seen(Slot slot) const;

    // The record of duties needs the blocks from the epoch of that slot on.
    void need_from(std::optional<Slot> slot) { need_from_ = slot; }
    // The head and its known ancestors.
    [[nodiscard]] std::map<Slot, Root> roots() const;
    // Nothing if the head is older, or blocks are missing.
    [[nodiscard]] std::optional<ChainSlot> at(Slot slot) const;
    // Sets what the blocks show of `attesters`, which are ours of that slot, and teaches `sizes` of their epoch. One that has
    // `published` counts only with data from `published_data`. Changes nothing if blocks are missing.
    void find_attestations(Slot slot, std::span<Attester> attesters, std::span<const ethereum::AttestationData> published_data,
                           CommitteeSizes& sizes, AttestationEvidence& evidence) const;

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
    // After a reorg back to that slot: drops the epochs whose duties or counted slots are those of the abandoned branch.
    void drop_tallies_after(Slot fork);
    // Counts the next slot whose time is over, if there is one; with the last one of an epoch its sum is there.
    [[nodiscard]] std::optional<EpochParticipation> count_votes(Slot now);

    // A node's head. The one that most nodes have is the chain's.
    void on_head(std::size_t node, const Root& root, Slot slot);
    void forget_head(std::size_t node) { heads_.erase(node); }
    // A block of the chain's branch that is needed and not here: the newest first. Nothing if all is there.
    [[nodiscard]] std::optional<Root> missing_block() const;
    void on_block(const Root& root, const beacon::ChainBlock& block);

    // Drops what is settled, and the blocks that nobody needs any more.
    void forget(Slot now);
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
        bool may_be_private{false};  // we have published it, and it carries no sign of other validators
        // From Gloas on, of its bid.
        Root payload{};
        Root parent_payload{};
        bool self_built{false};
    };
    // What we have published for a slot.
    struct Open {
        std::vector<std::vector<std::uint8_t>> votes;  // encoded
        std::set<ValidatorIndex> validators;
        std::optional<Root> block;
        bool block_was_head{false};  // of any node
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
    std::optional<Slot> need_from_;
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
    void count_all_validators(Slot slot, const Branch& chain, const CommitteeSizes& sizes, AttestationEvidence& evidence) const;
    [[nodiscard]] static bool has_news(Slot slot, const Branch& chain, const std::optional<Root>& since);
    [[nodiscard]] bool is_reorged_out(const Root& block) const;
    void mark_attesters(const Carried& carried, std::uint64_t distance, const Branch& chain, const CommitteeSizes& sizes,
                        bool is_our_data, std::span<Attester> attesters) const;
    void learn_own_sizes(const std::vector<beacon::AttesterDuty>& duties);
    [[nodiscard]] const Head* head() const;
    [[nodiscard]] Branch branch(Slot down_to) const;
    // Without our newest blocks that may be private: a node that has lost its peers builds them on a branch of its own.
    [[nodiscard]] Branch public_branch(Slot down_to) const;
    [[nodiscard]] bool shows_network(const Carried& carried) const;
    void learn_sizes(const Branch& branch, Epoch epoch);
    void learn_sizes(const Branch& branch, Epoch epoch, CommitteeSizes& sizes) const;
    [[nodiscard]] Answer carries(const Carried& carried, const beacon::AttesterDuty& duty) const;
};

}  // namespace holdfast::validator
