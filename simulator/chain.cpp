#include "simulator/chain.hpp"

#include <algorithm>
#include <cmath>
#include <functional>
#include <limits>

#include "shared/base/assert.hpp"
#include "shared/base/random.hpp"
#include "simulator/digest.hpp"
#include "simulator/proposers.hpp"
#include "simulator/rewards.hpp"

namespace holdfast::sim {
namespace {

// How long a block's votes are kept: the deepest reorganisation that can be asked for.
constexpr std::uint64_t kEpochsWithVotes = 4;
constexpr std::size_t kAttestationsInBlock = 8;  // MAX_ATTESTATIONS_ELECTRA

// The share of its stake that a validator keeps after being offline for so many epochs of a leak: in the n-th it loses n / 2^24
// (get_inactivity_penalty_deltas).
double stake_after_leak(std::uint64_t epochs) {
    const auto count = static_cast<double>(epochs);
    return std::exp(-count * count / (1U << 25U));
}

// The checkpoints before the oldest block have made-up roots.
Finality finality_before(const ChainConfig& config, Epoch anchor) {
    const auto checkpoint = [&](std::uint64_t age) -> ethereum::Checkpoint {
        if (anchor.value <= age) return {};
        return {anchor - age, digest("checkpoint", {config.seed, anchor.value - age})};
    };
    const std::uint64_t stalled = config.epochs_without_finality;
    return {checkpoint(stalled > 0 ? stalled + 1 : 2), checkpoint(stalled + 1), checkpoint(stalled + 2), {}};
}

// The four cases of process_justification_and_finalization; `epoch` is the one that ends.
void finalize(Finality& finality, const ethereum::Checkpoint& old_previous, const ethereum::Checkpoint& old_current,
              Epoch epoch) {
    const auto& bits = finality.bits;
    if (bits[1] && bits[2] && bits[3] && old_previous.epoch + 3 == epoch) finality.finalized = old_previous;
    if (bits[1] && bits[2] && old_previous.epoch + 2 == epoch) finality.finalized = old_previous;
    if (bits[0] && bits[1] && bits[2] && old_current.epoch + 2 == epoch) finality.finalized = old_current;
    if (bits[0] && bits[1] && old_current.epoch + 1 == epoch) finality.finalized = old_current;
}

}  // namespace

Chain::Chain(ChainConfig config) : config_{std::move(config)} {
    const auto nobody = std::make_shared<const Votes>(config_.validators);
    const Epoch epoch = config_.epoch_of(config_.anchor_slot());
    BranchState state{epoch, finality_before(config_, epoch), nobody, nobody};
    state.exits = std::make_shared<const ExitQueue>(ExitQueue{{}, {}, 0, life_});
    state.leaked_epochs = std::min(config_.epochs_without_finality, epoch.value);
    blocks_.push_back({digest("genesis", {config_.seed}), config_.anchor_slot(), nullptr, std::move(state), true});
    blocks_.back().participation = config_.participation;
    by_root_[genesis().root] = &genesis();
    branches_.push_back({&genesis(), config_.participation});
}

bool Chain::on_branch(const Block& block, std::size_t branch) const {
    return block.branch == branch || &ancestor(*branches_.at(branch).head, block.slot) == &block;
}

const Block* Chain::find(const Root& root) const {
    const auto found = by_root_.find(root);
    return found == by_root_.end() ? nullptr : found->second;
}

const Block& Chain::ancestor(const Block& head, Slot slot) const {
    const Block* block = &head;
    while (block->slot > slot && block->parent != nullptr) block = block->parent;
    return *block;
}

ethereum::Checkpoint Chain::target(const Block& head, Epoch epoch) const {
    return {epoch, ancestor(head, config_.first_slot(epoch)).root};
}

Root Chain::dependent_root(const Block& head, Epoch epoch) const {
    if (epoch.value < 2) return genesis().root;
    return ancestor(head, config_.first_slot(epoch - 1) - 1).root;
}

// Whether two thirds of the stake have attested to the target of `epoch`, which is the state's current or previous one.
bool Chain::justifies(const BranchState& state, Epoch epoch) const {
    const bool current = epoch == state.epoch;
    const Votes& votes = current ? *state.current : *state.previous;
    const auto right = static_cast<double>(std::ranges::count_if(votes, &Vote::right_target)) +
                       static_cast<double>(current ? state.others_current : state.others_previous);
    const auto active = static_cast<double>(votes.size() - state.exits->inactive_in(epoch).size() + config_.others_in(epoch));
    return right >= 2 * (active - right) * stake_after_leak(state.leaked_epochs);
}

void Chain::end_epoch(const Block& head, BranchState& state) const {
    const Epoch epoch = state.epoch;
    if (epoch.value > 1) {
        Finality& finality = state.finality;
        const ethereum::Checkpoint old_previous = finality.previous_justified;
        const ethereum::Checkpoint old_current = finality.current_justified;
        finality.previous_justified = old_current;
        finality.bits = {false, finality.bits[0], finality.bits[1], finality.bits[2]};
        if (justifies(state, epoch - 1)) {
            finality.current_justified = target(head, epoch - 1);
            finality.bits[1] = true;
        }
        if (justifies(state, epoch)) {
            finality.current_justified = target(head, epoch);
            finality.bits[0] = true;
        }
        finalize(finality, old_previous, old_current, epoch);
    }
    if (state.leaking()) state.leaked_epochs += config_.leak_speed;
    state.others_previous = std::exchange(state.others_current, 0);
    state.previous = state.current;
    state.current = std::make_shared<const Votes>(config_.validators);
    ++state.epoch;
}

BranchState Chain::state_at(const Block& head, Epoch epoch) const {
    BranchState state = head.state;
    // A head whose votes have been forgotten: what it justified stands, and nothing more is justified on it.
    if (!state.current) {
        state.current = state.previous = std::make_shared<const Votes>(config_.validators);
        state.others_current = state.others_previous = 0;
    }
    while (state.epoch < epoch) end_epoch(head, state);
    return state;
}

ethereum::AttestationData Chain::attestation_data(const Block& head, Slot slot) const {
    const Epoch epoch = config_.epoch_of(slot);
    const Block& voted = ancestor(head, slot);
    const bool full = epoch >= config_.gloas_epoch && voted.slot < slot && voted.payload;
    return {slot, CommitteeIndex{full ? 1U : 0U}, voted.root, state_at(head, epoch).finality.current_justified,
            target(head, epoch)};
}

std::vector<ValidatorIndex> Chain::sync_committee(Epoch epoch) const {
    return sim::sync_committee(config_, epoch, *branches_.front().head->state.exits);
}

const Committees& Chain::committees(const Block& head, Epoch epoch) {
    const Root dependent = dependent_root(head, epoch);
    std::unique_ptr<Committees>& entry = committees_[{epoch, dependent}];
    // Whoever has left by then has been leaving since before the dependent root's block: MAX_SEED_LOOKAHEAD sees to that.
    if (!entry) entry = std::make_unique<Committees>(config_, epoch, dependent, head.state.exits->inactive_in(epoch));
    while (committees_.size() > 16 && committees_.begin()->first.first + kEpochsWithVotes < epoch)
        committees_.erase(committees_.begin());
    return *entry;
}

const Block& Chain::add_block(const Block& parent, Slot slot, Pool& pool) {
    const Root root = digest("block", {config_.seed, slot.value, ++blocks_made_}, parent.root);
    return add_block(parent, slot, root, plan(parent, slot, pool));
}

const Block& Chain::add_block(const Block& parent, Slot slot, const Root& root, const Inclusion& inclusion,
                              const std::vector<ValidatorIndex>& leaving, std::size_t branch) {
    HOLDFAST_ASSERT(parent.slot < slot);
    BranchState state = state_at(parent, parent.state.epoch);
    Balances balances = parent.balances;
    while (state.epoch < config_.epoch_of(slot)) {
        balances.end_epoch(config_, state);
        end_epoch(parent, state);
    }
    include(parent, slot, inclusion, state);
    life_->on_block(slot, state.finality.finalized.epoch);
    if (!leaving.empty()) {
        auto exits = std::make_shared<ExitQueue>(*state.exits);
        for (const ValidatorIndex validator : leaving) exits->initiate(config_, validator.value, state.epoch);
        state.exits = std::move(exits);
    }
    blocks_.push_back({root, slot, &parent, std::move(state), true, branch, false, branches_.at(branch).participation});
    blocks_.back().balances = std::move(balances);
    by_root_[root] = &blocks_.back();
    const std::uint64_t kept = kEpochsWithVotes * config_.slots_per_epoch;
    if (slot.value > kept) forget_votes_before(slot - kept);
    if (observer_) observer_(blocks_.back(), inclusion);
    return blocks_.back();
}

void Chain::pay_block_rewards(ValidatorIndex proposer, std::span<const std::uint8_t> sync_bits) {
    Block& block = blocks_.back();
    auto amounts = sync_committee_rewards(config_, sync_committee(block.state.epoch), sync_bits);
    amounts[proposer.value] += proposer_reward(config_).total;
    block.balances.add(config_, amounts);
}

void Chain::set_publication_time(const Block& block, std::uint64_t into_slot_ms) {
    const std::uint64_t deadline_ms = config_.slot_ms / (config_.epoch_of(block.slot) >= config_.gloas_epoch ? 4 : 3);
    std::ranges::find(blocks_.rbegin(), blocks_.rend(), block.root, &Block::root)->late = into_slot_ms >= deadline_ms;
}

void Chain::invalidate_payload(const Block& block, std::size_t accepting_branch) {
    Block& stored = *std::ranges::find(blocks_.rbegin(), blocks_.rend(), block.root, &Block::root);
    stored.payload = false;
    stored.invalid_payload_on = accepting_branch;
}

void Chain::set_payload(const Block& block, bool there) {
    for (auto found = blocks_.rbegin(); found != blocks_.rend(); ++found) {
        if (&*found != &block) continue;
        found->payload = there;
        return;
    }
}

Inclusion Chain::plan(const Block& parent, Slot slot, Pool& pool, std::size_t branch) const {
    const BranchState state = state_at(parent, config_.epoch_of(slot));
    const Finality& finality = state.finality;
    Inclusion inclusion;
    for (auto& [voted, groups] : pool.by_slot()) {
        if (voted >= slot) break;
        const Epoch epoch = config_.epoch_of(voted);
        if (epoch + 1 < state.epoch) continue;
        const bool current = epoch == state.epoch;
        const Votes& votes = current ? *state.current : *state.previous;
        for (DataVotes& group : groups) {
            const Block* const head = find(group.data.beacon_block_root);
            if (head != nullptr && !on_branch(*head, branch)) continue;
            // With another shuffling, its bits would stand for other validators.
            if (head != nullptr && dependent_root(*head, epoch) != dependent_root(parent, epoch)) continue;
            if (group.data.source != (current ? finality.current_justified : finality.previous_justified)) {
                group.refused_for_source = true;
                continue;
            }
            Included included{group.data, {}};
            for (const std::uint32_t validator : group.validators) {
                if (votes[validator - config_.first_index].distance == 0) included.validators.push_back(validator);
            }
            if (!included.validators.empty()) inclusion.push_back(std::move(included));
        }
    }
    plan_others(parent, slot, branches_.at(branch).participation, inclusion);
    std::ranges::stable_sort(inclusion, std::greater{},
                             [](const Included& group) { return group.validators.size() + group.others; });
    if (state.epoch < config_.gloas_epoch && inclusion.size() > kAttestationsInBlock) inclusion.resize(kAttestationsInBlock);
    if (config_.mainnet) plan_repeats(parent, slot, inclusion);
    return inclusion;
}

// Validators without keys have attested to `parent` in every slot since it was made.
void Chain::plan_others(const Block& parent, Slot slot, std::uint64_t participation, Inclusion& inclusion) const {
    if (config_.others == 0 || participation == 0) return;
    const Epoch epoch = config_.epoch_of(slot);
    const Slot oldest = config_.first_slot(epoch.value > 0 ? epoch - 1 : epoch);
    for (Slot voted = std::max(parent.slot, oldest); voted < slot; ++voted) {
        ethereum::AttestationData data = attestation_data(parent.head_at_deadline(voted), voted);
        data.target = target(parent, data.target.epoch);  // they always count towards justification
        auto group = std::ranges::find(inclusion, data, &Included::data);
        if (group == inclusion.end()) group = inclusion.insert(group, Included{data, {}});
        group->others = config_.others_in(data.target.epoch) / config_.slots_per_epoch * participation / 100;
        group->others_percent = participation;
        group->others_committees = config_.max_committees_per_slot;
    }
}

// Mainnet's blocks also carry sparse aggregates of earlier slots, which add no new attester here.
void Chain::plan_repeats(const Block& parent, Slot slot, Inclusion& inclusion) const {
    SeededRandom random{draw("aggregates", {config_.seed, slot.value})};
    const std::uint64_t wanted = 1 + random.below(kAttestationsInBlock);
    for (Slot voted = slot - 1; inclusion.size() < wanted && voted > genesis().slot; voted = voted - 1) {
        const std::uint64_t committees = 1 + random.below(config_.max_committees_per_slot);
        inclusion.push_back({attestation_data(parent, voted), {}, 0, 2, committees});
    }
}

void Chain::include(const Block& parent, Slot slot, const Inclusion& inclusion, BranchState& state) const {
    auto previous = std::make_shared<Votes>(*state.previous);
    auto current = std::make_shared<Votes>(*state.current);
    for (const Included& group : inclusion) {
        const bool of_this_epoch = config_.epoch_of(group.data.slot) == state.epoch;
        include_group(parent, slot, group, of_this_epoch ? *current : *previous);
        (of_this_epoch ? state.others_current : state.others_previous) += group.others;
    }
    state.previous = std::move(previous);
    state.current = std::move(current);
}

void Chain::include_group(const Block& parent, Slot slot, const Included& group, Votes& votes) const {
    const ethereum::AttestationData& data = group.data;
    const Block& voted = ancestor(parent, data.slot);
    const bool right_target = data.target == target(parent, data.target.epoch);
    // From Gloas on the index says whether the block's payload has come, but for a block of the slot itself.
    const bool full = config_.epoch_of(data.slot) >= config_.gloas_epoch && voted.slot < data.slot && voted.payload;
    const bool right_head = right_target && data.beacon_block_root == voted.root && data.index.value == (full ? 1U : 0U);
    const auto distance =
        static_cast<std::uint16_t>(std::min<std::uint64_t>(slot - data.slot, std::numeric_limits<std::uint16_t>::max()));
    for (const std::uint32_t validator : group.validators) {
        Vote& vote = votes[validator - config_.first_index];
        if (vote.distance == 0) vote = {distance, right_target, right_head};
    }
}

void Chain::forget_votes_before(Slot slot) {
    // Blocks are added in the order of their slots but for side branches, which are as recent as the rest.
    for (; first_with_votes_ < blocks_.size() && blocks_[first_with_votes_].slot < slot; ++first_with_votes_) {
        blocks_[first_with_votes_].state.previous.reset();
        blocks_[first_with_votes_].state.current.reset();
    }
}

}  // namespace holdfast::sim
