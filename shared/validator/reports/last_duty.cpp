#include "shared/validator/reports/last_duty.hpp"

#include <algorithm>

namespace holdfast::validator {

LastDuty last_duty(Epoch exit, const SyncMembership& membership, Epoch now, std::uint64_t period) {
    LastDuty last{exit, false, exit};
    constexpr std::uint64_t kPlausibleMax = std::uint64_t{1} << 60U;  // beacon nodes may report any number
    if (period == 0 || exit.value == 0 || std::max(period, exit.value) > kPlausibleMax) return last;
    const auto start_of_period = [period](Epoch epoch) { return Epoch{epoch.value - epoch.value % period}; };
    last.known_from = start_of_period(exit - 1);
    const auto add_committee = [&](Epoch first, std::optional<bool> member) {
        const Epoch end = first + period;
        if (member.value_or(false) && end > last.end) {
            last.end = end;
            last.sync_committee = true;
        }
        const bool eligible = first <= last.known_from + period;
        if (member.value_or(eligible)) last.latest_end = std::max(last.latest_end, end);
    };
    add_committee(start_of_period(now), membership.current);
    add_committee(start_of_period(now) + period, membership.next);
    // In the epoch of the selection, a reorganisation can still change the members.
    if (now <= last.known_from) add_committee(last.known_from + period, std::nullopt);
    return last;
}

LastDuty later_of(const LastDuty& one, const LastDuty& other) {
    LastDuty last = one.end >= other.end ? one : other;
    last.latest_end = std::max(one.latest_end, other.latest_end);
    last.known_from = std::max(one.known_from, other.known_from);
    return last;
}

}  // namespace holdfast::validator
