#include "tests/world/told/runner.hpp"

#include <iostream>

#include "tests/world/judge/messages.hpp"
#include "tests/world/judge/observers.hpp"
#include "tests/world/run.hpp"
#include "tests/world/told/expectation.hpp"
#include "tests/world/told/told_judge.hpp"
#include "tests/world/told/told_scenarios.hpp"

namespace holdfast::world {

namespace {

// Longer than the usual delay of a warning, so that a needless one after the all-clear is seen.
constexpr Time kQuietTime = std::chrono::seconds{84};

// Ends the run once the installation has recovered, and has sent nothing for a while.
class EarlyEnd {
public:
    EarlyEnd(World& world, Expectation expected) : world_{world}, expected_{std::move(expected)} {
        schedule(world.scenario.first_slot());
    }

private:
    World& world_;
    Expectation expected_;
    std::uint64_t last_due_{0};  // the last slot with an attester

    void schedule(std::uint64_t slot) {
        world_.scheduler().at(start_of(slot) + kSlotTime / 2, [this, slot] {
            if (is_settled()) return world_.finish();
            if (world_.chain().has_attester(slot)) last_due_ = slot;
            schedule(slot + 1);
        });
    }

    [[nodiscard]] bool is_settled() const {
        const Recording& recording = world_.recording;
        Time last = expected_.cause.end();
        for (const Recording::Notification& one : recording.notifications) {
            if (one.alarming || one.event != "takeover" || !one.state.empty()) last = std::max(last, one.time);
        }
        if (world_.now() < last + kQuietTime) return false;
        if (!expected_.end_is_visible) return true;
        for (std::size_t instance = 0; instance < world_.scenario.instances(); ++instance) {
            const auto report = std::find_if(recording.reports.rbegin(), recording.reports.rend(),
                                             [instance](const Recording::Report& one) { return one.instance == instance; });
            if (report == recording.reports.rend() || report->time < last || !report->causes.empty()) return false;
        }
        // After a lost attestation, only the next one shows whether the all-clear was true.
        return open_warnings(recording).empty() &&
               std::ranges::count(recording.attestations, last_due_, &Recording::Attestation::slot) != 0;
    }
};

// A violation is followed by a line for each notification.
Judgement run_told(const Scenario& scenario, bool trace) {
    RunOptions options{.trace = trace, .cpu_seconds = scenario.end_slot()};
    options.add_parts = [&scenario](World& world) {
        add_report_reader(world);
        world.add<EarlyEnd>(expectation_of(scenario));
    };
    const auto evaluate = [&scenario](const Recording& recording) {
        Judgement judgement = judge_told(scenario, recording);
        for (const Recording::Notification& one : recording.notifications) {
            if (!judgement.violation.empty() && one.time >= scenario.faults.front().start)
                judgement.violation += "\n        " + describe(one);
        }
        return to_text(Trial{judgement, {}});
    };
    return parse_trial(run_scenario(scenario, evaluate, options)).judgement;
}

}  // namespace

bool replay_told(const Scenario& scenario) {
    const Scenario complete = until_all_clear(scenario);
    std::cout << to_text(complete) << '\n';
    const Judgement judgement = run_told(complete, true);
    print_counts(judgement.counts);
    std::cout << (judgement.violation.empty() ? "the property holds" : judgement.violation) << '\n';
    return judgement.violation.empty();
}

bool run_told_campaign(std::span<const SingleFault> scenarios, const Campaign& campaign) {
    return campaign.run_places(scenarios, [](const Scenario& scenario) { return run_told(scenario, false); });
}

}  // namespace holdfast::world
