#include "tests/world/fault_costs.hpp"

#include "tests/world/enumeration.hpp"
#include "tests/world/judge/judge.hpp"
#include "tests/world/judge/losses.hpp"
#include "tests/world/machine_faults.hpp"
#include "tests/world/run.hpp"

namespace holdfast::world {

namespace {

// Of one run. A run that failed has no outcomes.
struct Cost {
    std::string json{"null"};
    std::string outcomes{};
};

std::string losses_json(const Losses& lost) {
    using std::to_string;
    return "[" + to_string(lost.attestations) + ", " + to_string(lost.head_votes) + ", " + to_string(lost.blocks) + ", " +
           to_string(lost.payloads) + ", " + to_string(lost.sync_messages) + "]";
}

// The JSON and the outcomes, each on a line.
std::string count_losses(const Scenario& scenario, const Recording& recording) {
    const Timeline timeline{scenario, recording};
    return R"({"pair": )" + losses_json(installation_losses(timeline)) + R"(, "plain": )" +
           losses_json(plain_client_losses(timeline)) + "}\n" + outcomes_by_slot(recording);
}

// By more than one slot.
bool costs_differ(const Cost& one, const Cost& other) {
    return std::abs(slots_lost_only_in(one.outcomes, other.outcomes) - slots_lost_only_in(other.outcomes, one.outcomes)) > 1;
}

}  // namespace

bool measure_fault_costs(std::uint64_t first, std::uint64_t count, std::ostream& out) {
    bool passed = true;
    const auto fail = [&](const Scenario& scenario, const std::string& why) {
        out << "FAILED " << to_text(scenario) << "\n    " << why << std::endl;
        passed = false;
    };
    const auto measure = [&](Scenario scenario, std::uint64_t finality) {
        scenario.finality = finality;
        const std::string result = run_scenario(scenario, [&scenario](const Recording& recording) {
            const std::string violation = judge(scenario, recording).violation;
            return violation.empty() ? count_losses(with_effects(scenario), recording) : violation;
        });
        const std::size_t line_end = result.find('\n');
        if (result.starts_with('{')) return Cost{result.substr(0, line_end), result.substr(line_end + 1)};
        fail(scenario, result);
        return Cost{};
    };
    std::string rows;
    std::uint64_t place = 0;
    for (const SingleFault& one : single_faults()) {
        if (++place < first || place - first >= count) continue;
        const Scenario swapped = with_roles_swapped(one.scenario);
        const Cost primary = measure(one.scenario, 1);
        const Cost secondary = measure(swapped, 1);
        if (costs_differ(primary, secondary))
            fail(swapped, std::string{"the roles differ: "}.append(secondary.json).append(", but ").append(primary.json));
        rows += (rows.empty() ? R"({"fault": ")" : R"(, {"fault": ")") + one.name;
        rows += R"(", "with_finality": )" + primary.json;
        rows += R"(, "roles_swapped": )" + secondary.json;
        rows += R"(, "without_finality": )" + measure(one.scenario, 0).json + "}";
    }
    out << R"({"faults": [)" << rows << "]}\n";
    return passed;
}

}  // namespace holdfast::world
