#include "shared/validator/inclusion_streak.hpp"

#include <algorithm>

namespace holdfast::validator {

namespace {

constexpr std::size_t kMissingSlotsMin = 2;
// Each slot scores its missing attestations times the blocks that left them out, both counted up to two. A single validator
// thus needs two attestations in a row that were each left out twice. A lost block scores two: it would have been the
// evidence for the attestations before it.
constexpr std::size_t kCountedMax = 2;
constexpr std::size_t kFailingScore = 4;
constexpr std::size_t kMissingSlotsKept = 64;

}  // namespace

void InclusionStreak::update(const std::vector<SlotInclusion>& slots) {
    for (const SlotInclusion& slot : slots) {
        if (slot.slot < since_) continue;
        if (slot.included) {
            any_included_ = true;
            since_ = slot.slot;
        } else if (slot.published == 0 && !slot.block_lost) {
            missing_.erase(slot.slot);
        } else {
            missing_.insert_or_assign(slot.slot, slot);
        }
    }
    const auto included = std::ranges::find_if(slots, &SlotInclusion::included);
    if (included != slots.end()) missing_.erase(missing_.begin(), missing_.upper_bound(included->slot));
    while (missing_.size() > kMissingSlotsKept) missing_.erase(missing_.begin());
}

bool InclusionStreak::failing() const {
    std::size_t score = 0;
    for (const auto& [slot, missing] : missing_) {
        score += std::min(missing.published, kCountedMax) * std::min(missing.later_blocks, kCountedMax);
        if (missing.block_lost) score += kCountedMax;
    }
    return missing_.size() >= kMissingSlotsMin && score >= kFailingScore;
}

std::size_t InclusionStreak::lost_blocks() const {
    return static_cast<std::size_t>(std::ranges::count_if(missing_, [](const auto& entry) { return entry.second.block_lost; }));
}

std::size_t InclusionStreak::missing_attestations() const {
    std::size_t sum = 0;
    for (const auto& [slot, missing] : missing_) sum += missing.published;
    return sum;
}

}  // namespace holdfast::validator
