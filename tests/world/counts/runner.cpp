#include "tests/world/counts/runner.hpp"

#include <iostream>

#include "tests/world/counts/counts_judge.hpp"
#include "tests/world/counts/surface_poller.hpp"
#include "tests/world/judge/observers.hpp"
#include "tests/world/run.hpp"

namespace holdfast::world {

namespace {

Judgement run_counts(const Scenario& scenario, bool trace) {
    std::vector<Reading> readings;
    RunOptions options{.trace = trace, .cpu_seconds = scenario.end_slot()};
    options.add_parts = [&](World& world) {
        add_surface_poller(world, readings);
        if (scenario.find(FaultKind::kSignerDown, Time{}, Time::max()) != nullptr) add_report_reader(world);
    };
    const auto evaluate = [&](const Recording& recording) {
        return to_text(Trial{judge_counts(scenario, recording, readings), {}});
    };
    return parse_trial(run_scenario(scenario, evaluate, options)).judgement;
}

}  // namespace

bool replay_counts(Scenario scenario) {
    scenario.earnings = 1;
    std::cout << to_text(scenario) << '\n';
    const Judgement judgement = run_counts(scenario, true);
    print_counts(judgement.counts);
    std::cout << (judgement.violation.empty() ? "the property holds" : judgement.violation) << '\n';
    return judgement.violation.empty();
}

bool run_counts_campaign(std::span<const SingleFault> scenarios, const Campaign& campaign) {
    return campaign.run_places(scenarios, [](const Scenario& scenario) { return run_counts(scenario, false); });
}

}  // namespace holdfast::world
