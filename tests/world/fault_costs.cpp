#include "tests/world/fault_costs.hpp"

#include "tests/world/enumeration.hpp"
#include "tests/world/judge/judge.hpp"
#include "tests/world/judge/losses.hpp"
#include "tests/world/machine_faults.hpp"
#include "tests/world/run.hpp"

namespace holdfast::world {

namespace {

constexpr std::string_view kCostPrefix = R"({"slots": )";

std::string losses_json(const Losses& lost) {
    using std::to_string;
    return "[" + to_string(lost.attestations) + ", " + to_string(lost.head_votes) + ", " + to_string(lost.blocks) + ", " +
           to_string(lost.payloads) + ", " + to_string(lost.sync_messages) + "]";
}

std::string count_losses(const Scenario& scenario, const Recording& recording) {
    const Timeline timeline{scenario, recording};
    const Losses pair = installation_losses(timeline);
    return std::string{kCostPrefix} + std::to_string(pair.slots.size()) + R"(, "pair": )" + losses_json(pair) +
           R"(, "plain": )" + losses_json(plain_client_losses(timeline)) + "}";
}

// By more than one slot. A failed run has been reported already.
bool costs_differ(const std::string& one, const std::string& other) {
    if (!one.starts_with(kCostPrefix) || !other.starts_with(kCostPrefix)) return false;
    return std::abs(std::stoi(one.substr(kCostPrefix.size())) - std::stoi(other.substr(kCostPrefix.size()))) > 1;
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
        std::string result = run_scenario(scenario, [&scenario](const Recording& recording) {
            const std::string violation = judge(scenario, recording).violation;
            return violation.empty() ? count_losses(with_effects(scenario), recording) : violation;
        });
        if (result.starts_with('{')) return result;
        fail(scenario, result);
        return std::string{"null"};
    };
    std::string rows;
    std::uint64_t place = 0;
    for (const SingleFault& one : single_faults()) {
        if (++place < first || place - first >= count) continue;
        const Scenario swapped = with_roles_swapped(one.scenario);
        const std::string primary = measure(one.scenario, 1);
        const std::string secondary = measure(swapped, 1);
        if (costs_differ(primary, secondary))
            fail(swapped, std::string{"the roles differ: "}.append(secondary).append(", but ").append(primary));
        rows += (rows.empty() ? R"({"fault": ")" : R"(, {"fault": ")") + one.name;
        rows += R"(", "with_finality": )" + primary;
        rows += R"(, "roles_swapped": )" + secondary;
        rows += R"(, "without_finality": )" + measure(one.scenario, 0) + "}";
    }
    out << R"({"faults": [)" << rows << "]}\n";
    return passed;
}

}  // namespace holdfast::world
