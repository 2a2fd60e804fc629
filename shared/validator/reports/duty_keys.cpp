#include "shared/validator/reports/duty_keys.hpp"

#include <algorithm>

namespace holdfast::validator {

void DutyKeys::update_seats(const duties::SyncMembers& members, Epoch epoch) {
    if (!members.exist()) return;
    const Epoch period = members.first_of_period(epoch);
    for (const beacon::SyncDuty& member : members.at(epoch)) seats_.insert_or_assign(member.key, period);
    std::erase_if(seats_, [&](const auto& seat) {
        return seat.second != period || !std::ranges::binary_search(validators_.keys(), seat.first);
    });
}

bool DutyKeys::contains(const PublicKey& key) const {
    return validators_.active_on_chain().contains(key) || seats_.contains(key);
}

KeyCounts DutyKeys::count(const Doppelganger& waits, const std::vector<PublicKey>& without_signer, bool on_duty) const {
    KeyCounts counts;
    counts.loaded = validators_.active_on_chain().size();
    for (const auto& [key, period] : seats_) {
        if (!validators_.active_on_chain().contains(key)) ++counts.loaded;
    }
    // Evidence of another signer must not move duty away: a takeover would defeat the wait.
    const auto counts_as_signable = [&](const PublicKey& key) { return on_duty && waits.in_doubt(key); };
    counts.signable = counts.loaded;
    for (const auto& [key, since] : waits.watched()) {
        if (!contains(key)) continue;
        if (counts_as_signable(key)) {
            ++counts.waiting;
        } else {
            --counts.signable;
        }
    }
    for (const PublicKey& key : without_signer) {
        const bool subtracted = waits.watched().contains(key) && !counts_as_signable(key);
        if (contains(key) && !subtracted && counts.signable > 0) --counts.signable;
    }
    return counts;
}

}  // namespace holdfast::validator
