// The common slot, the hold and a source's first use under invariant S6 (docs/concepts/chain-splits.md). Pure.
#pragma once

#include <cstdint>
#include <deque>
#include <optional>
#include <vector>

#include "shared/validator/split/stake_loss.hpp"

namespace holdfast::validator {

struct Hold {
    // A younger hold may come from a few poor sync aggregates, and needs no operator.
    static constexpr std::uint64_t kCriticalSlots = 8;

    Slot since{};
    std::uint64_t lost_percent{0};  // 0 until a test has failed

    [[nodiscard]] bool is_critical(Slot now) const { return now >= since && now - since >= kCriticalSlots; }
    friend bool operator==(const Hold&, const Hold&) = default;
};

// What survives a restart. A hold without a common slot stands for a damaged file, and refuses every source.
struct HoldState {
    std::optional<Slot> common_slot{};
    std::optional<Hold> hold{};
    bool suspended{false};              // by the operator, until the common slot rises
    Slot suspended_at{};                // orders the suspensions of the two instances
    std::optional<Root> common_root{};  // unknown if the common slot came from the other instance
    bool common_missing{false};         // our chain lacks that block, after a deep reorg or a checkpoint sync

    // The last slot of our chain that the other instance is known to have followed.
    [[nodiscard]] std::optional<Slot> shared_slot() const { return common_missing ? std::nullopt : common_slot; }
    // The first epoch whose last slot exceeds the shared slot.
    [[nodiscard]] Epoch first_new_source(std::uint64_t slots_per_epoch) const {
        const std::optional<Slot> shared = shared_slot();
        return Epoch{shared ? (shared->value + 1) / slots_per_epoch : 0};
    }
    friend bool operator==(const HoldState&, const HoldState&) = default;
};

class HoldRule {
public:
    HoldRule(std::uint64_t slots_per_epoch, HoldState state);

    // A head that the other instance reports was found on our chain.
    void on_common_head(Slot slot, const Root& root);
    // Our chain lacks the common block. An earlier one takes its place, and must be checked in turn; or else it is missing.
    void on_common_block_lost();
    // The other instance's common slot replaces one that was lost with the data directory.
    void on_other_state(const HoldState& other);
    // Whether a test could begin or end a hold.
    [[nodiscard]] bool needs_test(bool other_reports) const;
    void on_test(const StakeResult& result, bool other_reports, Slot now);
    // False if there is no hold, no postponed source and no suspension of the other instance to overrule.
    bool suspend(const HoldState& other, Slot now);
    // Only the operator's last choice counts. Returns true if that was the other branch, and our suspension has become a hold.
    bool yield_to(const HoldState& other, Slot now);

    // The other instance's nodes have verified this block, and so every source that its chain has justified.
    void on_other_head(const Root& root);
    [[nodiscard]] bool other_has_verified(const Root& root) const;
    // Whether this result, which on_test() has seen, permits the first use of a source that the tested chain has.
    [[nodiscard]] bool test_permits(const StakeResult& result, Epoch source) const;
    // A validator can still attest on the valid branch after any source up to a permitted one.
    [[nodiscard]] bool is_permitted(Epoch source) const { return source <= permitted_ || state_.suspended; }
    void permit(Epoch source);
    // A source still waits for its test. After eight slots, that is a critical hold, which any passed test ends.
    void on_postponed(Slot now);
    void end_postponement() { postponed_since_.reset(); }

    // Whether the epoch may have been justified by blocks that the other instance has not followed.
    [[nodiscard]] bool is_new(Epoch source) const;
    [[nodiscard]] bool refuses(Epoch source) const;
    // Whether attestation data may have a source that a hold refused, from a branch that our nodes have left since.
    [[nodiscard]] bool may_be_abandoned(Slot slot, Epoch source) const;
    [[nodiscard]] const HoldState& state() const { return state_; }
    // Whether the state should replace `stored`: at each change of the hold, and otherwise once per epoch.
    [[nodiscard]] bool needs_storing(const HoldState& stored) const;

private:
    struct CommonBlock {
        Slot slot;
        std::optional<Root> root;
    };

    std::uint64_t slots_per_epoch_;
    HoldState state_;
    std::vector<CommonBlock> earlier_;  // the predecessors of the common block, oldest first
    std::deque<Root> other_heads_;      // oldest first
    Epoch permitted_{};                 // every branch has the genesis checkpoint
    std::optional<Slot> postponed_since_;
    // Of the holds of this process.
    std::optional<Slot> last_held_;
    Epoch lowest_refused_{kFarFutureEpoch};

    void set_hold(Hold hold, Slot now);
    [[nodiscard]] bool passed_test_ends_hold(Slot now) const;
};

}  // namespace holdfast::validator
