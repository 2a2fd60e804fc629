// The common slot, the hold, the acceptance and a source's first use under invariant S6 (docs/concepts/chain-splits.md). Pure.
#pragma once

#include <cstdint>
#include <deque>
#include <optional>
#include <vector>

#include "shared/protection/witness.hpp"
#include "shared/validator/split/stake_loss.hpp"

namespace holdfast::validator {

struct Hold {
    // A younger hold may come from a few poor sync aggregates or a slow node, and needs no operator.
    static constexpr std::uint64_t kCriticalSlots = 8;

    Slot since{};
    std::uint64_t lost_percent{0};  // 0 until a test has failed

    [[nodiscard]] bool is_critical(Slot now) const { return now >= since && now - since >= kCriticalSlots; }
    friend bool operator==(const Hold&, const Hold&) = default;
};

// The operator's choice. It covers a chain whose newest block up to the slot of `head` is that block, and that has none of the
// `rejected` blocks.
struct Acceptance {
    Slot at{};                                    // orders the acceptances of the two instances
    std::optional<protection::ChainHead> head{};  // not in a heartbeat, nor in a file of version 1
    std::vector<protection::ChainHead> rejected{};
    friend bool operator==(const Acceptance&, const Acceptance&) = default;
};

// What survives a restart. A hold without a common slot refuses every source.
struct HoldState {
    std::optional<Slot> common_slot{};
    std::optional<Hold> hold{};
    std::optional<Acceptance> acceptance{};  // with a hold: our chain is not known to be the accepted one
    std::optional<Root> common_root{};       // unknown if the common slot came from the other instance
    bool common_missing{false};              // our chain lacks that block, after a deep reorg or a checkpoint sync

    // The last slot of our chain that the other instance is known to have followed.
    [[nodiscard]] std::optional<Slot> shared_slot() const { return common_missing ? std::nullopt : common_slot; }
    // The first epoch whose last slot exceeds the shared slot.
    [[nodiscard]] Epoch first_new_source(std::uint64_t slots_per_epoch) const {
        const std::optional<Slot> shared = shared_slot();
        return Epoch{shared ? (shared->value + 1) / slots_per_epoch : 0};
    }
    friend bool operator==(const HoldState&, const HoldState&) = default;
};

// What the other instance said when a test began.
struct OtherReport {
    bool has_head{false};
    bool reports{false};  // that head is no newer than ours
    std::optional<Slot> accepted_at{};
};

class HoldRule {
public:
    // `is_lone_copy`: only one protector has the hold. Any passed test ends it, and it is not stored again.
    HoldRule(std::uint64_t slots_per_epoch, HoldState state, bool is_lone_copy = false);

    // A block that the other instance has reported is on our chain. If it is newer than the accepted one, the acceptance ends.
    void on_common_head(Slot slot, const Root& root);
    // Our chain lacks the common block. An earlier one takes its place, and must be checked in turn; or else it is missing.
    void on_common_block_lost();
    // The other instance's common slot is adopted if we have none.
    void on_other_state(const HoldState& other);
    // A protector has responded late with a hold or an acceptance of an earlier process.
    void on_late_copy(const HoldState& copy, bool is_lone_copy, Slot now);

    // A test is due that has not passed. If that outlasts its slot, it is a hold.
    void on_doubt(Slot now);
    // An attestation was postponed for that test.
    void on_postponed(Slot now);
    [[nodiscard]] bool in_doubt() const { return doubt_since_ || state_.hold; }
    // Whether a test could begin or end a hold.
    [[nodiscard]] bool needs_test(bool other_reports) const;
    // With an acceptance, the test is whether it covers our chain.
    void on_test(const StakeResult& result, const OtherReport& other, Slot now);

    // What the operator would accept with this head. `other_has_head`: by its current heartbeat.
    [[nodiscard]] Acceptance offer(protection::ChainHead head, bool other_has_head, Slot now) const;
    void accept(Acceptance offered, const HoldState& other, Slot now);
    // An acceptance of version 1 names no block, and is bound to the first head after the upgrade.
    void bind_acceptance(const protection::ChainHead& head);
    // Only the operator's last choice counts. Returns true if that was the other branch, and our acceptance has become a hold.
    bool yield_to(const HoldState& other, Slot now);

    // The other instance's nodes have verified this block, and so every source that its chain has justified.
    void on_other_head(const protection::ChainHead& head);
    // Never with an acceptance: both instances may be on the rejected branch.
    [[nodiscard]] bool other_has_verified(const Root& root) const;
    // Whether this result, which on_test() has seen, permits the first use of a source that the tested chain has.
    [[nodiscard]] bool test_permits(const StakeResult& result, Epoch source) const;
    // A validator can still attest on the valid branch after any source up to a permitted one.
    [[nodiscard]] bool is_permitted(Epoch source) const { return source <= permitted_; }
    void permit(Epoch source);

    // Whether the epoch may have been justified by blocks that the other instance has not followed.
    [[nodiscard]] bool is_new(Epoch source) const;
    // A young hold that has shown no loss refuses nothing by itself, because each first use waits for a test anyway.
    [[nodiscard]] bool refuses(Epoch source, Slot now) const;
    // Whether attestation data may have a source that a hold refused, from a branch that our nodes have left since.
    [[nodiscard]] bool may_be_abandoned(Slot slot, Epoch source) const;
    [[nodiscard]] const HoldState& state() const { return state_; }
    [[nodiscard]] bool may_be_stored() const { return !state_.hold || !is_lone_copy_; }
    // Whether the state should replace `stored`: at each change of the hold or the acceptance, and otherwise once per epoch.
    [[nodiscard]] bool needs_storing(const HoldState& stored) const;

private:
    struct CommonBlock {
        Slot slot;
        std::optional<Root> root;
    };

    std::uint64_t slots_per_epoch_;
    HoldState state_;
    bool is_lone_copy_;
    std::vector<CommonBlock> earlier_;               // the predecessors of the common block, oldest first
    std::deque<protection::ChainHead> other_heads_;  // oldest first
    Epoch permitted_{};                              // every branch has the genesis checkpoint
    std::optional<Slot> doubt_since_;
    // Of the holds of this process that have refused a source.
    std::optional<Slot> last_held_;
    Epoch lowest_refused_{kFarFutureEpoch};

    void set_hold(Hold hold, Slot now);
    void note_refusal(Slot now);
    void on_passed_test(const StakeResult& result, const OtherReport& other, Slot now);
    [[nodiscard]] bool passed_test_ends_hold(Slot now) const;
};

}  // namespace holdfast::validator
