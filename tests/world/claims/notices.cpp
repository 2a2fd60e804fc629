#include "tests/world/claims/notices.hpp"

namespace holdfast::world {

namespace {

// A single validator's attestations can be two epochs apart, and duty may return to the other instance in between.
constexpr int kEpochsUntilPing = 4;

// The slots of the attestations that were lost since the last included one, as far as blocks can show that by `time`.
// Nothing if none was due, or if the instance may have seen them in the blocks of another branch.
std::optional<std::set<std::uint64_t>> losses_before(const Recording& recording, Time time) {
    std::optional<std::uint64_t> included;
    std::set<std::uint64_t> lost;
    for (const Recording::Duty& duty : recording.duties) {
        if (duty.proposal || duty.slot >= slot_at(time)) continue;
        const auto is_later = [&](std::uint64_t block) { return block > duty.slot && block < slot_at(time); };
        if (duty.included_slot != 0) {
            included = duty.slot;
        } else if (std::cmp_greater_equal(std::ranges::count_if(recording.block_slots, is_later), kSlotsPerFault)) {
            lost.insert(duty.slot);
        }
    }
    if (!included && lost.empty()) return std::nullopt;
    std::erase_if(lost, [included](std::uint64_t slot) { return slot <= included; });
    const auto on_other_branch = [&](const Recording::Attestation& one) {
        const auto follows = [&](const auto& block) { return block.second.parent == one.head && block.second.slot > one.slot; };
        return one.abandoned && lost.contains(one.slot) && std::ranges::any_of(recording.chain, follows);
    };
    if (std::ranges::any_of(recording.attestations, on_other_branch)) return std::nullopt;
    return lost;
}

void judge_pings(const Scenario& scenario, const Recording& recording, const ClaimRecord& record, Judgement& judgement) {
    Time previous = start_of(scenario.first_slot());
    for (const Time ping : record.pings) {
        if (ping < previous) continue;
        ++judgement.counts["ping made"];
        if (scenario.epoch_of(slot_at(ping)) > scenario.epoch_of(slot_at(previous)) + 1) {
            ++judgement.counts["pings-resume made"];
            ++judgement.counts["pings-resume tested"];
        }
        previous = ping;
        const std::optional<std::set<std::uint64_t>> lost = losses_before(recording, ping);
        if (!lost) continue;
        ++judgement.counts["ping tested"];
        if (lost->size() < kSlotsPerFault || *lost->rbegin() - *lost->begin() < scenario.epoch_slots()) continue;
        judgement.violation = "claim: ping: sent at " + time_text(ping) + ", but no attestation was included from slot " +
                              std::to_string(*lost->begin()) + " on";
    }
}

}  // namespace

bool has_recent_ping(const Scenario& scenario, const std::vector<Time>& pings, Time now) {
    return !pings.empty() && now - pings.back() <= scenario.epoch_time();
}

bool needs_command(const Scenario& scenario, const Recording& recording) {
    using enum Act::Kind;
    const auto last = [&recording](Act::Kind kind) {
        Time time{};
        for (const Act& act : recording.acts) time = act.kind == kind ? act.begin : time;
        return time;
    };
    const auto happened = [&](Act::Kind kind) { return last(kind) >= start_of(scenario.first_slot()); };
    const auto may_halt = [](const Fault& fault) {
        using enum FaultKind;
        return std::ranges::count(std::array{kSecondSigner, kSecondInstallation, kClone}, fault.kind) != 0;
    };
    return last(kPause) > last(kResume) || std::ranges::any_of(std::array{kHalt, kSlashed, kMembers, kRemoveKeys}, happened) ||
           std::ranges::any_of(scenario.faults, may_halt);
}

// A rejoin and a doppelganger wait, and then the outcome window.
Time recovery_time(const Scenario& scenario) { return 6 * scenario.epoch_time() + start_of(scenario.outcome_window()); }

Judgement judge_notices(const Scenario& scenario, const Recording& recording, const ClaimRecord& record) {
    Judgement judgement;
    judge_pings(scenario, recording, record, judgement);
    const auto warnings = static_cast<std::uint64_t>(
        std::ranges::count_if(recording.notifications, [](const auto& one) { return one.alarming && one.state == "open"; }));
    const std::vector<Recording::Notification> open = open_warnings(recording);
    judgement.counts["all-clear made"] = warnings;
    judgement.counts["all-clear tested"] = warnings - open.size();
    if (!record.repaired) return judgement;
    // While duties are lost, warnings and silence are true. The property `available` decides whether they may be lost.
    Time working = *record.repaired;
    for (const Recording::Duty& duty : recording.duties) {
        if (!duty.done) working = std::max(working, start_of(duty.slot));
    }
    const std::string since = ", although all duties were done since " + time_text(working);
    const Time ping_due = working + kEpochsUntilPing * scenario.epoch_time();
    const auto is_timely = [&](Time ping) { return ping >= working && ping <= ping_due; };
    if (record.end > ping_due && std::ranges::none_of(record.pings, is_timely))
        judgement.violation = "claim: pings-resume: none by " + time_text(ping_due) + since;
    if (record.end < *record.repaired + recovery_time(scenario) || record.end < working + start_of(scenario.outcome_window()))
        return judgement;
    if (!open.empty()) {
        judgement.counts["all-clear tested"] = warnings;
        judgement.violation = "claim: all-clear: none by " + time_text(record.end) + since + ", for the warning at " +
                              time_text(open.front().time) + ": " + open.front().text;
    }
    return judgement;
}

}  // namespace holdfast::world
