#include "shared/validator/split/hold_recovery.hpp"

#include <algorithm>
#include <utility>

namespace holdfast::validator {

RecoveredHold recover_hold(const StoredHold& file, const std::vector<StoredHold>& copies, std::size_t needed, Slot now) {
    StoredHold trusted = file;
    for (const StoredHold& copy : copies) {
        if (copy.revision > trusted.revision && std::cmp_greater_equal(std::ranges::count(copies, copy), needed))
            trusted = copy;
    }
    if (trusted.state.hold) return {trusted};

    RecoveredHold recovered{trusted};
    HoldState& state = recovered.stored.state;
    std::size_t holders = 0;
    for (const StoredHold& copy : copies) {
        if (copy.revision <= trusted.revision) continue;
        // A common slot that is too high would hide a loss, and one in the future would never rise.
        const std::optional<Slot> common = copy.state.common_slot;
        if (!trusted.state.common_slot && common && *common <= state.common_slot.value_or(now)) {
            state.common_slot = common;
            state.common_root = copy.state.common_root;
            state.common_missing = copy.state.common_missing;
        }
        if (!copy.state.hold) continue;
        ++holders;
        if (state.hold && state.hold->since <= copy.state.hold->since) continue;
        state.hold = Hold{std::min(copy.state.hold->since, now), copy.state.hold->lost_percent};
        recovered.stored.other = copy.other;
        // An unconfirmed acceptance would end the hold. A confirmed one has been replaced, unless the copy still has it.
        if (copy.state.acceptance != state.acceptance) state.acceptance.reset();
    }
    recovered.is_lone_copy = holders > 0 && holders < needed;
    return recovered;
}

}  // namespace holdfast::validator
