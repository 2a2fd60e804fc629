#include "tests/world/fault_costs.hpp"

#include "tests/world/enumeration.hpp"
#include "tests/world/judge/judge.hpp"
#include "tests/world/judge/timeline.hpp"
#include "tests/world/machine_faults.hpp"
#include "tests/world/run.hpp"

namespace holdfast::world {

namespace {

struct Losses {
    std::uint64_t attestations{0};
    std::uint64_t head_votes{0};  // with those of the lost attestations
    std::uint64_t blocks{0};
    std::uint64_t sync_messages{0};

    void add(const Recording::Duty& duty) { ++(duty.proposal ? blocks : attestations); }
    void add(const Recording::HeadVote& vote) { ++(vote.sync_committee ? sync_messages : head_votes); }
    [[nodiscard]] std::string json() const {
        using std::to_string;
        return "[" + to_string(attestations) + ", " + to_string(head_votes) + ", " + to_string(blocks) + ", " +
               to_string(sync_messages) + "]";
    }
};

// The plain client signs whatever the primary's beacon node returns. It starts at once, and has no doppelganger check.
std::string count_losses(const Scenario& scenario, const Recording& recording) {
    const Timeline timeline{scenario, recording};
    const auto plain_performs = [&](std::uint64_t slot, Time into_slot, const auto& right) {
        const Time due = start_of(slot) + into_slot;
        return scenario.find(FaultKind::kKill, 0, due, due) == nullptr && std::ranges::any_of(timeline.nodes(0, slot), right);
    };
    Losses pair;
    Losses plain;
    for (const auto* duties : {&recording.duties, &recording.orphaned_proposals}) {
        for (const Recording::Duty& duty : *duties) {
            const auto right = [&](const View::Node& node) { return timeline.serves(node, duty); };
            if (!duty.done) pair.add(duty);
            if (!plain_performs(duty.slot, duty.proposal ? Time{} : kSlotTime / 3, right)) plain.add(duty);
        }
    }
    for (const Recording::HeadVote& vote : recording.head_votes) {
        if (!vote.done) pair.add(vote);
        if (!plain_performs(vote.slot, kSlotTime / 3, [&](const View::Node& node) { return node.head == vote.head; }))
            plain.add(vote);
    }
    return R"({"pair": )" + pair.json() + R"(, "plain": )" + plain.json() + "}";
}

}  // namespace

bool measure_fault_costs(std::ostream& out) {
    bool passed = true;
    const auto measure = [&](Scenario scenario, std::uint64_t finality) {
        scenario.finality = finality;
        std::string result = run_scenario(scenario, [&scenario](const Recording& recording) {
            const std::string violation = judge(scenario, recording).violation;
            return violation.empty() ? count_losses(with_effects(scenario), recording) : violation;
        });
        if (result.starts_with('{')) return result;
        out << "FAILED " << to_text(scenario) << "\n    " << result << std::endl;
        passed = false;
        return std::string{"null"};
    };
    std::string rows;
    for (const SingleFault& one : single_faults()) {
        rows += (rows.empty() ? R"({"fault": ")" : R"(, {"fault": ")") + one.name;
        rows += R"(", "with_finality": )" + measure(one.scenario, 1);
        rows += R"(, "without_finality": )" + measure(one.scenario, 0) + "}";
    }
    out << R"({"faults": [)" << rows << "]}\n";
    return passed;
}

}  // namespace holdfast::world
