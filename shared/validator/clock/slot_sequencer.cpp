#include "shared/validator/clock/slot_sequencer.hpp"

namespace holdfast::validator {

namespace {

constexpr std::size_t kRemembered = 64;

}  // namespace

Slot SlotSequencer::next(Slot now) {
    if (!begun_.empty() && too_early(*begun_.rbegin(), now)) begun_.erase(begun_.upper_bound(now), begun_.end());
    Slot slot = now;
    while (begun_.contains(slot)) slot = slot + 1;
    return slot;
}

void SlotSequencer::begun(Slot slot) {
    begun_.insert(slot);
    if (begun_.size() > kRemembered) begun_.erase(begun_.begin());
}

}  // namespace holdfast::validator
