#include "tests/world/claims/runner.hpp"

#include <fstream>
#include <iomanip>
#include <iostream>
#include <sstream>

#include "tests/world/claims/claim_judge.hpp"
#include "tests/world/claims/operator.hpp"
#include "tests/world/run.hpp"
#include "tests/world/world.hpp"

namespace holdfast::world {

namespace {

using ClaimCounts = std::map<std::string, std::uint64_t>;
constexpr std::array kClaimStages{"asked", "made", "drawn", "tested"};

Judgement run_claim_once(const ClaimTrial& trial, bool trace, bool acts, std::uint64_t lost_anyway) {
    const Scenario scenario = lasting_conditions(trial).scenario;
    ClaimRecord record;
    const Scenario* with_action = nullptr;
    RunOptions options{.trace = trace, .cpu_seconds = scenario.end_slot()};
    options.add_parts = [&](World& world) {
        with_action = &world.scenario;
        add_claim_operator(world, trial, acts, record);
    };
    const auto evaluate = [&](const Recording& recording) {
        return to_text(Trial{judge_claims(*with_action, recording, record, lost_anyway), {}});
    };
    return parse_trial(run_scenario(scenario, evaluate, options)).judgement;
}

Judgement run_claim_trial(const ClaimTrial& trial, bool trace) {
    if (const std::string problem = why_invalid(trial.scenario); !problem.empty())
        return {"world: invalid scenario: " + problem, {}};
    Judgement judgement = run_claim_once(trial, trace, true, 0);
    // A planned stop is not to blame for duties that are lost without it too.
    if (const std::string kind = kind_of(judgement.violation); kind == "claim: restart" || kind == "claim: protection-wait") {
        const std::uint64_t lost_anyway = run_claim_once(trial, false, false, 0).counts[kLostSlots];
        if (lost_anyway != 0) judgement = run_claim_once(trial, false, true, lost_anyway);
    }
    std::erase_if(judgement.counts, [](const auto& count) { return count.second == 0 || count.first == kLostSlots; });
    return judgement;
}

std::string claim_outcome(const ClaimTrial& trial, const Judgement& judgement) {
    if (!judgement.violation.empty()) return judgement.violation;
    std::string claim = trial.claim ? name_of(*trial.claim) : "none";
    for (const std::string_view name : kClaimNames) {
        if (judgement.counts.contains(std::string{name} + " drawn")) claim = name;
    }
    if (judgement.counts.contains(claim + " tested")) return claim + ": held";
    // Another target may have made it.
    return claim + (judgement.counts.contains(claim + (trial.target ? " drawn" : " made")) ? ": made" : ": not made");
}

void count_shape(const Scenario& scenario, ClaimCounts& shapes) {
    shapes["one_validator"] += scenario.active_keys() == 1 ? 1U : 0U;
    shapes["mainnet"] += scenario.mainnet;
    shapes["secondary_on_duty"] += scenario.on_duty;
    shapes["single_instance"] += scenario.instances() == 1 ? 1U : 0U;
    shapes["clusters"] += scenario.is_cluster() ? 1U : 0U;
    shapes["splits"] += scenario.find_split(Time{}, Time::max()) != nullptr ? 1U : 0U;
    shapes["undisturbed"] += scenario.faults.empty() && scenario.actions.empty() ? 1U : 0U;
}

void print_claim_results(ClaimCounts& counts, const ClaimCounts& totals) {
    std::ostringstream json;
    for (const auto& [name, total] : totals) json << '"' << name << R"(": )" << total << ", ";
    json << R"("claims": [)";
    for (const char* stage : kClaimStages) std::cout << std::setw(8) << stage;
    for (const std::string_view name : kClaimNames) {
        std::cout << '\n';
        json << (name == kClaimNames.front() ? "" : ", ") << R"({"name": ")" << name << '"';
        for (const char* stage : kClaimStages) {
            const std::uint64_t count = counts[std::string{name} + " " + stage];
            std::cout << std::setw(8) << count;
            json << R"(, ")" << stage << R"(": )" << count;
        }
        std::cout << "  " << name;
        json << '}';
    }
    std::cout << "\n{" << json.view() << "]}\n";
}

}  // namespace

bool replay_claim_trial(const ClaimTrial& trial) {
    std::cout << to_text(trial) << '\n';
    const Judgement judgement = run_claim_trial(trial, true);
    print_counts(judgement.counts);
    std::cout << claim_outcome(trial, judgement) << '\n';
    return judgement.violation.empty();
}

bool run_claim_list(std::istream& lines) {
    std::size_t trials = 0;
    std::size_t failed = 0;
    for (std::string line; std::getline(lines, line);) {
        if (line.empty() || line.starts_with('#')) continue;
        ++trials;
        const std::optional<ClaimTrial> trial = parse_claim_trial(line.substr(line.find('|') + 1));
        const std::string outcome = trial ? claim_outcome(*trial, run_claim_trial(*trial, false)) : "malformed trial";
        if (line.starts_with(outcome + " | ")) continue;
        std::cout << "FAILED " << line << "\n    " << outcome << std::endl;
        ++failed;
    }
    std::cout << R"({"scenarios": )" << trials << R"(, "failed": )" << failed << "}\n";
    return failed == 0 && trials != 0;
}

bool run_claim_campaign(const Campaign& campaign) {
    std::map<std::string, Judgement> passed;
    std::ifstream earlier{campaign.progress_file};
    // An interrupted run may have left the last line incomplete.
    for (std::string line; std::getline(earlier, line) && !earlier.eof();) {
        if (const std::size_t tab = line.find('\t'); tab != std::string::npos)
            passed[line.substr(0, tab)] = parse_trial(line.substr(tab)).judgement;
    }
    std::ofstream progress{campaign.progress_file, std::ios::app};
    ClaimCounts counts;
    ClaimCounts totals{{"failed", 0}, {"scenarios", 0}};
    for (std::uint64_t seed = campaign.first; seed - campaign.first < campaign.count; ++seed) {
        const ClaimTrial trial = claim_trial_of(campaign.draw(seed));
        const std::string text = to_text(trial);
        const Judgement judgement = passed.contains(text) ? passed.at(text) : run_claim_trial(trial, false);
        ++totals["scenarios"];
        count_shape(lasting_conditions(trial).scenario, totals);
        for (const auto& [name, count] : judgement.counts) counts[name] += count;
        if (judgement.violation.empty()) {
            if (!passed.contains(text)) progress << text << to_text(Trial{judgement, {}}) << std::endl;
            continue;
        }
        std::cout << "FAILED " << text << "\n    " << judgement.violation << std::endl;
        ++totals["failed"];
        if (!campaign.keep_going) break;
    }
    print_claim_results(counts, totals);
    return totals["failed"] == 0;
}

}  // namespace holdfast::world
