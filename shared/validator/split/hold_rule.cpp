#include "shared/validator/split/hold_rule.hpp"

#include <algorithm>

#include "shared/signing/safety_rule.hpp"

namespace holdfast::validator {

namespace {

// Enough for ordinary reorgs, which must not cause the stricter test that a missing common block gets.
constexpr std::size_t kEarlierCommonBlocks = 4;
// Our nodes may lag, and an attestation can be included for two epochs.
constexpr std::size_t kOtherHeadsMax = 64;

}  // namespace

HoldRule::HoldRule(std::uint64_t slots_per_epoch, HoldState state) : slots_per_epoch_{slots_per_epoch}, state_{state} {
    if (state_.hold) lowest_refused_ = state_.first_new_source(slots_per_epoch_);
}

void HoldRule::on_common_head(Slot slot, const Root& root) {
    if (slot < state_.common_slot) return;
    // After a damaged file, the loss was measured against the whole committee.
    if (state_.hold && !state_.common_slot) state_.hold->lost_percent = 0;
    if (slot > state_.common_slot) {
        if (const std::optional<Slot> shared = state_.shared_slot()) earlier_.push_back({*shared, state_.common_root});
        if (earlier_.size() > kEarlierCommonBlocks) earlier_.erase(earlier_.begin());
        state_.suspended = false;
        state_.suspended_at = {};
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

bool HoldRule::needs_test(bool other_reports) const {
    if (state_.hold) return true;
    return state_.common_slot && !state_.suspended && (other_reports || !in_force(SafetyRule::kHoldNeedsReport));
}

void HoldRule::on_test(const StakeResult& result, bool other_reports, Slot now) {
    if (!needs_test(other_reports)) return;
    if (state_.hold || result.kind == StakeResult::Kind::kLost) last_held_ = now;
    if (result.kind == StakeResult::Kind::kUnreadable) return;
    // Our node may have been rewound to the common slot, and be about to import the same branch again.
    if (result.kind == StakeResult::Kind::kNoBlocks && !other_reports) return;
    if (result.kind != StakeResult::Kind::kLost) {
        if (!passed_test_ends_hold(now)) return;
        state_.hold.reset();
        postponed_since_.reset();
        return;
    }
    if (state_.hold && !other_reports && !in_force(SafetyRule::kHoldOutlastsSilence)) return state_.hold.reset();
    // A wait for this test counts. The clock may have been ahead when the hold began.
    const Slot since = state_.hold ? state_.hold->since : postponed_since_.value_or(now);
    set_hold(Hold{std::min(since, now), result.lost_percent}, now);
}

void HoldRule::set_hold(Hold hold, Slot now) {
    state_.hold = hold;
    last_held_ = now;
    lowest_refused_ = std::min(lowest_refused_, state_.first_new_source(slots_per_epoch_));
}

// Stake that returns to a critical hold proves nothing, because operators resync onto the majority. The other instance must
// have followed the blocks that showed the loss: its node may also have been late in reaching the last block before the split.
bool HoldRule::passed_test_ends_hold(Slot now) const {
    if (!state_.hold || !in_force(SafetyRule::kPassedTestEndsHold)) return false;
    const bool has_shown_loss = state_.common_slot && state_.hold->lost_percent != 0;
    if (!state_.hold->is_critical(now) || !has_shown_loss || state_.shared_slot() >= state_.hold->since) return true;
    return !in_force(SafetyRule::kCriticalHoldNeedsOther);
}

bool HoldRule::suspend(const HoldState& other, Slot now) {
    if (!state_.hold && !postponed_since_ && !other.suspended) return false;
    state_.hold.reset();
    postponed_since_.reset();
    state_.suspended = true;
    state_.suspended_at = other.suspended ? std::max(now, other.suspended_at + 1) : now;
    return true;
}

bool HoldRule::yield_to(const HoldState& other, Slot now) {
    if (!state_.suspended || !other.suspended || other.suspended_at < state_.suspended_at) return false;
    set_hold(Hold{now}, now);
    state_.suspended = false;
    state_.suspended_at = {};
    return true;
}

void HoldRule::on_other_head(const Root& root) {
    if (std::ranges::find(other_heads_, root) != other_heads_.end()) return;
    other_heads_.push_back(root);
    if (other_heads_.size() > kOtherHeadsMax) other_heads_.pop_front();
}

bool HoldRule::other_has_verified(const Root& root) const {
    return std::ranges::find(other_heads_, root) != other_heads_.end() && in_force(SafetyRule::kReportedBlockNeedsNoTest);
}

bool HoldRule::test_permits(const StakeResult& result, Epoch source) const {
    if (result.kind == StakeResult::Kind::kUnreadable || refuses(source)) return false;
    return result.kind != StakeResult::Kind::kLost || !is_new(source) || !in_force(SafetyRule::kFailedTestPostpones);
}

void HoldRule::permit(Epoch source) {
    permitted_ = std::max(source, permitted_);
    postponed_since_.reset();
}

void HoldRule::on_postponed(Slot now) {
    // The clock may have been ahead when the postponement began.
    const Hold wait{std::min(postponed_since_.value_or(now), now)};
    postponed_since_ = wait.since;
    if (!state_.hold && wait.is_critical(now)) set_hold(wait, now);
}

bool HoldRule::is_new(Epoch source) const { return source >= state_.first_new_source(slots_per_epoch_); }

bool HoldRule::refuses(Epoch source) const {
    return state_.hold && is_new(source) && in_force(SafetyRule::kHoldRefusesNewSource);
}

bool HoldRule::may_be_abandoned(Slot slot, Epoch source) const {
    return source >= lowest_refused_ && (state_.hold || (last_held_ && slot <= *last_held_));
}

bool HoldRule::needs_storing(const HoldState& stored) const {
    if (state_.hold.has_value() != stored.hold.has_value() || state_.suspended != stored.suspended) return true;
    if (state_.suspended_at != stored.suspended_at || state_.common_missing != stored.common_missing) return true;
    if (state_.hold || state_.suspended || !state_.common_slot || !stored.common_slot)
        return state_.common_slot != stored.common_slot;
    return state_.common_slot->value / slots_per_epoch_ != stored.common_slot->value / slots_per_epoch_;
}

}  // namespace holdfast::validator
