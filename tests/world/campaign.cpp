#include "tests/world/campaign.hpp"

#include <algorithm>
#include <fstream>
#include <iomanip>
#include <iostream>
#include <optional>
#include <sstream>

#include "tests/world/cluster/cluster_judge.hpp"
#include "tests/world/generator.hpp"
#include "tests/world/run.hpp"

namespace holdfast::world {

namespace {

// The seed decides which rules stay together.
std::array<Rules, 2> halves(const Rules& rules, std::uint64_t seed) {
    std::vector<std::string> names{rules.begin(), rules.end()};
    std::ranges::sort(names, {}, [seed](const std::string& name) { return mix(seed, std::hash<std::string>{}(name)); });
    const auto middle = names.begin() + std::ssize(names) / 2;
    return {Rules{names.begin(), middle}, Rules{middle, names.end()}};
}

// How long duties take to resume depends on the run, so it is not known in advance.
Judgement run_until_recovered(Scenario& scenario, const Rules& without) {
    constexpr int kExtensionsMax = 3;
    for (int extensions = 0;; ++extensions, scenario.epochs += 2) {
        Judgement judgement = run_and_judge(scenario, without).judgement;
        if (!judgement.violation.empty() || !judgement.counts.contains(kEndsBeforeRecovery)) return judgement;
        // With one validator, the outcome window has 512 slots.
        if (scenario.mainnet != 0) return judgement;
        if (extensions == kExtensionsMax) return {"recovers: duties never resume: some are missed until the end", {}};
    }
}

}  // namespace

std::string to_text(const Trial& trial) {
    std::string text = trial.judgement.violation;
    std::ranges::replace(text, '\t', ' ');
    for (const auto& [name, count] : trial.judgement.counts) text += '\t' + std::to_string(count) + ' ' + name;
    for (const std::string& rule : trial.skipped_rules) text += '\t' + rule;
    return text;
}

Trial parse_trial(const std::string& text) {
    std::istringstream result{text};
    Trial trial;
    std::getline(result, trial.judgement.violation, '\t');
    for (std::string entry; std::getline(result, entry, '\t');) {
        const std::size_t space = entry.find(' ');
        if (space == std::string::npos) {
            trial.skipped_rules.insert(entry);
        } else {
            trial.judgement.counts[entry.substr(space + 1)] = std::stoull(entry);
        }
    }
    return trial;
}

Trial run_and_judge(const Scenario& scenario, const Rules& without, bool trace) {
    const auto evaluate = [&](const Recording& recording) {
        const Judgement judgement = scenario.is_cluster() ? judge_cluster(scenario, recording) : judge(scenario, recording);
        return to_text(Trial{judgement, skipped_rules()});
    };
    switch_rules_off(without);
    return parse_trial(run_scenario(scenario, evaluate, {.trace = trace}));
}

void print_counts(const std::map<std::string, std::uint64_t>& counts) {
    for (const auto& [name, count] : counts) std::cout << std::setw(10) << count << ' ' << name << '\n';
}

void print_shrunk(const Scenario& scenario, const Rules& without, const std::string& violation) {
    std::string last = violation;
    const Scenario small = shrink(scenario, [&](const Scenario& other) {
        const std::string found = run_and_judge(other, without).judgement.violation;
        if (kind_of(found) != kind_of(violation)) return false;
        if (!without.empty() && !run_and_judge(other, {}).judgement.violation.empty()) return false;
        last = found;
        return true;
    });
    std::cout << last << "\nreplay: scripts/prove scenarios";
    for (const std::string& rule : without) std::cout << " --without " << rule;
    std::cout << " --replay '" << to_text(small) << "'\n";
}

bool run_list(std::istream& lines) {
    constexpr std::string_view kSeparator = " | ";
    std::set<std::string> seen;
    std::size_t failed = 0;
    for (std::string line; std::getline(lines, line);) {
        if (line.empty() || line.starts_with('#')) continue;
        const std::size_t last = line.rfind(kSeparator);
        const std::string text = last == std::string::npos ? line : line.substr(last + kSeparator.size());
        const std::optional<Scenario> scenario = parse_scenario(text);
        std::string problem = scenario ? why_invalid(*scenario) : "malformed scenario";
        if (scenario && problem.empty() && seen.insert(text).second) problem = run_and_judge(*scenario, {}).judgement.violation;
        if (scenario && problem.empty() && last != std::string::npos) {
            const std::string rule = line.substr(0, line.find(kSeparator));
            const std::string found = kind_of(run_and_judge(*scenario, {rule}).judgement.violation);
            if (line != std::string{rule}.append(kSeparator).append(found).append(kSeparator).append(text))
                problem = "without the rule: " + (found.empty() ? "all properties hold" : found);
        }
        if (!problem.empty()) std::cout << "FAILED " << line << "\n    " << problem << std::endl;
        failed += problem.empty() ? 0U : 1U;
    }
    std::cout << R"({"scenarios": )" << seen.size() << R"(, "failed": )" << failed << "}\n";
    return failed == 0 && !seen.empty();
}

bool Campaign::run(const Rules& without) const {
    std::map<std::string, std::uint64_t> failures;
    std::map<std::string, std::uint64_t> counts;
    std::uint64_t failed = 0;
    std::set<std::string> held;
    std::ifstream earlier{progress_file};
    for (std::string line; std::getline(earlier, line);) held.insert(line);
    std::ofstream progress{progress_file, std::ios::app};
    for (std::uint64_t seed = first; seed - first < count; ++seed) {
        Scenario scenario = draw(seed);
        const std::string drawn = to_text(scenario);
        if (held.contains(drawn)) {
            ++counts["scenarios held in an earlier run"];
            continue;
        }
        const std::string invalid = why_invalid(scenario);
        Judgement judgement{"world: invalid scenario: " + invalid, {}};
        if (invalid.empty()) {
            judgement =
                judges_every_recovery ? run_until_recovered(scenario, without) : run_and_judge(scenario, without).judgement;
        }
        for (const auto& [name, number] : judgement.counts) counts[name] += number;
        if (judgement.violation.empty()) {
            progress << drawn << std::endl;
            continue;
        }
        std::cout << "FAILED " << to_text(scenario) << "\n    " << judgement.violation << std::endl;
        if (!keep_going) {
            if (invalid.empty()) print_shrunk(scenario, without, judgement.violation);
            return false;
        }
        ++failures[kind_of(judgement.violation)];
        ++failed;
    }
    print_counts(counts);
    for (const auto& [kind, number] : failures) std::cout << number << " x " << kind << '\n';
    std::cout << R"({"first_seed": )" << first << R"(, "scenarios": )" << count << R"(, "failed": )" << failed << "}\n";
    return failed == 0;
}

// Most scenarios depend on few rules, so all are switched off together. A group with which the scenario fails is halved.
bool Campaign::find_mutations(Rules rules) const {
    for (std::uint64_t seed = first; seed - first < count && !rules.empty(); ++seed) {
        const Scenario scenario = draw(seed);
        std::optional<bool> holds;
        for (std::vector<Rules> groups{rules}; !groups.empty();) {
            const Rules group = std::move(groups.back());
            groups.pop_back();
            const Trial trial = run_and_judge(scenario, group);
            const std::string& violation = trial.judgement.violation;
            if (violation.empty()) continue;
            if (!holds) holds = run_and_judge(scenario, {}).judgement.violation.empty();
            if (!*holds) {
                std::cout << "FAILED " << to_text(scenario) << std::endl;
                break;
            }
            const Rules& suspects = violation.starts_with("crash") ? group : trial.skipped_rules;
            if (suspects.size() > 1) {
                std::ranges::move(halves(suspects, seed), std::back_inserter(groups));
            } else if (!suspects.empty()) {
                std::cout << *suspects.begin() << " | " << kind_of(violation) << " | " << to_text(scenario) << std::endl;
                rules.erase(*suspects.begin());
            }
        }
    }
    for (const std::string& rule : rules) std::cout << rule << " was not caught\n";
    return rules.empty();
}

bool Campaign::run_places(std::span<const SingleFault> scenarios,
                          const std::function<Judgement(const Scenario&)>& run_one) const {
    std::set<std::string> held;
    std::ifstream earlier{progress_file};
    for (std::string line; std::getline(earlier, line);) held.insert(line);
    std::ofstream progress{progress_file, std::ios::app};
    std::map<std::string, std::uint64_t> counts;
    std::uint64_t runs = 0;
    std::uint64_t failed = 0;
    for (std::uint64_t place = first; place - first < count; ++place) {
        const auto& [name, scenario] = scenarios[place - 1];
        const std::string text = to_text(scenario);
        if (held.contains(text)) {
            ++counts["scenarios held in an earlier run"];
            continue;
        }
        const Judgement judgement = run_one(scenario);
        ++runs;
        for (const auto& [what, number] : judgement.counts) counts[what] += number;
        if (judgement.violation.empty()) {
            progress << text << std::endl;
            continue;
        }
        std::cout << "FAILED " << place << " (" << name << ") " << text << "\n    " << judgement.violation << std::endl;
        ++counts["x " + kind_of(judgement.violation)];
        ++failed;
        if (!keep_going) break;
    }
    print_counts(counts);
    std::cout << R"({"first_seed": )" << first << R"(, "scenarios": )" << runs << R"(, "failed": )" << failed << "}\n";
    return failed == 0;
}

}  // namespace holdfast::world
