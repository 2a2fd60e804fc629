#include "distributed/duties/block_agreement.hpp"

#include <algorithm>
#include <utility>

#include "distributed/duties/shared_block.hpp"
#include "shared/base/offload.hpp"
#include "shared/duties/proposal/signed_block.hpp"
#include "shared/ethereum/ssz.hpp"

namespace holdfast::distributed {

using duties::BlockFault;
using duties::header_of;
using duties::is_from_builder;
using duties::MissedReason;
using duties::Proposal;

namespace {

ConsensusId block_at(Slot slot) { return {ConsensusKind::kBlock, slot}; }

}  // namespace

Task<bool> BlockAgreement::agree(std::shared_ptr<Proposal> proposal, Task<void> choose) {
    const Slot slot = proposal->duty.slot;
    const ethereum::ForkName fork = parts_.fork_of(slot);
    const ethereum::TypeTablePtr table = parts_.nodes.types();
    const ethereum::BlockTypes& types = table->of(fork);
    Consensus::Check check = [this, fork, table, proposal, expected = proposal->expectation()](std::uint64_t round,
                                                                                               const Octets& value) {
        const Result<SharedBlock> block = decode_shared(value, fork, table->of(fork));
        if (!block || is_slashable_(proposal->duty.key, header_of(block.value().block.block()))) return Validation::kBad;
        // Also set if we refused our own block for its fee recipient.
        const std::optional<duties::BlockParent>& our_parent = proposal->parent;
        const Octets* sent =
            fork >= ethereum::ForkName::kGloas ? consensus_.proposed_contents(block_at(proposal->duty.slot), round) : nullptr;
        if (sent == nullptr) return validate_shared(block.value(), expected, round, our_parent);
        const Result<SharedBlock> contents = decode_shared(*sent, fork, table->of(fork));
        if (!contents) return Validation::kBad;
        return validate_shared(block.value(), expected, round, our_parent, &contents.value().block);
    };
    Consensus::OnDecided on_decided = [proposal](const Octets& /*value*/) { proposal->settled = true; };
    const Consensus::Subscription subscription = consensus_.subscribe(block_at(slot), std::move(check), std::move(on_decided));
    co_await std::move(choose);
    // A single instance would sign it for lack of an alternative; here the peers have blocks too.
    if (proposal->best && proposal->best->verdict.fault == BlockFault::kForeignPayee) {
        proposal->report.miss(MissedReason::kNoBlock, 1,
                              "refused the block from this node's beacon nodes: " + proposal->best->verdict.detail);
        proposal->report.what.clear();
        proposal->best.reset();
        consensus_.propose(block_at(slot), {});
    }
    if (proposal->best) {
        const beacon::ProducedBlock& ours = proposal->best->block;
        // The payload of a builder block is known only to its relays.
        auto encode = [&ours, &types] {
            Octets contents = is_from_builder(ours) ? Octets{} : encode_shared({ours, false});
            return std::pair{encode_shared(light_form(ours, types)), std::move(contents)};
        };
        std::pair<Octets, Octets> encoded = co_await offload(workers_, encode, kChosenBlockUrgency);
        consensus_.propose(block_at(slot), std::move(encoded.first), std::move(encoded.second));
    }
    const std::optional<Octets> value = co_await consensus_.await_decision(block_at(slot), proposal->end);
    if (!value) {
        if (proposal->best) proposal->report.miss(MissedReason::kNoBlock, 1, "too few DV peers agreed on a block");
        co_return false;
    }
    Result<SharedBlock> agreed = decode_shared(*value, fork, types);
    if (!agreed) {
        proposal->report.miss(MissedReason::kNoBlock, 1,
                              "cannot decode the block that the DV peers decided on: " + agreed.error().message);
        co_return false;
    }
    // The lack of a block of our own no longer counts as a miss.
    proposal->report.missed.clear();
    const ethereum::BeaconBlockHeader header = header_of(agreed.value().block.block());
    const Root root = ethereum::ssz::hash_tree_root(header);
    if (proposal->best && proposal->root == root) co_return true;
    const std::string refusal = why_refused(agreed.value(), proposal->expectation());
    if (!refusal.empty()) {
        proposal->report.miss(MissedReason::kNoBlock, 1, "refused the block that the peers decided on: " + refusal);
        co_return false;
    }
    const bool by_builder =
        fork >= ethereum::ForkName::kGloas ? is_from_builder(agreed.value().block) : agreed.value().by_builder;
    std::erase_if(peer_blocks_, [slot](const auto& entry) { return entry.first + Consensus::kSlotsKept < slot; });
    peer_blocks_[slot].by_builder = by_builder;
    proposal->best.emplace().block = std::move(agreed).value().block;
    proposal->best->block.builder_url.clear();  // our beacon nodes must not contact an address that a peer names
    proposal->header = header;
    proposal->root = root;
    proposal->report.what = "block " + to_short_hex(root) + " from a DV peer";
    co_return true;
}

// The peer that produced the block publishes it first. We publish it too, unless it is in the chain by the time its contents
// arrive. A builder block has no contents to wait for. False if there is nothing to publish.
Task<bool> BlockAgreement::wait_for_contents(Proposal& proposal, duties::Agreement::WaitForInclusion wait_for_inclusion) {
    const Slot slot = proposal.duty.slot;
    const auto peer_block = peer_blocks_.find(slot);
    if (peer_block == peer_blocks_.end()) co_return true;
    const bool by_builder = peer_block->second.by_builder;
    const ethereum::ForkName fork = parts_.fork_of(slot);
    const ethereum::TypeTablePtr table = parts_.nodes.types();
    if (by_builder) {
        const bool in_chain = co_await wait_for_inclusion(parts_.clock.steady() + retry_);
        if (!in_chain) co_return true;
    }
    const Consensus::ContentsCheck fits = contents_of(proposal.root, fork, table);
    // From Gloas on the payload is signed after the block, and reaches the threshold only if each peer has it.
    const bool payload_follows = fork >= ethereum::ForkName::kGloas && !is_from_builder(proposal.best->block);
    const auto known_head = proposal.expectation().known_head;
    bool known = by_builder;
    while (parts_.clock.steady() < proposal.end) {
        known = known || known_head(proposal.root);
        if (known && !payload_follows) break;
        const SteadyTime step_end = std::min(proposal.end, parts_.clock.steady() + retry_);
        const std::optional<Octets> contents = co_await consensus_.contents(block_at(slot), fits, step_end);
        if (!contents) continue;
        auto decode = [&] { return decode_shared(*contents, fork, table->of(fork)).value().block; };
        beacon::ProducedBlock full_block = co_await offload(workers_, decode, kChosenBlockUrgency);
        full_block.builder_url.clear();
        proposal.best->block = std::move(full_block);
        co_return true;
    }
    if (known) {
        proposal.report.done = 1;
        proposal.report.block = proposal.root;
    } else {
        proposal.report.miss(MissedReason::kPublishFailed, 1, "a DV peer produced the block, and it is not in the chain");
    }
    co_return false;
}

Result<void> BlockAgreement::check_payload(const Proposal& proposal) const {
    if (!peer_blocks_.contains(proposal.duty.slot)) return success();
    const duties::BlockVerdict verdict = duties::judge_block(proposal.best->block, proposal.expectation());
    if (verdict.fault < BlockFault::kForeignPayee) return success();
    return failure(ErrorCode::kRefused, "refused the payload of a peer's block: " + verdict.detail);
}

}  // namespace holdfast::distributed
