#include "healthcheck/problems/problem_list.hpp"

#include <algorithm>
#include <set>
#include <string>
#include <tuple>
#include <utility>

#include "healthcheck/other_instance.hpp"
#include "healthcheck/problems/missed_problems.hpp"
#include "healthcheck/problems/own_problems.hpp"
#include "healthcheck/problems/pair_problems.hpp"
#include "healthcheck/role.hpp"
#include "shared/health/problems.hpp"

namespace holdfast::healthcheck {

namespace {

using health::Effect;
using health::ProblemCode;
using health::Severity;

// Without a target at either instance, nobody is told of anything. With one, the instance that lacks it is the problem.
void name_one_sided_alarms(const StatusDocument& status, std::vector<Problem>& problems) {
    if (!status.other_problems || std::ranges::count(problems, ProblemCode::kNoNotifications, &Problem::code) != 1) return;
    std::ranges::find(problems, ProblemCode::kNoNotifications, &Problem::code)->code = ProblemCode::kNotificationsOneSided;
}

void set_effects(const StatusDocument& status, std::vector<Problem>& problems) {
    std::string standby;
    if (performs_duties_here(status)) standby = other_machine_of(status);
    if (other_is_on_duty(status)) standby = own_machine_of(status);
    // A primary learns of a secondary from its polls or from a quorum, so one that is still starting may not know of it.
    const bool may_be_pair = status.knows_peer || !own_machine_of(status).empty() || status.health.state == state::kStarting;
    const bool other_is_unreachable =
        status.protectors.size() > 2 && may_be_pair && !other_summary_of(status) && !status.other_problems;
    for (Problem& problem : problems) {
        const health::ProblemRow& row = row_of(problem.code);
        const bool at_standby = !standby.empty() && problem.machine == standby;
        problem.effect = at_standby ? std::min(row.effect, Effect::kNoSpare) : effect_on_duty(problem);
        // Only the instance on duty knows whether it still signs anything.
        if (problem.code == ProblemCode::kPauseBlocksTakeover && other_summary_of(status) && !standby.empty())
            problem.effect = Effect::kSomeLost;
        // The other instance may reach a quorum, and have taken over.
        if (problem.code == ProblemCode::kNoQuorum && other_is_unreachable)
            problem.effect = std::min(problem.effect, Effect::kUnknown);
        if (problem.machine == other_machine_of(status) && is_rebooting(status.facts.shutdowns.other_instance, status.now))
            problem.rebooting = problem.rebooting || row.component != health::Component::kProtector;
    }
}

// What both instances report becomes one entry. The primary's words are kept, whichever instance makes the list.
void merge_equal_problems(const StatusDocument& status, std::vector<Problem>& problems, std::size_t own_count) {
    if (status.health.role == "secondary")
        std::rotate(problems.begin(), problems.begin() + static_cast<std::ptrdiff_t>(own_count), problems.end());
    std::vector<Problem> merged;
    for (Problem& problem : problems) {
        const auto first = std::ranges::find_if(merged, [&problem](const Problem& one) {
            return one.code == problem.code && one.subject == problem.subject && one.planned == problem.planned;
        });
        if (first == merged.end()) {
            merged.push_back(std::move(problem));
            continue;
        }
        const health::Component component = row_of(problem.code).component;
        const bool is_of_installation = component == health::Component::kQuorum || is_advisory(problem);
        if (first->machine != problem.machine) first->machine = is_of_installation ? "" : kBothMachines;
        if (!first->detail.contains(problem.detail) && component == health::Component::kSplit)
            first->detail += "; " + problem.detail;
        // Without a role in it, the id names this instance's check.
        if (!id_of(problem).contains('/')) first->id = problem.id;
        first->effect = std::max(first->effect, problem.effect);
        first->failing = first->failing || problem.failing;
        // The nearer deadline is the one to name.
        if (problem.urgent && !first->urgent) {
            first->urgent = true;
            first->value = problem.value;
            first->revision = problem.revision;
        }
        first->rebooting = first->rebooting || problem.rebooting;
        first->stops_all_keys = first->stops_all_keys || problem.stops_all_keys;
        first->lasted = first->lasted || problem.lasted;
        first->consequence = first->consequence && problem.consequence;
    }
    problems = std::move(merged);
}

// A cause on one machine does not explain a problem on both.
bool explains(const Problem& cause, const Problem& effect) {
    if (cause.planned || effect.planned || &cause == &effect) return false;
    if (effect.machine == kBothMachines && !cause.machine.empty() && cause.machine != kBothMachines) return false;
    return can_explain(cause, effect) || (is_same_fault(cause, effect) && cause.code < effect.code);
}

// If one machine has a more specific fault of its beacon node, what both report remains a problem of the other alone.
void narrow_to_unexplained_machine(const StatusDocument& status, std::vector<Problem>& problems) {
    for (Problem& problem : problems) {
        if (problem.machine != kBothMachines || row_of(problem.code).component != health::Component::kNode) continue;
        const auto cause = std::ranges::find_if(problems, [&problem](const Problem& one) {
            return !one.planned && !one.consequence && one.code < problem.code && is_same_fault(one, problem);
        });
        if (cause == problems.end()) continue;
        if (cause->machine == own_machine_of(status)) problem.machine = other_machine_of(status);
        if (cause->machine == other_machine_of(status)) problem.machine = own_machine_of(status);
    }
}

// A planned wait is why its instance is not ready.
void excuse_waiting_standby(std::vector<Problem>& problems) {
    for (Problem& problem : problems) {
        if (row_of(problem.code).component != health::Component::kStandby) continue;
        const bool waits = std::ranges::any_of(problems, [&problem](const Problem& wait) {
            const bool is_wait = wait.code == ProblemCode::kPlannedWait || wait.code == ProblemCode::kStarting;
            return is_wait && wait.planned && machines_overlap(wait.machine, problem.machine);
        });
        if (waits) problem.consequence = problem.planned = true;
    }
}

void mark_consequences(std::vector<Problem>& problems) {
    for (Problem& effect : problems) {
        for (Problem& cause : problems) {
            if (!explains(cause, effect)) continue;
            effect.consequence = true;
            // One instance alone cannot know more than that.
            if (cause.effect != Effect::kUnknown) cause.effect = std::max(cause.effect, effect.effect);
        }
    }
    excuse_waiting_standby(problems);
}

// Nothing is lost while all validators are queued or done.
bool has_duties(const HealthDocument& health) {
    const auto keys = health.performance ? health.performance->progress.duty_keys : std::nullopt;
    return !keys || keys->loaded > 0 || health.configuration.key_count == 0;
}

bool work_can_explain(const Problem& problem) {
    return row_of(problem.code).during_reboot && problem.effect < Effect::kSomeLost;
}

bool is_of_protector(const Problem& problem) { return row_of(problem.code).component == health::Component::kProtector; }

// The machine that a timed pause excuses: the standby's if that has a fault, and otherwise the first that has one.
std::string find_machine_in_maintenance(const StatusDocument& status, const std::vector<Problem>& problems) {
    const std::string standby = status.health.on_duty ? other_machine_of(status) : own_machine_of(status);
    std::set<std::string> machines;
    for (const Problem& problem : problems) {
        const bool is_on_one_machine = !problem.machine.empty() && problem.machine != kBothMachines;
        if (work_can_explain(problem) && !problem.planned && !problem.consequence && is_on_one_machine)
            machines.insert(problem.machine);
    }
    return machines.empty() || machines.contains(standby) ? standby : *machines.begin();
}

void excuse_maintenance(const StatusDocument& status, std::vector<Problem>& problems) {
    const std::string machine = find_machine_in_maintenance(status, problems);
    // Outside the layout of setup, any one protector may share an instance's machine.
    const bool knows_layout = has_instance(status.machines.machine_of("p1"));
    std::string protector;
    for (Problem& problem : problems) {
        if (problem.planned || !work_can_explain(problem)) continue;
        if (is_of_protector(problem) && !knows_layout) {
            if (protector.empty()) protector = problem.subject;
            problem.planned = problem.subject == protector;
        } else {
            problem.planned = problem.machine.empty() || problem.machine == machine ||
                              (problem.code == ProblemCode::kLinkDown && has_instance(machine));
        }
    }
}

void set_severity(const StatusDocument& status, Problem& problem) {
    const health::ProblemRow& row = row_of(problem.code);
    const bool loses = problem.effect >= Effect::kSomeLost;
    if (work_can_explain(problem) && problem.rebooting) problem.expected = true;
    const bool critical = problem.urgent || row.urgency == health::Urgency::kCritical ||
                          (row.urgency == health::Urgency::kByEffect && loses && has_duties(status.health));
    problem.severity = critical ? Severity::kCritical : Severity::kWarning;
    if (problem.planned) problem.severity = Severity::kInfo;
}

// The accepted branch usually has fewer blocks than the rejected one. That is no fault of its beacon nodes, and costs no duty.
void drop_comparison_with_rejected_branch(std::vector<Problem>& problems) {
    if (!std::ranges::contains(problems, ProblemCode::kRejectedBranch, &Problem::code)) return;
    std::erase_if(problems, [](const Problem& one) {
        return one.code == ProblemCode::kDifferentBranches || one.code == ProblemCode::kNodeBehind;
    });
}

// The runbook of a chain split has the operator stop a beacon node, and a restart or a resync can put one on the invalid
// branch.
void protect_nodes_in_split(const StatusDocument& status, std::vector<Problem>& problems) {
    const bool undecided = std::ranges::any_of(problems, [](const Problem& one) {
        return row_of(one.code).component == health::Component::kSplit && one.code != ProblemCode::kRejectedBranch;
    });
    for (Problem& problem : problems) {
        const bool is_fault =
            row_of(problem.code).component == health::Component::kNode || problem.code == ProblemCode::kSpareNodeDown;
        const bool is_upgrade = problem.code == ProblemCode::kUpgradeDue || problem.code == ProblemCode::kNodeLacksFork;
        const bool is_lockout = problem.code == ProblemCode::kLockedOut;
        if (undecided && (is_fault || is_upgrade || is_lockout)) {
            problem.action = "Decide the chain split first.";
        } else if (status.branch_accepted && is_fault) {
            problem.action =
                "If this node followed the invalid branch, repair or replace it before you use it again. Do not resync a node "
                "on the accepted branch, which may merely have few blocks.";
        } else if (status.young_hold && (is_fault || is_lockout)) {
            problem.action =
                "The chain may have split, so do not restart or resync a node yet. Look again in two minutes. If no split is "
                "reported then: " +
                action_of(problem);
        }
    }
}

}  // namespace

std::vector<Problem> find_problems(const StatusDocument& status) {
    std::vector<Problem> problems = find_own_problems(status);
    if (!status.health.keys_removed) add_missed_duty_problems(status, problems);
    const std::size_t own_count = problems.size();
    if (!status.health.keys_removed) add_pair_problems(status, problems);
    name_one_sided_alarms(status, problems);
    drop_comparison_with_rejected_branch(problems);
    set_effects(status, problems);
    merge_equal_problems(status, problems, own_count);
    narrow_to_unexplained_machine(status, problems);
    mark_consequences(problems);
    protect_nodes_in_split(status, problems);
    if (in_maintenance(status)) excuse_maintenance(status, problems);
    for (Problem& problem : problems) set_severity(status, problem);
    std::ranges::stable_sort(problems, {}, [](const Problem& problem) {
        const bool is_hold = row_of(problem.code).check == Check::kChainSplit;
        return std::tuple{
            !is_hold,     is_advisory(problem), problem.planned, problem.consequence, problem.severity != Severity::kCritical,
            problem.code, problem.machine,      problem.subject};
    });
    return problems;
}

std::string_view alert_of(const Problem& problem, const StatusDocument& status) {
    const health::ProblemRow& row = row_of(problem.code);
    const bool costs_only_the_spare = row.effect >= Effect::kSomeLost && problem.effect == Effect::kNoSpare;
    if (row.alert.empty() || !(costs_only_the_spare || row.alert == "HoldfastNoRelief")) return row.alert;
    const bool secondary_on_duty = performs_duties_here(status) == (status.health.role == "secondary");
    return secondary_on_duty ? "HoldfastSecondaryOnDuty" : "HoldfastNoRelief";
}

}  // namespace holdfast::healthcheck
