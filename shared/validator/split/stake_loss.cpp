#include "shared/validator/split/stake_loss.hpp"

#include <algorithm>
#include <vector>

#include "shared/signing/safety_rule.hpp"

namespace holdfast::validator {

namespace {

// A proposer may include a poor aggregate, so a group counts as its best block.
constexpr std::size_t kGroupBlocks = 4;
// A node that started from a checkpoint reports every older slot as empty.
constexpr std::uint64_t kSlotsBeforeMax = 128;

struct BlockGroup {
    std::vector<Root> blocks;
    std::optional<Slot> unknown;  // the group is incomplete until this slot has been read
};

// The first `count` blocks from slot `from` to slot `to`, in either direction.
BlockGroup find_blocks(const KnownChain& chain, Slot from, Slot to, std::size_t count) {
    BlockGroup group;
    for (Slot slot = from; group.blocks.size() < count; slot = from < to ? slot + 1 : slot - 1) {
        const auto known = chain.roots.find(slot);
        if (known == chain.roots.end()) return {group.blocks, slot};
        if (const std::optional<Root>& root = known->second) group.blocks.push_back(*root);
        if (slot == to) break;
    }
    return group;
}

bool keeps_stake(std::uint64_t before, std::uint64_t after) { return 10 * after >= 9 * before; }

StakeStep compare_groups(const KnownChain& chain, const std::vector<Root>& before, const std::vector<Root>& after,
                         std::uint64_t seats) {
    std::uint64_t most_before = before.empty() ? seats : 0;
    std::optional<Root> unread_before;
    for (const Root& block : before) {
        const auto bits = chain.sync_bits.find(block);
        if (bits == chain.sync_bits.end()) unread_before = block;
        most_before = std::max(most_before, bits == chain.sync_bits.end() ? seats : bits->second);
    }
    std::optional<std::uint64_t> most_after;
    std::optional<Root> unread_after;
    for (const Root& block : after) {
        const auto bits = chain.sync_bits.find(block);
        if (bits != chain.sync_bits.end()) most_after = std::max(most_after.value_or(0), bits->second);
        if (bits == chain.sync_bits.end() && !unread_after) unread_after = block;
    }
    if (most_after && keeps_stake(most_before, *most_after)) return StakeResult{StakeResult::Kind::kKept};
    if (most_after && unread_before) return *unread_before;
    if (unread_after) return *unread_after;
    const std::uint64_t lost = most_before - most_after.value_or(0);
    return StakeResult{StakeResult::Kind::kLost, (100 * lost + most_before / 2) / std::max<std::uint64_t>(most_before, 1)};
}

}  // namespace

std::uint64_t count_other_signers(std::span<const std::uint8_t> bits, const std::set<std::uint64_t>& own_seats) {
    const std::uint64_t seats = 8 * bits.size();
    std::uint64_t others = 0;
    std::uint64_t signers = 0;
    for (std::uint64_t seat = 0; seat < seats; ++seat) {
        if (own_seats.contains(seat) && in_force(SafetyRule::kOwnSeatsAreLeftOut)) continue;
        ++others;
        signers += (bits[seat / 8] >> (seat % 8)) & 1U;
    }
    return others == 0 ? seats : signers * seats / others;
}

StakeStep next_step(const StakeTest& test, const KnownChain& chain) {
    const Slot common = test.common_slot.value_or(chain.head - std::min(chain.head.value, kSlotsBeforeMax));
    // A node that syncs again has yet to show which branch it follows.
    if (chain.head < common) return StakeResult{};
    if (chain.head - common < 2) return StakeResult{StakeResult::Kind::kNoBlocks};

    BlockGroup before;
    if (test.common_slot) {
        // First, so that the searches below do not run through a range that the node lacks.
        before = find_blocks(chain, common, common - std::min(common.value, kSlotsBeforeMax), 1);
        if (before.unknown) return *before.unknown;
        if (before.blocks.empty()) return StakeResult{};
    }
    // Each group is found with one more block, because the bits of the block after the common slot predate the split.
    const BlockGroup newest = find_blocks(chain, chain.head, common + 1, kGroupBlocks + 1);
    if (newest.unknown) return *newest.unknown;
    if (newest.blocks.size() < 2) return test.common_slot ? StakeResult{StakeResult::Kind::kNoBlocks} : StakeResult{};
    std::vector<Root> after;
    if (test.with_first_blocks && in_force(SafetyRule::kLaterLossIsNoSplit)) {
        const BlockGroup first = find_blocks(chain, common + 1, chain.head, kGroupBlocks + 1);
        if (first.unknown) return *first.unknown;
        after.assign(first.blocks.begin() + (in_force(SafetyRule::kNextBlockIsSkipped) ? 1 : 0), first.blocks.end());
    }
    after.insert(after.end(), newest.blocks.begin(), newest.blocks.end() - 1);
    if (test.common_slot) before = find_blocks(chain, common, common - std::min(common.value, kSlotsBeforeMax), kGroupBlocks);
    if (before.unknown) return *before.unknown;
    return compare_groups(chain, before.blocks, after, test.seats);
}

}  // namespace holdfast::validator
