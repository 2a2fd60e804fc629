// Each validator's latest halt or doppelganger wait. Duties can become known long after their slot, when the current state
// no longer says whether they were suspended. Pure.
#pragma once

#include <algorithm>
#include <cstddef>
#include <map>
#include <span>

#include "shared/base/types.hpp"
#include "shared/validator/record/slot_record.hpp"

namespace holdfast::validator {

class Suspensions {
public:
    // Call at least once in each slot. `validators` is the number of all validators, including the suspended ones.
    void note(Slot now, std::span<const ValidatorIndex> suspended, std::size_t validators) {
        // A new validator has not been able to sign here before its wait either.
        const Slot first = validators > validators_ ? Slot{} : now;
        for (const ValidatorIndex validator : suspended) {
            const auto [entry, added] = periods_.try_emplace(validator, Period{first, now});
            Period& period = entry->second;
            period = {added || period.last >= noted_ ? std::min(period.first, now) : now, now};
        }
        std::erase_if(periods_, [now](const auto& entry) { return entry.second.last + SlotRecord::kAgeMax < now; });
        noted_ = now;
        validators_ = validators;
    }

    [[nodiscard]] bool covers(ValidatorIndex validator, Slot slot) const {
        const auto found = periods_.find(validator);
        return found != periods_.end() && found->second.first <= slot && slot <= found->second.last;
    }

private:
    struct Period {
        Slot first;
        Slot last;
    };

    std::map<ValidatorIndex, Period> periods_;
    Slot noted_{};
    std::size_t validators_{0};
};

}  // namespace holdfast::validator
