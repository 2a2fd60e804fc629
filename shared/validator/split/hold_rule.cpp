#include "shared/validator/split/hold_rule.hpp"

#include <algorithm>

#include "shared/signing/safety_rule.hpp"

namespace holdfast::validator {

namespace {

// Enough for ordinary reorgs, which must not cause the stricter test that a missing common block gets.
constexpr std::size_t kEarlierCommonBlocks = 4;

}  // namespace

HoldRule::HoldRule(std::uint64_t slots_per_epoch, HoldState state) : slots_per_epoch_{slots_per_epoch}, state_{state} {
    if (state_.hold) lowest_refused_ = state_.first_new_source(slots_per_epoch_);
}

void HoldRule::on_common_head(Slot slot, const Root& root) {
    if (slot < state_.common_slot) return;
    if (slot > state_.common_slot) {
        if (const std::optional<Slot> shared = state_.shared_slot()) earlier_.push_back({*shared, state_.common_root});
        if (earlier_.size() > kEarlierCommonBlocks) earlier_.erase(earlier_.begin());
        state_.suspended = false;
        state_.suspended_at = {};
    }
    state_.common_slot = slot;
    state_.common_root = root;
    state_.common_missing = common_slot_fell_ = false;
}

bool HoldRule::on_block_in_common_slot(const std::optional<Root>& root) {
    if (root && root == state_.common_root.value_or(*root)) return false;
    if (earlier_.empty()) {
        state_.common_missing = true;
        return false;
    }
    state_.common_slot = earlier_.back().slot;
    state_.common_root = earlier_.back().root;
    earlier_.pop_back();
    common_slot_fell_ = true;
    return true;
}

bool HoldRule::lost_common_block(Slot head) const {
    return state_.common_missing || common_slot_fell_ || head < state_.common_slot;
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
    if (result.kind != StakeResult::Kind::kLost) return state_.hold.reset();
    if (state_.hold && !other_reports && !in_force(SafetyRule::kHoldOutlastsSilence)) return state_.hold.reset();
    // The clock may have been ahead when the hold began.
    state_.hold = Hold{state_.hold ? std::min(state_.hold->since, now) : now, result.lost_percent};
    lowest_refused_ = std::min(lowest_refused_, state_.first_new_source(slots_per_epoch_));
}

bool HoldRule::suspend(const HoldState& other, Slot now) {
    if (!state_.hold && !other.suspended) return false;
    state_.hold.reset();
    state_.suspended = true;
    state_.suspended_at = other.suspended ? std::max(now, other.suspended_at + 1) : now;
    return true;
}

bool HoldRule::yield_to(const HoldState& other, Slot now) {
    if (!state_.suspended || !other.suspended || other.suspended_at < state_.suspended_at) return false;
    state_.hold = Hold{now};
    state_.suspended = false;
    state_.suspended_at = {};
    last_held_ = now;
    lowest_refused_ = std::min(lowest_refused_, state_.first_new_source(slots_per_epoch_));
    return true;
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
