#include "healthcheck/problems/problem.hpp"

#include <utility>

#include "healthcheck/page/machines.hpp"
#include "healthcheck/page/wording.hpp"
#include "shared/base/time_text.hpp"
#include "shared/health/problem_text.hpp"
#include "shared/health/problems.hpp"
#include "shared/page/components.hpp"

namespace holdfast::healthcheck {

namespace {

using health::Component;

std::string fill_in(std::string_view text, const Problem& problem) {
    return health::fill_in(text, {problem.machine, problem.subject, problem.value});
}

std::string with_machine(std::string_view text, const Problem& problem) {
    std::string filled = fill_in(text, problem);
    if (problem.machine.empty() || text.contains("{machine}")) return filled;
    // The link between the two is on neither.
    if (problem.code == health::ProblemCode::kLinkDown) return filled;
    return "On " + problem.machine + ", " + within_sentence(std::move(filled));
}

}  // namespace

bool has_instance(std::string_view machine) {
    return machine == machine_of_role("primary") || machine == machine_of_role("secondary");
}

bool machines_overlap(std::string_view one, std::string_view other) {
    if (one.empty() || other.empty() || one == other) return true;
    return (one == kBothMachines && has_instance(other)) || (other == kBothMachines && has_instance(one));
}

bool is_same_fault(const Problem& one, const Problem& other) {
    const Component component = row_of(one.code).component;
    const bool by_component = component != Component::kOther && component != Component::kStop;
    return (one.code == other.code || (by_component && component == row_of(other.code).component)) &&
           one.subject == other.subject && machines_overlap(one.machine, other.machine);
}

bool can_explain(const Problem& cause, const Problem& effect) {
    const Component component = row_of(cause.code).component;
    // The quorum that an instance lacks is on the other machines.
    const bool anywhere = component == Component::kQuorum && row_of(effect.code).component == Component::kProtector;
    return row_of(effect.code).causes.contains(component) && (anywhere || machines_overlap(cause.machine, effect.machine));
}

health::Effect effect_on_duty(const Problem& problem) {
    // A node that returns errors is still asked for duties, and a retry may succeed.
    if (problem.code == health::ProblemCode::kNodeErrors) return health::Effect::kUnknown;
    // While the beacon nodes are usable, attestations go on.
    const bool only_blocks = problem.code == health::ProblemCode::kExecutionOffline &&
                             problem.id.ends_with(health::row_of(health::Check::kExecutionClients).name);
    return only_blocks ? health::Effect::kSomeLost : row_of(problem.code).effect;
}

bool is_advisory(const Problem& problem) { return row_of(problem.code).urgency == health::Urgency::kAdvice; }

std::string id_of(const Problem& problem) {
    const health::ProblemRow& row = row_of(problem.code);
    if (!problem.id.empty()) return problem.id;
    if (!row.id.empty()) return std::string{row.id};
    return std::string{row.check ? health::row_of(*row.check).name : row.name};
}

std::string sentence_of(const Problem& problem) { return fill_in(row_of(problem.code).sentence, problem); }

std::string title_of(const Problem& problem) { return as_sentence_start(with_machine(row_of(problem.code).sentence, problem)); }

std::string action_of(const Problem& problem) {
    return problem.action.empty() ? fill_in(row_of(problem.code).action, problem) : problem.action;
}

std::string end_of(const Problem& problem) {
    const std::string_view text = row_of(problem.code).ended;
    return text.empty() ? "" : as_sentence_start(with_machine(text, problem));
}

page::Problem in_words(const Problem& problem, WallTime now) {
    return {.urgent = problem.severity == health::Severity::kCritical,
            .what = title_of(problem),
            .detail = problem.detail,
            .advice = action_of(problem),
            .since = problem.since ? clock_text(*problem.since, now) : "",
            .id = id_of(problem),
            .failing = problem.failing,
            .planned = problem.planned,
            .machine = problem.machine,
            .consequence = problem.consequence,
            .advisory = is_advisory(problem),
            .code = std::string{row_of(problem.code).name},
            .subject = problem.subject};
}

}  // namespace holdfast::healthcheck
