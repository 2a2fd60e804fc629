#include "shared/validator/clock/block_times.hpp"

#include <algorithm>
#include <iterator>

#include "shared/validator/clock/clock_comparison.hpp"

namespace holdfast::validator {

namespace {

constexpr std::size_t kBlocksKept = 8;
// How many of the counted blocks are checked for arriving early, and for arriving late.
constexpr std::size_t kBlocksCheckedForEarly = 2;
constexpr std::size_t kBlocksCheckedForLate = 4;

}  // namespace

void BlockTimes::announced(std::size_t node, Slot slot, const ethereum::SlotClock& slots, SteadyTime at) {
    const auto older = std::ranges::find_if(blocks_, [slot](const Block& block) { return block.slot <= slot; });
    const bool known = older != blocks_.end() && older->slot == slot;
    const WallTime start = slots.start_of(slot);
    const auto block = known ? older : blocks_.insert(older, Block{slot, start, slots.start_of(slot + 1) - start, {}, at});
    if (block->nodes.size() < nodes_ && block->nodes.insert(node).second) block->at = at;
    if (blocks_.size() > kBlocksKept) evict_one();
}

// Evicts blocks with too few announcements first, except the newest, which may still get more.
void BlockTimes::evict_one() {
    const auto counts = [this](const Block& block) { return block.nodes.size() >= nodes_; };
    auto last = std::prev(blocks_.end());
    auto unconfirmed = last;
    while (unconfirmed != blocks_.begin() && counts(*unconfirmed)) --unconfirmed;
    blocks_.erase(unconfirmed == blocks_.begin() ? last : unconfirmed);
}

bool BlockTimes::is_plausible(WallOffset offset) const {
    std::size_t seen = 0;
    std::size_t late = 0;
    for (const Block& block : blocks_) {
        if (block.nodes.size() < nodes_) continue;
        const Duration into_slot = WallTime{block.at.time_since_epoch() + offset} - block.slot_start;
        if (seen < kBlocksCheckedForEarly && into_slot < -kClockDisparityMax) return false;
        if (into_slot >= block.slot_duration / 2) ++late;
        if (++seen == kBlocksCheckedForLate) break;
    }
    return seen == 0 || late < seen;
}

bool BlockTimes::accepts_step(WallOffset set, WallOffset before) const {
    if (!is_plausible(before)) return true;
    if (!is_plausible(set)) return false;
    // After this machine was paused, the newest blocks are late by any clock.
    const auto known = std::ranges::find_if(blocks_, [this](const Block& block) { return block.nodes.size() >= nodes_; });
    return known == blocks_.end() || std::chrono::abs(set - before) < known->slot_duration / 2 + kClockDisparityMax;
}

}  // namespace holdfast::validator
