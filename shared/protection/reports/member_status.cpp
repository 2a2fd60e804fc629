#include "shared/protection/reports/member_status.hpp"

#include <algorithm>

namespace holdfast::protection {
namespace {

// The start of slot `number`, or WallTime::max() on overflow.
WallTime start_of(std::uint64_t number, const ChainIdentity& chain) {
    const auto slots_max = static_cast<std::uint64_t>((WallTime::max() - chain.genesis_time) / chain.slot_duration);
    if (number >= slots_max) return WallTime::max();
    return chain.genesis_time + static_cast<std::int64_t>(number) * chain.slot_duration;
}

// A protector whose clock is this far behind certainly refuses current duties (protection/verdict.hpp). The minimum is for
// fast test chains, where a response alone can take two epochs.
constexpr std::int64_t kSlowEpochs = 2;
constexpr Duration kSlowClockMin = std::chrono::seconds{30};

// The protector's wall time at the zero of our steady clock. It is equal for all correct clocks, whenever they were read.
WallTime clock_origin(const MemberStatus& member, const ChainIdentity& chain) {
    return start_of(member.slot.value, chain) - member.slot_reported_at.time_since_epoch();
}

bool approves_now(const MemberStatus& member) {
    return member.votes() && !member.slow_clock && !member.unresponsive && !member.dissents;
}

std::optional<WallTime> if_ahead(WallTime when, WallTime now) { return when > now ? std::optional{when} : std::nullopt; }

}  // namespace

void apply_floor(MemberStatus& member, const Floor& floor, const ChainIdentity& chain, WallTime now) {
    member.attests_from.reset();
    member.proposes_from.reset();
    if (floor == Floor{}) return;
    constexpr std::uint64_t kMost = ~std::uint64_t{0};
    const std::uint64_t epochs = floor.target.value == kMost ? kMost : floor.target.value + 1;
    const std::uint64_t first = epochs > kMost / chain.slots_per_epoch ? kMost : epochs * chain.slots_per_epoch;
    member.attests_from = if_ahead(start_of(first, chain), now);
    member.proposes_from = if_ahead(start_of(floor.slot.value == kMost ? kMost : floor.slot.value + 1, chain), now);
}

void mark_slow_clocks(std::vector<MemberStatus>& members, const ChainIdentity& chain) {
    const auto reports_slot = [](const MemberStatus& member) { return member.decides() && member.slot != Slot{}; };
    std::vector<WallTime> shown;
    for (const MemberStatus& member : members) {
        if (reports_slot(member)) shown.push_back(clock_origin(member, chain));
    }
    if (shown.empty()) return;
    std::ranges::sort(shown);
    const Duration epoch = static_cast<std::int64_t>(chain.slots_per_epoch) * chain.slot_duration;
    const WallTime slow = shown[shown.size() / 2] - std::max(kSlowEpochs * epoch, kSlowClockMin);
    for (MemberStatus& member : members) member.slow_clock = reports_slot(member) && clock_origin(member, chain) <= slow;
}

Spare find_spare(const std::vector<MemberStatus>& members, std::size_t quorum) {
    const auto voting = static_cast<std::size_t>(std::ranges::count_if(members, approves_now));
    if (voting > quorum) return {true, std::nullopt};
    std::vector<WallTime> back;
    for (const MemberStatus& member : members) {
        if (!member.decides() || member.votes() || member.locked_out) continue;
        back.push_back(std::max(member.attests_from.value_or(WallTime::min()), member.proposes_from.value_or(WallTime::min())));
    }
    std::ranges::sort(back);
    const std::size_t missing = std::min(quorum + 1, members.size()) - voting;
    if (missing == 0 || back.size() < missing || back[missing - 1] == WallTime::max()) return {};
    return {false, back[missing - 1]};
}

std::string unavailable_names(const std::vector<MemberStatus>& members) {
    std::string names;
    for (const MemberStatus& member : members) {
        if (!approves_now(member)) names += (names.empty() ? "" : ", ") + member.name;
    }
    return names;
}

}  // namespace holdfast::protection
