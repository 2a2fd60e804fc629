// The simulated chain: a tree of blocks, each with the part of its state that attesters depend on. Pure: no clock, no I/O.
// Specification: consensus-specs, phase0/beacon-chain.md (justification and finalization), altair (participation), deneb
// (EIP-7045), and the Beacon API's definition of dependent roots.
#pragma once

#include <array>
#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <span>
#include <unordered_map>
#include <utility>
#include <vector>

#include "shared/ethereum/attestation.hpp"
#include "simulator/balances.hpp"
#include "simulator/chain_config.hpp"
#include "simulator/committees.hpp"
#include "simulator/exits.hpp"
#include "simulator/pool.hpp"

namespace holdfast::sim {

// What a branch knows of one validator's attestation in one epoch.
struct Vote {
    std::uint16_t distance{0};  // from its slot to the slot of the block that included it; 0: not included
    bool right_target{false};
    bool right_head{false};
};
using Votes = std::vector<Vote>;  // by validator index, counted from ChainConfig::first_index

struct Finality {
    ethereum::Checkpoint previous_justified;  // epoch 0 with a root of zeros at first, as on every chain
    ethereum::Checkpoint current_justified;
    ethereum::Checkpoint finalized;
    std::array<bool, 4> bits{};
};

// The state after a block, or after empty slots behind it.
struct BranchState {
    Epoch epoch;
    Finality finality;
    std::shared_ptr<const Votes> previous;  // of epoch - 1
    std::shared_ptr<const Votes> current;   // of epoch
    std::shared_ptr<const ExitQueue> exits{std::make_shared<const ExitQueue>()};
    std::uint64_t others_previous{0};  // included attestations of validators without keys, of epoch - 1
    std::uint64_t others_current{0};
    std::uint64_t leaked_epochs{0};  // how long those who do not attest have lost stake to the inactivity leak

    // is_in_inactivity_leak, with MIN_EPOCHS_TO_INACTIVITY_PENALTY.
    [[nodiscard]] bool leaking() const { return epoch > finality.finalized.epoch + 5; }
};

struct Block {
    Root root;
    Slot slot;
    const Block* parent{nullptr};
    BranchState state;
    bool payload{true};     // from Gloas on: its payload has come
    std::size_t branch{0};  // on which it was made
    bool late{false};       // published after the attestation deadline
    // Of its branch when it was made: this share of the other validators' sync committee seats signs it.
    std::uint64_t participation{100};
    Balances balances{};
    // From Gloas on: the block is valid, but its payload is not, and only this branch has accepted it.
    std::optional<std::size_t> invalid_payload_on{};

    [[nodiscard]] bool has_payload_on(std::size_t number) const { return payload || invalid_payload_on == number; }
    // The head at the attestation deadline of `at`, which is this block's slot or a later one.
    [[nodiscard]] const Block& head_at_deadline(Slot at) const { return late && at == slot ? *parent : *this; }
};

// A part of the network that builds its own blocks and rejects those of all others. Branch 0 is the valid, scored chain.
struct Branch {
    const Block* head{nullptr};
    std::uint64_t participation{100};  // percent of the simulated attesters and sync committee members who follow it
    std::uint64_t block_percent{100};  // of the slots of other proposers have a block
};

// Attestations with the same data that a block includes.
struct Included {
    ethereum::AttestationData data;
    std::vector<std::uint32_t> validators;  // that its branch has not included before
    // Validators without keys: how many are new, and which share of them has a bit set in how many committees.
    std::uint64_t others{0};
    std::uint64_t others_percent{0};
    std::uint64_t others_committees{0};
};
using Inclusion = std::vector<Included>;

class Chain {
public:
    explicit Chain(ChainConfig config);

    [[nodiscard]] const ChainConfig& config() const { return config_; }
    // The oldest block: the one of config().anchor_slot().
    [[nodiscard]] const Block& genesis() const { return blocks_.front(); }
    // Null if unknown.
    [[nodiscard]] const Block* find(const Root& root) const;

    [[nodiscard]] const std::vector<Branch>& branches() const { return branches_; }
    [[nodiscard]] Branch& branch(std::size_t number) { return branches_.at(number); }
    void add_branch(const Branch& branch) { branches_.push_back(branch); }
    // Whether nodes of `branch` accept the block: it was made there, or before the branch forked off.
    [[nodiscard]] bool on_branch(const Block& block, std::size_t branch) const;

    // What a block of `slot` on `parent` would include of `pool`, the most new votes first: at most 8 before Gloas
    // (MAX_ATTESTATIONS_ELECTRA).
    [[nodiscard]] Inclusion plan(const Block& parent, Slot slot, Pool& pool, std::size_t branch = 0) const;
    // A new block on `parent` (parent.slot < slot). Blocks stay where they are.
    // `leaving`: whose voluntary exits it includes.
    const Block& add_block(const Block& parent, Slot slot, const Root& root, const Inclusion& inclusion,
                           const std::vector<ValidatorIndex>& leaving = {}, std::size_t branch = 0);
    // The same with what it may include, and a root that is made up.
    const Block& add_block(const Block& parent, Slot slot, Pool& pool);
    // Called for each block that is added from now on, which may be before it is published.
    void on_block(std::function<void(const Block&, const Inclusion&)> observer) { observer_ = std::move(observer); }
    // Pays the proposer and the sync committee of the newest block.
    void pay_block_rewards(ValidatorIndex proposer, std::span<const std::uint8_t> sync_bits);
    // From Gloas on. Until then, and if nothing is said, payloads are there.
    void set_payload(const Block& block, bool there);
    void invalidate_payload(const Block& block, std::size_t accepting_branch);
    // If that is after the attestation deadline, the simulated attesters of the block's slot vote for its parent.
    void set_publication_time(const Block& block, std::uint64_t into_slot_ms);

    // The last block at or before `slot` on the branch of `head`; the oldest block if there is none.
    [[nodiscard]] const Block& ancestor(const Block& head, Slot slot) const;
    // The state of `head` with empty slots up to `epoch`.
    [[nodiscard]] BranchState state_at(const Block& head, Epoch epoch) const;
    [[nodiscard]] ethereum::Checkpoint target(const Block& head, Epoch epoch) const;
    // Of attester duties of `epoch`, on the branch of `head`.
    [[nodiscard]] Root dependent_root(const Block& head, Epoch epoch) const;
    // What an attester of `slot` says whose head is `head`.
    [[nodiscard]] ethereum::AttestationData attestation_data(const Block& head, Slot slot) const;
    // Of `epoch` on the branch of `head`; cached.
    [[nodiscard]] const Committees& committees(const Block& head, Epoch epoch);
    // The validator at each seat. All branches have the committee of branch 0.
    [[nodiscard]] std::vector<ValidatorIndex> sync_committee(Epoch epoch) const;
    [[nodiscard]] LifeCycle& life() { return *life_; }

private:
    ChainConfig config_;
    std::shared_ptr<LifeCycle> life_{std::make_shared<LifeCycle>(config_)};
    std::deque<Block> blocks_;
    std::vector<Branch> branches_;
    std::unordered_map<Root, const Block*> by_root_;
    std::map<std::pair<Epoch, Root>, std::unique_ptr<Committees>> committees_;
    std::size_t first_with_votes_{0};
    std::uint64_t blocks_made_{0};
    std::function<void(const Block&, const Inclusion&)> observer_;

    void plan_others(const Block& parent, Slot slot, std::uint64_t participation, Inclusion& inclusion) const;
    void plan_repeats(const Block& parent, Slot slot, Inclusion& inclusion) const;
    [[nodiscard]] bool justifies(const BranchState& state, Epoch epoch) const;
    void end_epoch(const Block& head, BranchState& state) const;
    void include(const Block& parent, Slot slot, const Inclusion& inclusion, BranchState& state) const;
    void include_group(const Block& parent, Slot slot, const Included& group, Votes& votes) const;
    void forget_votes_before(Slot slot);
};

}  // namespace holdfast::sim
