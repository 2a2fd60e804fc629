#include "shared/validator/split/hold_recovery.hpp"

#include <algorithm>
#include <ranges>
#include <utility>

namespace holdfast::validator {

namespace {

// An unconfirmed acceptance must not permit, but it shows that there was a hold.
std::optional<Hold> stop_in(const HoldState& state) {
    return state.hold || !state.acceptance ? state.hold : Hold{state.acceptance->at};
}

}  // namespace

RecoveredHold recover_hold(const StoredHold& file, const std::vector<StoredHold>& copies, std::size_t needed, Slot now) {
    const auto is_confirmed = [&](const StoredHold& one) {
        return std::cmp_greater_equal(std::ranges::count(copies, one), needed);
    };
    StoredHold trusted = file;
    for (const StoredHold& copy : copies) {
        if (copy.revision > trusted.revision && is_confirmed(copy)) trusted = copy;
    }
    const auto is_newer = [&trusted](const StoredHold& copy) { return copy.revision > trusted.revision; };
    const bool is_damaged = trusted.state.hold && trusted.revision == 0;
    RecoveredHold recovered{trusted, false, !is_damaged && std::ranges::none_of(copies, is_newer)};
    if ((trusted.state.hold && !is_damaged) || (trusted.state.acceptance && is_confirmed(trusted))) return recovered;

    HoldState& state = recovered.stored.state;
    std::size_t holders = 0;
    for (const StoredHold& copy : copies | std::views::filter(is_newer)) {
        // A common slot that is too high would hide a loss, and one in the future would never rise.
        const std::optional<Slot> common = copy.state.common_slot;
        if (!trusted.state.common_slot && common && *common <= state.common_slot.value_or(now)) {
            state.common_slot = common;
            state.common_root = copy.state.common_root;
            state.common_missing = copy.state.common_missing;
        }
        const std::optional<Hold> stop = stop_in(copy.state);
        if (!stop) continue;
        ++holders;
        if (state.hold && state.hold->since <= stop->since) continue;
        state.hold = Hold{std::min(stop->since, now), stop->lost_percent};
        recovered.stored.other = copy.other;
        if (copy.state.acceptance != state.acceptance) state.acceptance.reset();
    }
    // A damaged file, or one with an acceptance, agrees that there may be a split.
    recovered.is_lone_copy = holders > 0 && holders < needed && !is_damaged && !trusted.state.acceptance;
    return recovered;
}

}  // namespace holdfast::validator
