// The part of SplitWatch that reads our chain, and compares it with the other instance's head or the accepted branch.
#include <utility>

#include "shared/base/log.hpp"
#include "shared/signing/safety_rule.hpp"
#include "shared/validator/split/split_watch.hpp"

namespace holdfast::validator {

Task<void> SplitWatch::run_tests() {
    for (;;) {
        co_await test_wanted_.wait_until(clock_, clock_.steady() + std::chrono::hours{1});
        const Heads current = heads();
        const std::optional<ethereum::AttestationData> first_use = first_use_;
        if (!store_.is_recovered()) continue;
        if (current == tested_ && tested_in_ == now() && (!first_use || first_use_tested_)) continue;
        first_use_tested_ = true;
        const std::uint64_t decisions = decisions_;
        const std::optional<Acceptance> accepted_there = other_.state().acceptance;
        const OtherReport report{current.theirs.has_value(), current.other_reports(),
                                 accepted_there.transform([](const Acceptance& one) { return one.at; })};
        std::vector<protection::ChainHead> spare_heads = head_.spare_heads();
        const StakeResult result = co_await test(current, first_use.has_value());
        const bool is_partial = co_await leaves_branch_untested(result, std::move(spare_heads));
        if (decisions != decisions_) {
            first_use_tested_ = false;
            test_wanted_.raise();
            continue;
        }
        if (!is_partial) rule_.on_test(result, report, chain_slot());
        if (result.kind == StakeResult::Kind::kUnreadable && result_.kind != result.kind && current.ours &&
            !rule_.state().acceptance)
            log_warn("Cannot test for a chain split: {}", reader_.problem());
        tested_ = current;
        tested_in_ = now();
        result_ = result;
        store();
        if (first_use && current.ours) co_await decide_first_use(*first_use, *current.ours, result);
        test_done_.notify_all();
    }
}

// An error if a request fails. If our nodes lack that part of the chain, a head before the common slot counts as on it: the
// other node is syncing again.
Task<Result<bool>> SplitWatch::is_on_our_chain(protection::ChainHead theirs) {
    const Result<bool> found = co_await reader_.contains(theirs.slot, theirs.root);
    if (!found && found.error().code == ErrorCode::kNotFound) co_return theirs.slot < rule_.state().common_slot;
    co_return found;
}

// After a reorg, the common slot may lie beyond the split, where the test would see no loss. A block that our nodes lack counts
// as lost. An error if a request fails.
Task<Result<void>> SplitWatch::check_common_block(Slot our_head) {
    for (;;) {
        const std::optional<Slot> shared = rule_.state().shared_slot();
        if (!shared || our_head < *shared || !in_force(SafetyRule::kCommonBlockIsChecked)) co_return success();
        // Of a common slot that was adopted from the other instance, only the number is known.
        Result<std::optional<Root>> root = rule_.state().common_root;
        if (!root.value()) root = co_await reader_.root_at(*shared);
        if (!root) co_return root.error();
        Result<bool> found = false;
        if (const std::optional<Root> block = root.value()) found = co_await reader_.contains(*shared, *block);
        if (!found && found.error().code != ErrorCode::kNotFound) co_return found.error();
        if (found ? found.value() : !in_force(SafetyRule::kLackingCommonBlockIsMissing)) co_return success();
        if (rule_.state().shared_slot() == shared) rule_.on_common_block_lost();
    }
}

Task<StakeResult> SplitWatch::test(Heads heads, bool for_first_use) {
    const StakeResult passed{StakeResult::Kind::kNoBlocks};
    if (!heads.ours) co_return StakeResult{};
    const protection::ChainHead ours = *heads.ours;
    if (const HoldState other = other_.state(); other.common_slot <= chain_slot()) rule_.on_other_state(other);
    reader_.follow(ours, head_.sources());
    if (heads.relay != Relay::kSole) relayed_common_.reset();
    if (rule_.state().acceptance) co_return co_await test_acceptance(heads, ours);
    // A reorg can bring a source from before the common slot that the other instance has never seen.
    const bool is_fresh_test = for_first_use || !tested_.ours;
    const bool is_believed = heads.relay == Relay::kConfirmed || (heads.relay == Relay::kSole && !rule_.state().hold);
    std::optional<Slot> followed;  // the other instance's head, if that is on our chain
    if (heads.theirs && heads.other_reports() && is_believed) {
        const protection::ChainHead theirs = *heads.theirs;
        // The usual case: our nodes were the first to import a block.
        if (!is_fresh_test && theirs.slot == rule_.state().shared_slot() && ours.slot == theirs.slot + 1) co_return passed;
        const Result<bool> found = co_await is_on_our_chain(theirs);
        if (!found) co_return StakeResult{};
        if (found.value()) followed = theirs.slot;
        if (followed && heads.relay == Relay::kConfirmed) rule_.on_common_head(theirs.slot, theirs.root);
        if (followed && heads.relay == Relay::kSole) relayed_common_ = theirs;
        if (theirs == ours) co_return passed;
    }
    const bool is_common_block = followed && followed >= rule_.state().common_slot;
    // A reorg must not make the test pass that ends a hold.
    if (!is_common_block && (rule_.in_doubt() || heads.other_reports() || for_first_use || (heads.theirs && is_fresh_test))) {
        const Result<void> checked = co_await check_common_block(ours.slot);
        if (!checked) co_return StakeResult{};
    }
    if (!rule_.needs_test(heads.other_reports() || for_first_use)) co_return passed;
    const bool was_unreadable = result_.kind == StakeResult::Kind::kUnreadable && tested_.ours == heads.ours;
    if (was_unreadable && tested_in_ == now() && !for_first_use) co_return StakeResult{};
    // The first blocks must not outweigh a loss: the other node may have restarted from a head long before the split.
    const bool has_shown_loss = rule_.state().hold && rule_.state().hold->lost_percent != 0;
    std::optional<Slot> common = is_common_block ? followed : rule_.state().shared_slot();
    if (const std::optional<protection::ChainHead> relayed = relayed_common_; relayed && relayed->slot > common) {
        const Result<bool> found = co_await reader_.contains(relayed->slot, relayed->root);
        if (found && found.value()) common = relayed->slot;
    }
    const StakeTest stake{common, followed && !has_shown_loss, nodes_.types()->preset().sync_committee_size};
    co_return co_await reader_.run(stake, rule_.state().common_slot.value_or(Slot{}));
}

// Passes if the acceptance covers our chain. Any other result counts as unreadable, so it permits no source at all.
Task<StakeResult> SplitWatch::test_acceptance(Heads heads, protection::ChainHead ours) {
    rule_.bind_acceptance(ours);
    const Acceptance acceptance = rule_.state().acceptance.value_or(Acceptance{});
    if (acceptance.head && in_force(SafetyRule::kAcceptanceNamesHead)) {
        const Result<bool> found = co_await reader_.contains(acceptance.head->slot, acceptance.head->root);
        if (!found || !found.value()) co_return StakeResult{};
    }
    for (const protection::ChainHead& block : acceptance.rejected) {
        if (!in_force(SafetyRule::kAcceptanceNamesOtherBranch)) break;
        const Result<bool> found = co_await reader_.contains(block.slot, block.root);
        if (!found || found.value()) co_return StakeResult{};
    }
    if (rule_.state().acceptance != acceptance) co_return StakeResult{};
    covered_head_ = ours;
    if (heads.theirs && heads.other_reports() && heads.relay == Relay::kConfirmed && acceptance.head &&
        heads.theirs->slot > acceptance.head->slot) {
        const protection::ChainHead theirs = *heads.theirs;
        const Result<bool> found = co_await reader_.contains(theirs.slot, theirs.root);
        if (found && found.value() && rule_.state().acceptance == acceptance) rule_.on_common_head(theirs.slot, theirs.root);
    }
    co_return StakeResult{StakeResult::Kind::kKept};
}

// With a low threshold, our head alternates between the branches of our own nodes. A test that passes on one of them must not
// end a critical hold.
Task<bool> SplitWatch::leaves_branch_untested(StakeResult result, std::vector<protection::ChainHead> spare_heads) {
    const std::optional<Hold> hold = rule_.state().hold;
    if (!result.has_passed() || !hold || !hold->is_critical(chain_slot())) co_return false;
    std::size_t elsewhere = 0;
    for (const protection::ChainHead& one : spare_heads) {
        const Result<bool> found = co_await reader_.contains(one.slot, one.root);
        if (found ? !found.value() : found.error().code != ErrorCode::kNotFound) ++elsewhere;
    }
    co_return elsewhere >= nodes_.threshold();
}

// A result counts only for a source of the tested chain. A chain that has an attestation's target has its source too.
Task<void> SplitWatch::decide_first_use(ethereum::AttestationData data, protection::ChainHead tested, StakeResult result) {
    const bool verified = rule_.other_has_verified(tested.root);
    if (!verified && !rule_.test_permits(result, data.source.epoch)) co_return;
    if (data.beacon_block_root != tested.root || head() != tested) {
        const Slot checkpoint = nodes_.spec().first_slot(data.target.epoch);
        Result<bool> has_target = true;
        if (data.beacon_block_root != tested.root) has_target = co_await reader_.contains(checkpoint, data.target.root);
        if (!has_target) co_return;
        // Our nodes may have changed branches while they were read.
        const Result<bool> unchanged = co_await reader_.confirm_head();
        if (!unchanged || !unchanged.value()) co_return;
        if (!has_target.value()) {
            // They have left the attestation's branch, unless the tested head was merely too old.
            if (tested.slot >= checkpoint && first_use_ == data) first_use_.reset();
            co_return;
        }
    }
    rule_.permit(data.source.epoch);
}

}  // namespace holdfast::validator
