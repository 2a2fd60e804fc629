#include "tests/world/counts/hung_signer.hpp"

#include "tests/world/judge/messages.hpp"
#include "tests/world/told/expectation.hpp"

namespace holdfast::world {

namespace {

// When an instance went on duty during the fault.
std::vector<Time> moves_during(const Fault& fault, const Recording& recording) {
    std::vector<Time> moves;
    for (const Recording::DutyChange& change : recording.duty_changes) {
        if (change.on_duty && fault.overlaps(change.time, change.time)) moves.push_back(change.time);
    }
    return moves;
}

std::string find_late_move(const Fault& fault, const Recording& recording) {
    const auto first = std::ranges::find_if(recording.slots, [&fault](const auto& entry) {
        return start_of(entry.first) >= fault.start && (entry.second.proposer || !entry.second.attesters.empty());
    });
    if (first == recording.slots.end()) return {};
    // An attestation is due a third into its slot at the latest.
    const Time limit = start_of(first->first + 2) + kSlotTime / 3;
    const std::vector<Time> moves = moves_during(fault, recording);
    if (limit >= fault.end() || (!moves.empty() && moves.front() <= limit)) return {};
    return "a duty was due in slot " + std::to_string(first->first) + ", and duty " +
           (moves.empty() ? "did not move" : "moved only at " + time_text(moves.front()));
}

// Only the try shows that the fault is shared, so the last warning and the last statuses count.
std::string find_blame(const Fault& fault, const Recording& recording) {
    const auto blames = [](const std::string& machine) { return machine == machine_label(0) || machine == machine_label(1); };
    const Recording::Notification* warning = nullptr;
    for (const Recording::Notification& one : recording.notifications) {
        if (one.state == "open" && fault.overlaps(one.time, one.time)) warning = &one;
    }
    if (warning == nullptr) return "no warning was sent";
    if (blames(warning->machine)) return "the last warning blames one machine: " + describe(*warning);
    for (const Recording::Report& report : recording.reports) {
        if (report.time < fault.end() - start_of(2) || report.time >= fault.end() || report.causes.empty()) continue;
        if (blames(report.causes.front().machine))
            return "the status of the " + instance_name(report.instance) +
                   " blames one machine: " + describe(report.causes.front());
    }
    return {};
}

}  // namespace

std::string judge_hung_signer(const Scenario& scenario, const Recording& recording) {
    const Fault* fault = scenario.find(FaultKind::kSignerDown, Time{}, Time::max());
    if (fault == nullptr || fault->amount == 0 || scenario.instances() != kInstances) return {};
    const std::size_t moves = moves_during(*fault, recording).size();
    if (!fault->hits(scenario.on_duty)) return moves == 0 ? "" : "the standby's signer moved duty";
    if (!fault->hits(1 - scenario.on_duty)) return find_late_move(*fault, recording);
    // A try is a move and its return.
    if (moves > 2) return "duty moved " + std::to_string(moves) + " times for a shared fault";
    return find_blame(*fault, recording);
}

}  // namespace holdfast::world
