#include "shared/validator/clock/clock_comparison.hpp"

#include <algorithm>
#include <cmath>
#include <utility>

namespace holdfast::validator {

namespace {

// The maximum age of a node's state.
constexpr Duration kStateAge = std::chrono::seconds{2};
// How far the head of a node that reports a sync distance of 0 may be behind while blocks arrive.
constexpr std::uint64_t kEmptySlotsMax = 8;

std::string describe_offset(const char* direction, std::vector<std::pair<std::uint64_t, Slot>> off, std::size_t nodes,
                            Slot ours, Duration slot) {
    const auto middle = off.begin() + static_cast<std::ptrdiff_t>(off.size() / 2);
    std::ranges::nth_element(off, middle);
    const auto seconds = std::llround(to_ms(slot) / 1000 * static_cast<double>(middle->first));
    return "the system clock is about " + std::to_string(seconds) + " s " + direction + ": it is at slot " + to_string(ours) +
           ", but " + std::to_string(off.size()) + " of " + std::to_string(nodes) + " synced beacon nodes are at slot " +
           to_string(middle->second);
}

}  // namespace

std::size_t nodes_to_refute_clock(std::size_t nodes, std::size_t threshold) {
    const std::size_t needed = std::min(nodes, threshold);
    return std::max(needed, nodes - needed + 1);
}

ClockError compare_clocks(const std::vector<beacon::NodeState>& nodes, std::size_t threshold, const ethereum::SlotClock& slots,
                          WallTime now, std::optional<Slot> new_block) {
    const Duration slot = slots.start_of(Slot{1}) - slots.start_of(Slot{0});
    const std::uint64_t tolerance = 1 + static_cast<std::uint64_t>(kStateAge / slot);
    const Slot ours = slots.slot_at(now);
    const Slot latest = slots.slot_at(now + kClockDisparityMax);
    std::vector<std::pair<std::uint64_t, Slot>> ahead;
    std::vector<std::pair<std::uint64_t, Slot>> behind;
    std::size_t synced = 0;
    std::size_t ahead_by_distance = 0;
    for (const beacon::NodeState& node : nodes) {
        if (!node.distance) continue;
        ++synced;
        const Slot theirs = node.head_slot + *node.distance;
        if (*node.distance > 0 && ours > theirs + tolerance) {
            ahead.emplace_back(ours - theirs, theirs);
            ++ahead_by_distance;
        }
        // At the end of a gap, one node announces the first block while the others still have the old head.
        const Slot newest = std::max(theirs, new_block.value_or(theirs));
        if (*node.distance == 0 && new_block && ours > newest + std::max(tolerance, kEmptySlotsMax)) {
            ahead.emplace_back(ours - newest, newest);
        }
        if (theirs > latest) behind.emplace_back(theirs - ours, theirs);
    }
    const std::size_t needed = nodes_to_refute_clock(synced, threshold);
    if (ahead.size() >= needed) {
        // An old head with a sync distance of 0 does not reveal the node's clock.
        const bool may_be_old_blocks = ahead_by_distance < needed;
        const char* const other_causes = may_be_old_blocks ? "the beacon nodes are importing old blocks, or " : "";
        return {other_causes + describe_offset("ahead", std::move(ahead), synced, ours, slot), may_be_old_blocks};
    }
    if (behind.size() >= needed) return {describe_offset("behind", std::move(behind), synced, ours, slot)};
    return {};
}

}  // namespace holdfast::validator
