// holdfast-scenarios: generates, runs, judges and shrinks scenarios in virtual time (tests/world/README.md).
#include <algorithm>
#include <charconv>
#include <fstream>
#include <iostream>
#include <span>
#include <sstream>

#include "tests/world/campaign.hpp"
#include "tests/world/claims/runner.hpp"
#include "tests/world/claims/shapes.hpp"
#include "tests/world/counts/counts_scenarios.hpp"
#include "tests/world/counts/runner.hpp"
#include "tests/world/endurance.hpp"
#include "tests/world/enumeration.hpp"
#include "tests/world/fault_costs.hpp"
#include "tests/world/generator.hpp"
#include "tests/world/mutations.hpp"
#include "tests/world/study_runner.hpp"
#include "tests/world/takeovers.hpp"
#include "tests/world/told/runner.hpp"
#include "tests/world/told/told_scenarios.hpp"

namespace holdfast::world {
namespace {

constexpr int kUsageError = 2;
constexpr std::string_view kUsage =
    R"(Run a failover pair or a distributed validator cluster through generated faults, in virtual time.

Usage: holdfast-scenarios [OPTIONS]

  --clusters         generate distributed validator clusters instead of pairs
  --enumerate        take the enumerated faults of a pair with a witness instead; a seed is a place in that list
  --single           with --enumerate: only the scenarios with one fault
  --claims           test what the operator is told by acting on it, instead of judging the properties; not with --shrink
  --told             judge the notifications, status and metrics of each single fault; a seed is a place in that list
  --counts           compare every figure of every surface with the chain, in each single fault; seeds as with --told
  --costs            count what each single fault costs that pair in both roles, and a plain client
  --study NAME       count lockouts, losses and moves on the mainnet preset: splits, split-limits, orphans,
                     ordinary-faults, late-node, day or jitter; conflicts with a client that ran during an outage:
                     spare-client; or what a lying witness achieves: wrong-witness;
                     a later --replay, --shrink or --mutations takes its seeds from this study
  --progress FILE    record the scenarios that hold, or a study's results, and skip those that FILE already lists
  --first SEED       the first seed (default 1)
  --count N          how many scenarios to run (default 100; all with --told or --counts)
  --keep-going       list every failure, unshrunk, instead of stopping at the first
  --faults FAULTS    keep each seed's topology, but use these faults, shifted by up to an epoch
  --replay SCENARIO  run one scenario with a trace; SCENARIO is a seed or the text that a failure prints
  --shrink SCENARIO  simplify a failing scenario
  --list FILE        run the scenarios and mutations that this file lists
  --without RULES    switch these safety or failover rules off (comma-separated)
  --mutations RULES  find a scenario that fails without each of these rules (or "all")
  --endurance HOURS  run one long scenario, and check that memory, files and connections stay bounded
  --takeovers N      measure the slowest of N takeovers of each kind

Exit codes: 0 all properties hold, 1 a property is violated or a mutation was not caught, 2 usage error.

Example:
  holdfast-scenarios --clusters --first 100 --count 20
)";

struct Options {
    Campaign campaign;
    std::uint64_t takeovers{0};
    std::uint64_t endurance{0};
    std::optional<Scenario> faults;
    std::optional<Scenario> replay;
    std::optional<Scenario> shrink;
    std::optional<ClaimTrial> claim_trial;  // of `replay`
    std::optional<Study> study;
    std::ifstream list;
    Rules without;
    Rules mutations;
    bool clusters{false};
    bool costs{false};
    bool claims{false};
    bool told{false};
    bool counts{false};
    std::vector<Scenario> enumerated;
    std::vector<SingleFault> named;  // of `told` or `counts`; their scenarios are in `enumerated` too

    [[nodiscard]] Scenario draw(std::uint64_t seed) const {
        if (study) return study->runs[(seed - 1) % study->runs.size()].scenario;
        if (!enumerated.empty()) return enumerated[(seed - 1) % enumerated.size()];
        if (clusters) return generate_cluster(seed);
        return claims ? generate_for_claims(seed) : generate(seed);
    }
};

bool parse_number(std::string_view text, std::uint64_t& number) {
    const auto [end, error] = std::from_chars(text.begin(), text.end(), number);
    return error == std::errc{} && end == text.end();
}

bool parse_rules(const std::string& text, Rules& rules) {
    const Rules known = all_rules();
    if (text == "all") rules.insert(known.begin(), known.end());
    std::istringstream names{text == "all" ? "" : text};
    for (std::string name; std::getline(names, name, ',');) rules.insert(name);
    return !rules.empty() && std::ranges::includes(known, rules);
}

bool parse_option(std::string_view name, const std::string& value, Options& options) {
    if (name == "--first") return parse_number(value, options.campaign.first);
    if (name == "--count") return parse_number(value, options.campaign.count);
    if (name == "--takeovers") return parse_number(value, options.takeovers);
    if (name == "--endurance") return parse_number(value, options.endurance);
    if (name == "--faults") return (options.faults = parse_scenario(value)).has_value();
    if (name == "--study") return (options.study = find_study(value)).has_value();
    if (name == "--list") return (options.list = std::ifstream{value}).is_open();
    if (name == "--progress") return std::ofstream{options.campaign.progress_file = value, std::ios::app}.is_open();
    if (name == "--without") return parse_rules(value, options.without);
    if (name == "--mutations") return parse_rules(value, options.mutations);
    if (name != "--replay" && (name != "--shrink" || options.claims || !options.named.empty())) return false;
    std::optional<Scenario>& scenario = name == "--replay" ? options.replay : options.shrink;
    std::uint64_t seed = 0;
    scenario = parse_number(value, seed) ? options.draw(seed) : parse_scenario(value);
    if (options.claims) options.claim_trial = parse_claim_trial(value);
    if (options.claim_trial) scenario = options.claim_trial->scenario;
    return scenario.has_value();
}

Scenario with_faults(Scenario scenario, std::vector<Fault> faults) {
    const Time shift = kSlotTime / 1000 * static_cast<std::int64_t>(mix(scenario.seed, 0) % (1000 * scenario.epoch_slots()));
    for (Fault& fault : faults) {
        fault.start += shift;
        // Three epochs to recover.
        scenario.epochs =
            std::max(scenario.epochs, (slot_at(fault.end()) - scenario.first_slot()) / scenario.epoch_slots() + 3);
    }
    scenario.faults = std::move(faults);
    scenario.actions.clear();
    return scenario;
}

int run_one(const Scenario& scenario, const Options& options) {
    if (const std::string problem = why_invalid(scenario); !problem.empty()) {
        std::cerr << "holdfast-scenarios: " << to_text(scenario) << ": " << problem << '\n';
        return kUsageError;
    }
    if (options.counts) return replay_counts(scenario) ? 0 : 1;
    if (options.told) {
        if (scenario.installed != 0 && !scenario.faults.empty()) return replay_told(scenario) ? 0 : 1;
        std::cerr << "holdfast-scenarios: --told needs a scenario with installed=1 and a fault\n";
        return kUsageError;
    }
    if (options.claims) return replay_claim_trial(options.claim_trial.value_or(claim_trial_of(scenario))) ? 0 : 1;
    std::cout << to_text(scenario) << '\n';
    const Judgement judgement = run_and_judge(scenario, options.without, options.replay.has_value()).judgement;
    print_counts(judgement.counts);
    std::cout << (judgement.violation.empty() ? "all properties hold" : judgement.violation) << '\n';
    if (options.shrink && !judgement.violation.empty()) print_shrunk(scenario, options.without, judgement.violation);
    return judgement.violation.empty() ? 0 : 1;
}

int run(Options& options) {
    if (options.claims || options.study) switch_rules_off(options.without);
    if (options.takeovers > 0) return measure_takeovers(options.takeovers, std::cout) ? 0 : 1;
    if (options.costs) return measure_fault_costs(options.campaign.first, options.campaign.count, std::cout) ? 0 : 1;
    if (options.list.is_open()) return (options.claims ? run_claim_list : run_list)(options.list) ? 0 : 1;
    if (options.endurance > 0) return run_endurance(options.endurance, std::cout) ? 0 : 1;
    if (options.replay || options.shrink) return run_one(options.replay ? *options.replay : *options.shrink, options);
    if (const std::uint64_t size = options.study ? options.study->runs.size() : options.enumerated.size(); size != 0) {
        if (options.campaign.first == 0 || options.campaign.first > size) {
            std::cerr << "holdfast-scenarios: --first must be from 1 to " << size << " for this list\n";
            return kUsageError;
        }
        options.campaign.judges_every_recovery = true;
        options.campaign.count = std::min(options.campaign.count, size + 1 - options.campaign.first);
    }
    if (!options.named.empty())
        return (options.counts ? run_counts_campaign : run_told_campaign)(options.named, options.campaign) ? 0 : 1;
    if (options.study && options.mutations.empty()) return run_study(*options.study, options.campaign, std::cout) ? 0 : 1;
    options.campaign.draw = [&options](std::uint64_t seed) {
        return options.faults ? with_faults(options.draw(seed), options.faults->faults) : options.draw(seed);
    };
    if (options.claims) return run_claim_campaign(options.campaign) ? 0 : 1;
    const bool passed =
        options.mutations.empty() ? options.campaign.run(options.without) : options.campaign.find_mutations(options.mutations);
    return passed ? 0 : 1;
}

int run(std::span<char*> arguments) {
    Options options;
    const auto given = [&](std::string_view flag) {
        return std::ranges::any_of(arguments, [flag](std::string_view word) { return word == flag; });
    };
    // First, because they change what a seed means.
    options.clusters = given("--clusters");
    if (given("--enumerate")) options.enumerated = enumerate_scenarios();
    if (given("--single"))
        std::erase_if(options.enumerated, [](const Scenario& one) { return one.faults.size() + one.actions.size() != 1; });
    options.told = given("--told");
    options.counts = given("--counts");
    if (options.told || options.counts) {
        options.named = options.counts ? counts_scenarios() : told_scenarios();
        options.enumerated.clear();
        for (const SingleFault& one : options.named) options.enumerated.push_back(one.scenario);
        options.campaign.count = options.named.size();
    }
    options.costs = given("--costs");
    options.claims = given("--claims");
    for (std::size_t i = 1; i < arguments.size(); ++i) {
        const std::string_view name = arguments[i];
        if (name == "--help") {
            std::cout << kUsage;
            return 0;
        }
        if (name == "--clusters" || name == "--enumerate" || name == "--costs" || name == "--claims" || name == "--told" ||
            name == "--counts" || name == "--single")
            continue;
        if (name == "--keep-going") {
            options.campaign.keep_going = true;
        } else if (++i == arguments.size() || !parse_option(name, arguments[i], options)) {
            std::cerr << "holdfast-scenarios: " << name << ": unknown option or invalid value; see --help\n";
            return kUsageError;
        }
    }
    return run(options);
}

}  // namespace
}  // namespace holdfast::world

int main(int argc, char** argv) { return holdfast::world::run(std::span{argv, static_cast<std::size_t>(argc)}); }
