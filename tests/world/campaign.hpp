// Runs and judges scenarios, and prints the results.
#pragma once

#include <cstdint>
#include <functional>
#include <istream>
#include <span>
#include <string>

#include "tests/world/enumeration.hpp"
#include "tests/world/judge/judge.hpp"
#include "tests/world/mutations.hpp"

namespace holdfast::world {

struct Trial {
    Judgement judgement;
    Rules skipped_rules;
};

// The violation, then each count as "\tNUMBER NAME" and each skipped rule as "\tNAME".
[[nodiscard]] std::string to_text(const Trial& trial);
[[nodiscard]] Trial parse_trial(const std::string& text);

[[nodiscard]] Trial run_and_judge(const Scenario& scenario, const Rules& without, bool trace = false);
void print_counts(const std::map<std::string, std::uint64_t>& counts);
// Prints the simplest scenario with the same kind of violation.
void print_shrunk(const Scenario& scenario, const Rules& without, const std::string& violation);

// Each line is a comment, a scenario that must hold, or a line of find_mutations(). Returns whether all are as they say.
[[nodiscard]] bool run_list(std::istream& lines);

struct Campaign {
    std::function<Scenario(std::uint64_t seed)> draw;
    std::uint64_t first{1};
    std::uint64_t count{100};
    bool keep_going{false};
    // A run that ends before its recovery can be judged is repeated with more epochs.
    bool judges_every_recovery{false};
    // Each scenario that holds is appended to this file, and those that it lists are not run again. Empty: none.
    std::string progress_file;

    // Returns whether all properties hold.
    [[nodiscard]] bool run(const Rules& without) const;
    // The seeds are places in `scenarios`. Prints each violation as it is, and returns whether there was none.
    [[nodiscard]] bool run_places(std::span<const SingleFault> scenarios,
                                  const std::function<Judgement(const Scenario&)>& run_one) const;
    // For each rule, prints a scenario that holds with it and fails without it. Returns whether there is one for every rule.
    [[nodiscard]] bool find_mutations(Rules rules) const;
};

}  // namespace holdfast::world
