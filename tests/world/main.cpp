// holdfast-scenarios: generates, runs, judges and shrinks scenarios in virtual time (docs/develop/scenarios.md).
#include <algorithm>
#include <charconv>
#include <iomanip>
#include <iostream>
#include <map>
#include <span>
#include <sstream>

#include "tests/world/generator.hpp"
#include "tests/world/judge/judge.hpp"
#include "tests/world/run.hpp"
#include "tests/world/takeovers.hpp"

namespace holdfast::world {
namespace {

constexpr int kUsageError = 2;
constexpr std::string_view kUsage =
    R"(Run a failover pair or a distributed validator cluster through generated faults, in virtual time.

Usage: holdfast-scenarios [OPTIONS]

  --clusters         generate distributed validator clusters instead of pairs
  --first SEED       the first seed (default 1)
  --count N          how many scenarios to run (default 100)
  --keep-going       list every failure, unshrunk, instead of stopping at the first
  --faults FAULTS    keep each seed's topology, but use these faults, shifted by up to an epoch
  --replay SCENARIO  run one scenario with a trace; SCENARIO is a seed or the text that a failure prints
  --shrink SCENARIO  simplify a failing scenario
  --takeovers N      measure the slowest of N takeovers of each kind

Exit codes: 0 all properties hold, 1 a property is violated, 2 usage error.

Example:
  holdfast-scenarios --clusters --first 100 --count 20
)";

struct Options {
    std::uint64_t first{1};
    std::uint64_t count{100};
    std::uint64_t takeovers{0};
    bool keep_going{false};
    std::optional<Scenario> faults;
    std::optional<Scenario> replay;
    std::optional<Scenario> shrink;
    bool clusters{false};

    [[nodiscard]] Scenario draw(std::uint64_t seed) const { return clusters ? generate_cluster(seed) : generate(seed); }
};

bool parse_number(std::string_view text, std::uint64_t& number) {
    const auto [end, error] = std::from_chars(text.begin(), text.end(), number);
    return error == std::errc{} && end == text.end();
}

bool parse_option(std::string_view name, const std::string& value, Options& options) {
    if (name == "--first") return parse_number(value, options.first);
    if (name == "--count") return parse_number(value, options.count);
    if (name == "--takeovers") return parse_number(value, options.takeovers);
    if (name == "--faults") return (options.faults = parse_scenario(value)).has_value();
    if (name != "--replay" && name != "--shrink") return false;
    std::optional<Scenario>& scenario = name == "--replay" ? options.replay : options.shrink;
    std::uint64_t seed = 0;
    scenario = parse_number(value, seed) ? options.draw(seed) : parse_scenario(value);
    return scenario.has_value();
}

// The child process returns the violation, and then each count as "\tNUMBER NAME".
Judgement run_and_judge(const Scenario& scenario, bool trace = false) {
    const auto evaluate = [&](const Recording& recording) {
        const Judgement judgement = judge(scenario, recording);
        std::string text = judgement.violation;
        std::ranges::replace(text, '\t', ' ');
        for (const auto& [name, count] : judgement.counts) text += '\t' + std::to_string(count) + ' ' + name;
        return text;
    };
    std::istringstream result{run_scenario(scenario, evaluate, {.trace = trace})};
    Judgement judgement;
    std::getline(result, judgement.violation, '\t');
    for (std::string entry; std::getline(result, entry, '\t');) {
        judgement.counts[entry.substr(entry.find(' ') + 1)] = std::stoull(entry);
    }
    return judgement;
}

std::string check(const Scenario& scenario) { return run_and_judge(scenario).violation; }

void print_counts(const std::map<std::string, std::uint64_t>& counts) {
    for (const auto& [name, count] : counts) std::cout << std::setw(10) << count << ' ' << name << '\n';
}

bool reject_invalid(const Scenario& scenario) {
    const std::string problem = why_invalid(scenario);
    if (!problem.empty()) std::cerr << "holdfast-scenarios: " << to_text(scenario) << ": " << problem << '\n';
    return !problem.empty();
}

int report_shrunk(const Scenario& scenario, const std::string& violation) {
    const Scenario small = shrink(scenario, [&](const Scenario& other) { return kind_of(check(other)) == kind_of(violation); });
    std::cout << check(small) << "\nreplay: scripts/prove scenarios --replay '" << to_text(small) << "'\n";
    return 1;
}

Scenario with_faults(Scenario scenario, std::vector<Fault> faults) {
    const Time shift = kSlotTime / 1000 * static_cast<std::int64_t>(mix(scenario.seed, 0) % (1000 * kSlotsPerEpoch));
    for (Fault& fault : faults) {
        fault.start += shift;
        // Three epochs to recover.
        scenario.epochs = std::max(scenario.epochs, (slot_at(fault.end()) - kFirstSlot) / kSlotsPerEpoch + 3);
    }
    scenario.faults = std::move(faults);
    return scenario;
}

int run_campaign(const Options& options) {
    std::map<std::string, std::uint64_t> failures;
    std::map<std::string, std::uint64_t> counts;
    std::uint64_t failed = 0;
    for (std::uint64_t seed = options.first; seed - options.first < options.count; ++seed) {
        const Scenario scenario = options.faults ? with_faults(options.draw(seed), options.faults->faults) : options.draw(seed);
        if (reject_invalid(scenario)) return kUsageError;
        const Judgement judgement = run_and_judge(scenario);
        const std::string& violation = judgement.violation;
        for (const auto& [name, count] : judgement.counts) counts[name] += count;
        if (violation.empty()) continue;
        std::cout << "FAILED " << to_text(scenario) << "\n    " << violation << std::endl;
        if (!options.keep_going) return report_shrunk(scenario, violation);
        ++failures[kind_of(violation)];
        ++failed;
    }
    print_counts(counts);
    for (const auto& [kind, count] : failures) std::cout << count << " x " << kind << '\n';
    std::cout << R"({"first_seed": )" << options.first << R"(, "scenarios": )" << options.count << R"(, "failed": )" << failed
              << "}\n";
    return failed == 0 ? 0 : 1;
}

int run(const Options& options) {
    if (options.takeovers > 0) return measure_takeovers(options.takeovers, std::cout) ? 0 : 1;
    if (!options.replay && !options.shrink) return run_campaign(options);
    const Scenario& scenario = options.replay ? *options.replay : *options.shrink;
    if (reject_invalid(scenario)) return kUsageError;
    std::cout << to_text(scenario) << '\n';
    const Judgement judgement = run_and_judge(scenario, options.replay.has_value());
    const std::string& violation = judgement.violation;
    print_counts(judgement.counts);
    if (options.shrink && !violation.empty()) return report_shrunk(scenario, violation);
    std::cout << (violation.empty() ? "all properties hold" : violation) << '\n';
    return violation.empty() ? 0 : 1;
}

int run(std::span<char*> arguments) {
    Options options;
    // First, because it changes what a seed means.
    options.clusters = std::ranges::any_of(arguments, [](std::string_view word) { return word == "--clusters"; });
    for (std::size_t i = 1; i < arguments.size(); ++i) {
        const std::string_view name = arguments[i];
        if (name == "--help") {
            std::cout << kUsage;
            return 0;
        }
        if (name == "--clusters") continue;
        if (name == "--keep-going") {
            options.keep_going = true;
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
