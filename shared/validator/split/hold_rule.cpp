#include "shared/validator/split/hold_rule.hpp"

#include <algorithm>
#include <utility>

#include "shared/signing/safety_rule.hpp"

namespace holdfast::validator {

namespace {

// Enough for ordinary reorgs, which must not cause the stricter test that a missing common block gets.
constexpr std::size_t kEarlierCommonBlocks = 4;
// Our nodes may lag, and an attestation can be included for two epochs.
constexpr std::size_t kOtherHeadsMax = 64;

}  // namespace

HoldRule::HoldRule(std::uint64_t slots_per_epoch, HoldState state, bool is_lone_copy)
    : slots_per_epoch_{slots_per_epoch}, state_{std::move(state)}, is_lone_copy_{is_lone_copy} {
    if (state_.hold) lowest_refused_ = state_.first_new_source(slots_per_epoch_);
}

void HoldRule::on_common_head(Slot slot, const Root& root) {
    if (slot < state_.common_slot) return;
    // Without a common slot, the loss was measured against the whole committee.
    if (state_.hold && !state_.common_slot) state_.hold->lost_percent = 0;
    if (const std::optional<Slot> shared = state_.shared_slot(); shared && slot > *shared) {
        earlier_.push_back({*shared, state_.common_root});
        if (earlier_.size() > kEarlierCommonBlocks) earlier_.erase(earlier_.begin());
    }
    if (state_.acceptance && state_.acceptance->head && slot > state_.acceptance->head->slot) {
        state_.acceptance.reset();
        state_.hold.reset();
    }
    state_.common_slot = slot;
    state_.common_root = root;
    state_.common_missing = false;
}

void HoldRule::on_common_block_lost() {
    if (earlier_.empty() || !in_force(SafetyRule::kEarlierCommonBlockApplies)) {
        state_.common_missing = true;
        return;
    }
    state_.common_slot = earlier_.back().slot;
    state_.common_root = earlier_.back().root;
    earlier_.pop_back();
}

void HoldRule::on_other_state(const HoldState& other) {
    if (!state_.common_slot) state_.common_slot = other.shared_slot();
}

void HoldRule::on_late_copy(const HoldState& copy, bool is_lone_copy, Slot now) {
    // An acceptance of this process is newer than any copy, and one of an earlier process has been confirmed.
    if (state_.acceptance) return;
    if (copy.acceptance && copy.acceptance->head && state_.shared_slot() <= copy.acceptance->head->slot) {
        on_other_state(copy);
        state_.acceptance = copy.acceptance;
        is_lone_copy_ = false;
    }
    if (!copy.hold || state_.shared_slot() >= copy.hold->since) return;
    if (state_.hold && !is_lone_copy_ && (is_lone_copy || state_.hold->since <= copy.hold->since)) return;
    on_other_state(copy);
    set_hold(*copy.hold, now);
    is_lone_copy_ = is_lone_copy;
}

void HoldRule::on_doubt(Slot now) {
    // The clock may have been ahead when the doubt began.
    const Slot since = std::min(doubt_since_.value_or(now), now);
    doubt_since_ = since;
    if (!state_.hold && now > since) set_hold(Hold{since}, now);
}

void HoldRule::on_postponed(Slot now) {
    if (!state_.hold) set_hold(Hold{std::min(doubt_since_.value_or(now), now)}, now);
}

bool HoldRule::needs_test(bool other_reports) const {
    if (state_.hold || state_.acceptance) return true;
    return state_.common_slot && (other_reports || doubt_since_ || !in_force(SafetyRule::kHoldNeedsReport));
}

void HoldRule::on_test(const StakeResult& result, const OtherReport& other, Slot now) {
    if (state_.hold && (state_.hold->lost_percent != 0 || state_.hold->is_critical(now))) note_refusal(now);
    if (result.has_passed()) return on_passed_test(result, other, now);
    if (result.kind == StakeResult::Kind::kUnreadable || !needs_test(other.reports)) return;
    if (state_.hold && !other.reports && !in_force(SafetyRule::kHoldOutlastsSilence)) {
        doubt_since_.reset();
        return state_.hold.reset();
    }
    const bool stays_lone = is_lone_copy_ && state_.hold && !other.reports;
    // The clock may have been ahead when the hold began.
    const Slot since = state_.hold ? state_.hold->since : doubt_since_.value_or(now);
    set_hold(Hold{std::min(since, now), result.lost_percent}, now);
    is_lone_copy_ = stays_lone;
}

void HoldRule::on_passed_test(const StakeResult& result, const OtherReport& other, Slot now) {
    doubt_since_.reset();
    // The operator's choice outweighs the stake that follows our chain.
    const bool is_rejected = result.kind == StakeResult::Kind::kKept && !state_.acceptance && other.accepted_at &&
                             state_.shared_slot() <= *other.accepted_at && in_force(SafetyRule::kAcceptanceBindsOther);
    if (is_rejected) {
        if (!state_.hold || !state_.hold->is_critical(now))
            set_hold(Hold{now - std::min(now.value, Hold::kCriticalSlots)}, now);
        return;
    }
    if (!state_.hold) return;
    // Our node may have been rewound to the common slot, and be about to import the same branch again.
    const bool is_watched = state_.hold->lost_percent == 0 ? other.has_head : other.reports;
    if (result.kind == StakeResult::Kind::kNoBlocks && !is_watched) return;
    if (passed_test_ends_hold(now)) state_.hold.reset();
}

void HoldRule::set_hold(Hold hold, Slot now) {
    if (hold.lost_percent == 0 && !in_force(SafetyRule::kDoubtOutlastsSilence)) return;
    state_.hold = hold;
    is_lone_copy_ = false;
    if (hold.lost_percent != 0 || hold.is_critical(now)) note_refusal(now);
}

void HoldRule::note_refusal(Slot now) {
    last_held_ = now;
    lowest_refused_ = std::min(lowest_refused_, state_.first_new_source(slots_per_epoch_));
}

// Stake that returns to a critical hold proves nothing, because operators resync onto the majority. The other instance must
// have followed the blocks that were in doubt: its node may also have been late in reaching the last block before the split.
bool HoldRule::passed_test_ends_hold(Slot now) const {
    if (!state_.hold || !in_force(SafetyRule::kPassedTestEndsHold)) return false;
    if (state_.acceptance || (is_lone_copy_ && in_force(SafetyRule::kLoneCopyEndsByTest))) return true;
    if (!state_.hold->is_critical(now) || state_.shared_slot() >= state_.hold->since) return true;
    return !in_force(SafetyRule::kCriticalHoldNeedsOther);
}

// A node that rejects a block often stays on its parent, whose descendants include the other branch. The other instance's
// newer heads name that branch: the first one, and the last one in case the first was orphaned. If they are unknown, every
// block that our nodes lack by now is rejected instead.
Acceptance HoldRule::offer(protection::ChainHead head, bool other_has_head, Slot now) const {
    Acceptance offered;
    for (const protection::ChainHead& theirs : other_heads_) {
        if (theirs.slot <= head.slot) continue;
        if (offered.rejected.size() == 2) offered.rejected.pop_back();
        offered.rejected.push_back(theirs);
    }
    if (offered.rejected.empty() && !other_has_head && head.slot + 1 < now) head.slot = now - 1;
    offered.head = head;
    return offered;
}

void HoldRule::accept(Acceptance offered, const HoldState& other, Slot now) {
    offered.at = other.acceptance ? std::max(now, other.acceptance->at + 1) : now;
    state_.acceptance = std::move(offered);
    state_.hold.reset();
    doubt_since_.reset();
}

void HoldRule::bind_acceptance(const protection::ChainHead& head) {
    if (state_.acceptance && !state_.acceptance->head) state_.acceptance->head = head;
}

bool HoldRule::yield_to(const HoldState& other, Slot now) {
    if (!state_.acceptance || !other.acceptance || other.acceptance->at < state_.acceptance->at) return false;
    state_.acceptance.reset();
    set_hold(state_.hold.value_or(Hold{now}), now);
    return true;
}

void HoldRule::on_other_head(const protection::ChainHead& head) {
    if (std::ranges::contains(other_heads_, head)) return;
    other_heads_.push_back(head);
    if (other_heads_.size() <= kOtherHeadsMax) return;
    // The first block after the common one stays, because it names the other branch.
    const bool keeps_first = state_.common_slot && other_heads_.front().slot > *state_.common_slot;
    other_heads_.erase(other_heads_.begin() + (keeps_first ? 1 : 0));
}

bool HoldRule::other_has_verified(const Root& root) const {
    return !state_.acceptance && std::ranges::contains(other_heads_, root, &protection::ChainHead::root) &&
           in_force(SafetyRule::kReportedBlockNeedsNoTest);
}

bool HoldRule::test_permits(const StakeResult& result, Epoch source) const {
    if (result.kind == StakeResult::Kind::kUnreadable) return false;
    if (state_.hold && is_new(source) && in_force(SafetyRule::kHoldRefusesNewSource)) return false;
    return result.kind != StakeResult::Kind::kLost || !is_new(source) || !in_force(SafetyRule::kFailedTestPostpones);
}

void HoldRule::permit(Epoch source) { permitted_ = std::max(source, permitted_); }

bool HoldRule::is_new(Epoch source) const { return source >= state_.first_new_source(slots_per_epoch_); }

bool HoldRule::refuses(Epoch source, Slot now) const {
    return state_.hold && (state_.hold->lost_percent != 0 || state_.hold->is_critical(now)) && is_new(source) &&
           in_force(SafetyRule::kHoldRefusesNewSource);
}

bool HoldRule::may_be_abandoned(Slot slot, Epoch source) const {
    return source >= lowest_refused_ && (state_.hold || (last_held_ && slot <= *last_held_));
}

bool HoldRule::needs_storing(const HoldState& stored) const {
    if (state_.hold != stored.hold || state_.acceptance != stored.acceptance) return true;
    if (state_.common_missing != stored.common_missing) return true;
    if (state_.hold || state_.acceptance || !state_.common_slot || !stored.common_slot)
        return state_.common_slot != stored.common_slot;
    return state_.common_slot->value / slots_per_epoch_ != stored.common_slot->value / slots_per_epoch_;
}

}  // namespace holdfast::validator
