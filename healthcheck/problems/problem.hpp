// One entry of the installation's list of problems, and its words. Pure.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "shared/base/time.hpp"
#include "shared/health/checks.hpp"

namespace holdfast::page {
struct Problem;
}

namespace holdfast::healthcheck {

inline constexpr const char* kBothMachines = "both machines";

struct Problem {
    health::ProblemCode code{};
    std::string detail{};   // technical, and without secrets
    std::string subject{};  // which one of several, such as a protector's name
    std::string value{};    // for the row's sentence
    std::string machine{};  // such as "the witness"; empty for the whole installation, and on a single machine
    std::optional<WallTime> since{};
    std::string id{};        // in /status; empty for the row's
    std::string action{};    // empty for the row's
    std::string revision{};  // a new one is notified again
    bool failing{false};     // a health check fails because of it, at this instance or the one on duty
    bool planned{false};     // it was announced, or ends by itself: no action is needed
    bool urgent{false};      // critical, whatever its effect
    bool rebooting{false};   // a clean shutdown of its machine explains it
    bool lasted{false};      // its delay passed before this process started
    bool consequence{false};
    bool stops_all_keys{false};  // a halt that leaves no key signing

    // From find_problems().
    health::Effect effect{};
    health::Severity severity{};
    bool expected{false};  // nobody is alerted for now, although the status shows it

    // From ProblemTimer.
    bool due{false};        // it is a root cause that has lasted its delay, so the operator is alerted
    bool recurring{false};  // it keeps returning, so a short absence is no recovery

    friend bool operator==(const Problem&, const Problem&) = default;
};

[[nodiscard]] bool has_instance(std::string_view machine);
// Whether the two name the same machine. An empty name and kBothMachines stand for several.
[[nodiscard]] bool machines_overlap(std::string_view one, std::string_view other);
// Whether one repair would end both.
[[nodiscard]] bool is_same_fault(const Problem& one, const Problem& other);
// Whether the row of `effect` lists the component of `cause`, and their machines fit.
[[nodiscard]] bool can_explain(const Problem& cause, const Problem& effect);
// Its effect if its machine's instance is on duty.
[[nodiscard]] health::Effect effect_on_duty(const Problem& problem);
// A warning about the setup, rather than a fault.
[[nodiscard]] bool is_advisory(const Problem& problem);

// Its `id` in /status.
[[nodiscard]] std::string id_of(const Problem& problem);
// What is wrong, without the machine unless the row's sentence has it.
[[nodiscard]] std::string sentence_of(const Problem& problem);
// What is wrong, and where.
[[nodiscard]] std::string title_of(const Problem& problem);
// Empty if there is nothing to do.
[[nodiscard]] std::string action_of(const Problem& problem);
// The all-clear, with the machine. Empty if the problem has none.
[[nodiscard]] std::string end_of(const Problem& problem);
// For the page and /status. `now` decides whether `since` needs a date.
[[nodiscard]] page::Problem in_words(const Problem& problem, WallTime now);

}  // namespace holdfast::healthcheck
