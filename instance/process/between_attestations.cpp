#include "instance/process/between_attestations.hpp"

namespace holdfast::instance {

std::optional<page::QuietPeriod> between_attestations(const ethereum::SlotClock& slots, WallTime when) {
    if (when < slots.genesis()) return std::nullopt;
    const Slot slot = slots.slot_at(when);
    const WallTime begin = slots.start_of(slot);
    const WallTime end = slots.start_of(slot + 1);
    return page::QuietPeriod{begin + (end - begin) * 2 / 5, end};
}

}  // namespace holdfast::instance
