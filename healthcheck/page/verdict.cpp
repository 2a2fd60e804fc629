#include "healthcheck/page/verdict.hpp"

#include <algorithm>
#include <array>
#include <map>
#include <span>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include "healthcheck/fork_gap.hpp"
#include "healthcheck/other_instance.hpp"
#include "healthcheck/page/wording.hpp"
#include "healthcheck/pair/rules.hpp"
#include "healthcheck/problems/deadline.hpp"
#include "healthcheck/problems/own_problems.hpp"
#include "shared/base/time_text.hpp"
#include "shared/duties/missed_reasons.hpp"
#include "shared/health/problems.hpp"
#include "shared/page/number_text.hpp"

namespace holdfast::healthcheck {

namespace {

using Code = health::ProblemCode;
using health::Effect;

constexpr const char* kInactiveLine = "NOT YET: no validator is active on the chain";
constexpr const char* kFinishedLine = "no longer needed: all validators have exited";

struct VerdictLine {
    bool good{false};
    std::string text{};
};

struct SigningLine {
    SigningState state{};
    std::string text{};
};

// A hold costs nothing until the chain justifies another epoch.
SigningLine held_line(const std::string& instance) {
    return {SigningState::kUnconfirmed, "HELD: a chain split stops attestations with a new source at " + instance};
}

bool is_hold(const Problem& problem) { return row_of(problem.code).check == Check::kChainSplit; }

// Some keys sign nothing, as opposed to duties that are tried and lost.
bool stops_keys(const Problem& problem) {
    const std::optional<Check> check = row_of(problem.code).check;
    return problem.effect == Effect::kSomeLost && check && health::row_of(*check).stop;
}

bool stops_everything(const Problem& problem) { return problem.effect == Effect::kStopped || problem.stops_all_keys; }

// A warning whose effect is unknown leaves the attestations alone.
bool costs_duties(const Problem& problem) {
    if (problem.effect == Effect::kUnknown && row_of(problem.code).urgency == health::Urgency::kWarning) return false;
    return !problem.planned && problem.effect >= Effect::kSomeLost;
}

// The problem that says most about the duties. Null if none costs any.
const Problem* find_worst(std::span<const Problem> problems) {
    const auto worst = std::ranges::max_element(problems, {}, [](const Problem& one) {
        return std::tuple{costs_duties(one), !one.consequence, stops_everything(one), stops_keys(one), one.effect};
    });
    return worst != problems.end() && costs_duties(*worst) ? &*worst : nullptr;
}

bool reports_fault(SigningState state) {
    using enum SigningState;
    return state == kUnconfirmed || state == kStopped || state == kSomeStopped || state == kLosing;
}

// What the problems make of the line of the instance on duty. They never improve it.
SigningLine apply_problems(SigningLine line, std::span<const Problem> problems, const std::string& instance) {
    using enum SigningState;
    const Problem* worst = find_worst(problems);
    if (worst == nullptr || line.state == kStopped) return line;
    if (reports_fault(line.state) && (!stops_everything(*worst) || std::ranges::any_of(problems, is_hold))) return line;
    const std::string why = within_sentence(sentence_of(*worst));
    const bool has_duties = line.state != kInactive && line.state != kExited && line.state != kFinished;
    // The wait explains the missed duties, but it is no longer a planned one.
    if (line.state == kWaiting && worst->effect == Effect::kSomeLost && !stops_keys(*worst)) return {kStopped, line.text};
    if (stops_everything(*worst) || line.state == kWaiting || (stops_keys(*worst) && !has_duties))
        return {kStopped, "NO: " + why};
    if (!has_duties) return line;
    if (stops_keys(*worst)) return {kSomeStopped, "NOT FOR ALL VALIDATORS: " + why};
    if (worst->effect == Effect::kUnknown) return {kUnconfirmed, "NOT CONFIRMED: " + why};
    return {kLosing, "DUTIES ARE BEING LOST at " + instance};
}

// Of the instance on duty. Empty if that is the other one, and no current poll describes it.
std::optional<HealthSummary> summary_on_duty(const StatusDocument& status) {
    if (performs_duties_here(status)) return summarize(status.health);
    const std::optional<HealthSummary> other = other_summary_of(status);
    return other && other->on_duty ? other : std::nullopt;
}

std::optional<WallTime> end_of_planned_waits(std::span<const CheckState> checks) {
    std::optional<WallTime> end;
    for (const CheckState& check : checks) end = std::max(end, check.planned_until);
    return end;
}

// What the instance on duty signs if it has no problem but the planned waits among `problems`.
SigningLine line_of_keys(const HealthDocument& health, std::span<const Problem> problems, std::size_t signers,
                         std::size_t held_back) {
    const std::string all = count_text(signers + held_back, "active validator");
    if (held_back > 0) {
        return {signers == 0 ? SigningState::kWaiting : SigningState::kSomeWaiting,
                (signers == 0 ? "NOT YET: " : "NOT YET FOR ALL VALIDATORS: ") + std::to_string(held_back) + " of " + all +
                    " in the doppelganger check"};
    }
    const auto duty_keys = health.performance ? health.performance->progress.duty_keys : std::nullopt;
    const std::size_t with_duties = duty_keys ? duty_keys->signable : 0;
    if (signers == 0 && with_duties > 0)
        return {SigningState::kWorking, "yes, by " + health.instance + ", for " + count_text(with_duties, "exited validator") +
                                            " in the sync committee"};
    if (signers == 0) return {SigningState::kInactive, kInactiveLine};
    const auto waits_for = [problems](Check check) {
        return std::ranges::any_of(problems, [check](const Problem& one) {
            return one.code == Code::kPlannedWait && one.subject == health::row_of(check).name;
        });
    };
    if (waits_for(Check::kProtectors)) return {SigningState::kWaiting, "NOT YET: the protectors wait after their start"};
    if (waits_for(Check::kRefusals) || waits_for(Check::kLockedOut)) {
        return {SigningState::kSomeWaiting,
                "NOT YET FOR ALL VALIDATORS: the protectors wait with keys that are new or were imported"};
    }
    return {SigningState::kWorking, "yes, by " + health.instance + ", for " + all};
}

SigningLine inactive_line(const StakeSummary& stake, WallTime now) {
    const auto utc = [now](WallTime when) { return clock_text(when, now) + " UTC"; };
    if (stake.first_activation)
        return {SigningState::kInactive, kInactiveLine + ("; activation is at " + utc(*stake.first_activation))};
    if (stake.last_duty && stake.last_duty->latest_end > now) {
        const DutiesEnd& last = *stake.last_duty;
        const bool certain = last.sync_committee && last.end > now;
        return {SigningState::kExited, std::string{"NOT NOW: the validators have exited, but sync committee duties "} +
                                           (certain ? "follow" : "may follow") + "; keep running until " +
                                           utc(last.latest_end)};
    }
    if (count_validators(stake, StatusGroup::kUnknown) + count_validators(stake, StatusGroup::kPending) > 0)
        return {SigningState::kInactive, kInactiveLine + std::string{"; holdfast validators shows the state of each deposit"}};
    if (stake.last_duty) return {SigningState::kFinished, kFinishedLine};
    return {SigningState::kInactive, kInactiveLine};
}

bool has_problem(const StatusDocument& status, Code code) {
    return std::ranges::count(status.problems, code, &Problem::code) > 0;
}

SigningLine line_of_heartbeats(const StatusDocument& status) {
    const std::string other = other_name_of(status);
    if (has_problem(status, Code::kNoQuorum) || has_problem(status, Code::kNoQuorumForBlocks))
        return {SigningState::kUnconfirmed, "NOT CONFIRMED: " + other + " is on duty, but this instance sees no quorum"};
    if (!other_hold_of(status).empty()) return held_line(other);
    if (status.stake && status.active_validators + status.held_back == 0) return inactive_line(*status.stake, status.now);
    if (status.other_performs || (status.other && status.other->ready))
        return {SigningState::kWorking, "yes, by " + other + ", according to the protectors"};
    return {SigningState::kUnconfirmed, "NOT CONFIRMED: " + other + " is on duty, but not healthy"};
}

// Without a report from the instance on duty, only the problems that bind both instances have a certain effect.
std::vector<Problem> without_certainty(std::vector<Problem> problems) {
    for (Problem& problem : problems) {
        if (problem.effect >= Effect::kSomeLost && !row_of(problem.code).shared) problem.effect = Effect::kUnknown;
    }
    return problems;
}

SigningLine signing_line(const StatusDocument& status, const std::optional<HealthSummary>& on_duty) {
    // The other two machines have a quorum if they are running.
    if (has_problem(status, Code::kIsolated))
        return {SigningState::kUnconfirmed, "NOT CONFIRMED: not by this instance, which reaches no other machine"};
    if (is_cut_off(status))
        return {SigningState::kUnconfirmed,
                "NOT CONFIRMED: not by this instance, which reaches no quorum and no other instance"};
    const std::string instance = performs_duties_here(status) ? status.health.instance : other_name_of(status);
    if (on_duty && !on_duty->signing_text.empty()) {
        const SigningState state = on_duty->signing ? SigningState::kWorking : on_duty->signing_state;
        return apply_problems({state, on_duty->signing_text}, status.problems, instance);
    }
    if (other_is_on_duty(status))
        return apply_problems(line_of_heartbeats(status), without_certainty(status.problems), instance);
    // Without word from the other instance of a pair, that one may be on duty.
    const bool is_alone = own_machine_of(status).empty() && !status.knows_peer;
    const bool is_known = is_alone || other_summary_of(status) || status.other_problems;
    if (status.health.state == "starting") {
        const SigningState state = find_worst(status.problems) != nullptr ? SigningState::kStopped : SigningState::kWaiting;
        return {is_known ? state : SigningState::kUnconfirmed, "NOT YET: this instance is starting: " + status.health.reason};
    }
    if (status.health.state == "yielding" || status.health.state == "draining")
        return {SigningState::kUnconfirmed, "NOT CONFIRMED: this instance is handing over duty"};
    // Just after a handover, the last poll does not show its result yet.
    const bool poll_is_outdated = polled_primary(status) != nullptr && status.peer->last_answer < status.health.since;
    if (!is_known || poll_is_outdated) return {SigningState::kUnconfirmed, "NOT CONFIRMED: no instance is known to be on duty"};
    return {SigningState::kStopped, is_alone ? "NO: this instance is not on duty" : "NO: neither instance is on duty"};
}

// The outcome's text, with the reasons in words instead of codes.
std::string outcome_text(validator::Outcome outcome) {
    std::map<std::string, std::size_t> missed;
    const std::span<const duties::MissedReasonText> reasons = duties::missed_reasons();
    for (const auto& [code, count] : outcome.missed) {
        const auto reason = std::ranges::find(reasons, code, &duties::MissedReasonText::code);
        missed[reason == reasons.end() ? page::code_text(code) : "because " + std::string{reason->summary}] = count;
    }
    outcome.missed = std::move(missed);
    return outcome.text();
}

std::string duties_line(const StatusDocument& status, const std::optional<HealthSummary>& on_duty) {
    if (on_duty) return on_duty->duties_text.empty() ? "not known yet" : on_duty->duties_text;
    return other_is_on_duty(status) ? "not known: no report from " + other_name_of(status) : "not known";
}

std::optional<WallTime> start_of_signing(const StatusDocument& status, const std::optional<HealthSummary>& on_duty) {
    const std::optional<WallTime> end = end_of_planned_waits(on_duty ? on_duty->checks : status.health.checks);
    if (!status.stake || status.active_validators + status.held_back > 0) return end;
    return status.stake->first_activation ? std::max(end, status.stake->first_activation) : std::nullopt;
}

// Empty if nothing is known against a failover.
std::string redundancy_problem(Redundancy redundancy, const std::string& instance) {
    switch (redundancy) {
        case Redundancy::kPaused: return "PAUSED at " + instance;
        case Redundancy::kUnsuited: return "NOT READY: " + instance + " cannot take over";
        case Redundancy::kNoSpareProtector: return "AT RISK: " + instance + " reaches no spare protector";
        case Redundancy::kUnconfirmed: return "NOT CONFIRMED: there is no connection to " + instance;
        case Redundancy::kRefused: return "NOT READY: the protectors would refuse attestations of " + instance;
        default: return {};
    }
}

// Whether the state of signing here allows no conclusion about the validators.
bool is_inconclusive(const StatusDocument& status, SigningState state) {
    using enum SigningState;
    if (state == kSomeStopped && status.active_validators == 1 && status.held_back == 0) return true;
    if (state == kWorking) {
        return std::ranges::any_of(status.problems, [&status](const Problem& one) {
            // The instance that took over may fare no better.
            if (one.code == Code::kFailedOnDuty) return !one.consequence && !is_included_on_duty(status);
            return !one.planned && one.effect == Effect::kUnknown;
        });
    }
    // The other nodes of a distributed validator may sign without this one.
    const auto has = [&status](Code code) { return has_problem(status, code); };
    const bool others_may_sign = status.facts.has_key_shares && !has(Code::kTooFewDvPeers) && !has(Code::kSlashed);
    const bool chain_shows_loss = has(Code::kNotIncluded) || has(Code::kRecurringLosses);
    const bool does_not_sign = state == kStopped || state == kSomeStopped || state == kWaiting || state == kSomeWaiting;
    return others_may_sign && (does_not_sign || (state == kLosing && !chain_shows_loss));
}

std::optional<HealthSummary> summary_on_standby(const StatusDocument& status) {
    return status.health.on_duty ? other_summary_of(status) : summarize(status.health);
}

std::string name_standby(const StatusDocument& status) {
    if (!status.health.on_duty) return "this instance";
    return status.other ? status.other->instance : "the other instance";
}

std::string unready_standby_text(const StatusDocument& status) {
    std::string text = "NOT READY: " + name_standby(status) + " cannot take over";
    const HealthSummary standby = summary_on_standby(status).value_or(HealthSummary{});
    for (const CheckState& check : standby.checks) {
        if (check.is(Check::kDoppelganger) && check.planned_until)
            text += "; its doppelganger check ends by " + clock_text(*check.planned_until, status.now) + " UTC";
    }
    return text;
}

// Puts the refusal of the failover rules into words.
std::string refusal_text(const StatusDocument& status) {
    if (status.health.paused) {
        const std::optional<WallTime>& until = status.health.paused_until;
        return "PAUSED" + (until ? " until " + clock_text(*until, status.now) + " UTC" : "");
    }
    switch (status.decision_if_stuck) {
        case Reason::kPaused: return redundancy_problem(Redundancy::kPaused, other_name_of(status));
        case Reason::kDispute: return "NOT READY: " + sentence_of(Problem{Code::kCheckpointDispute});
        case Reason::kChosenBranch: return "NOT READY: duty stays on its branch until the chain split ends";
        default: return unready_standby_text(status);
    }
}

std::size_t count_available_protectors(const StatusDocument& status) {
    return static_cast<std::size_t>(std::ranges::count_if(status.protectors, &protection::MemberStatus::votes));
}

std::string too_few_protectors_text(const StatusDocument& status) {
    const std::size_t available = count_available_protectors(status);
    return "AT RISK: only " + std::to_string(available) + " of " + std::to_string(status.protectors.size()) +
           " protectors are available" + (available < status.quorum ? "" : ", so one more failure stops signing");
}

// The rules would move duty. Empty if nothing is known that would cost duties afterwards.
std::string loss_after_failover(const StatusDocument& status) {
    const HealthDocument& health = status.health;
    // The protectors would also refuse a lagging node's outdated checkpoints, but that is not the cause.
    const Standing& standby = health.on_duty ? status.comparison.peer : status.comparison.ours;
    if (standby.deficit.misses_duties() || !status.comparison.conflict.empty()) return unready_standby_text(status);
    if (count_available_protectors(status) <= status.quorum && status.protectors.size() > status.quorum)
        return too_few_protectors_text(status);
    std::string problem = redundancy_problem(health.redundancy, "this instance");
    if (problem.empty() && status.other) {
        const bool poll_fails = health.on_duty && status.peer && polled_primary(status) == nullptr;
        problem = redundancy_problem(poll_fails ? Redundancy::kUnconfirmed : status.other->redundancy, status.other->instance);
    }
    if (!problem.empty()) return problem;
    const auto halt = std::ranges::find_if(status.problems, &Problem::stops_all_keys);
    if (halt != status.problems.end()) return "NOT READY: " + sentence_of(*halt);
    if (const std::optional<ForkGap> gap = find_fork_gap(status); gap && is_last_day(gap->begins, status.now))
        return "NOT READY: the instances' beacon nodes disagree about the fork " + gap->name;
    const bool would_stop = std::ranges::any_of(status.problems, [](const Problem& one) {
        return !one.planned && one.effect == Effect::kNoSpare && row_of(one.code).effect == Effect::kStopped;
    });
    return would_stop || standby_would_miss_duties(status) ? "NOT READY: " + name_standby(status) + " would miss duties" : "";
}

VerdictLine failover_line(const StatusDocument& status) {
    if (has_hold(status)) return {false, "NOT READY: an instance holds in a chain split"};
    const HealthDocument& health = status.health;
    // A primary hears of its secondary through the protectors.
    const bool cut_off = status.protectors.size() > 1 && count_available_protectors(status) < status.quorum;
    if (!status.other && !status.peer && find_failing(health.checks, Check::kStandby) == nullptr)
        return {false, health.on_duty && !cut_off ? "none: no other instance is known" : "not known"};
    if (health.on_duty && cut_off && !health.paused) return {false, too_few_protectors_text(status)};
    if (step_of(status.decision_if_stuck) != Step::kMove) return {false, refusal_text(status)};
    if (std::string loss = loss_after_failover(status); !loss.empty()) return {false, std::move(loss)};
    return {true, "ready: " + name_standby(status) + " can take over"};
}

std::optional<Problem> cause_of(const StatusDocument& status) {
    const auto first = std::ranges::find_if(status.problems, [](const Problem& problem) {
        return !problem.planned && !is_advisory(problem) && !action_of(problem).empty();
    });
    return first == status.problems.end() ? std::nullopt : std::optional{*first};
}

std::string action_line(const Problem& cause) {
    // The advice needs the names of the instances and their nodes.
    return title_of(cause) + (is_hold(cause) ? ": " + cause.detail : "") + ". " + action_of(cause);
}

}  // namespace

bool standby_would_miss_duties(const StatusDocument& status) {
    const auto refuses = [](const Problem& problem) {
        // A reported slashing stops its key but moves no duty, so the comparison of signable keys does not show it.
        constexpr std::array kCodes{Code::kNodeRefusesMessages, Code::kBlockRefused, Code::kSlashingReported,
                                    Code::kSlashingDenied};
        return std::ranges::contains(kCodes, problem.code);
    };
    const std::vector<Problem> found =
        status.health.on_duty ? status.other_problems.value_or(std::vector<Problem>{}) : find_own_problems(status);
    if (std::ranges::any_of(found, refuses)) return true;
    const std::optional<HealthSummary> standby = summary_on_standby(status);
    return standby && std::ranges::any_of(standby->checks, [](const CheckState& check) {
               return !check.ok && !check.planned_until &&
                      (check.is(Check::kDuties) || check.is(Check::kAllDuties) || check.is(Check::kLastDuties) ||
                       check.is(Check::kExecutionClients));
           });
}

void describe_signing(HealthDocument& health, std::size_t signers, std::size_t held_back, bool postpones) {
    if (!health.on_duty) return;
    std::vector<Problem> problems = find_check_problems(health.checks, true, health.since);
    for (Problem& problem : problems) problem.effect = effect_on_duty(problem);
    SigningLine line = apply_problems(line_of_keys(health, problems, signers, held_back), problems, health.instance);
    if (std::ranges::any_of(problems, is_hold)) line = held_line(health.instance);
    if (postpones && line.state == SigningState::kWorking)
        line = {SigningState::kUnconfirmed, "NOT CONFIRMED: a possible chain split delays attestations at " + health.instance};
    health.signing = line.state == SigningState::kWorking;
    health.signing_state = line.state;
    health.signing_text = std::move(line.text);
    if (!health.performance || !health.performance->progress.outcome) return;
    const validator::Outcome& outcome = *health.performance->progress.outcome;
    health.duties_text = outcome.due == 0 ? outcome.sync.text() : outcome_text(outcome);
}

void describe_inactive(HealthDocument& health, const StakeSummary& stake, WallTime now) {
    if (health.signing_state != SigningState::kInactive) return;
    SigningLine line = inactive_line(stake, now);
    health.signing_state = line.state;
    health.signing_text = std::move(line.text);
    if (health.duties_text.empty()) health.duties_text = "no attestation is due";
}

std::string headline_of(SigningState state) {
    switch (state) {
        case SigningState::kWorking: return "The validators are working";
        case SigningState::kFinished: return "All validators have exited";
        case SigningState::kInactive: return "No validator is active yet";
        case SigningState::kExited: return "The validators have exited, but keep Holdfast running";
        case SigningState::kSomeWaiting: return "Some validators are not working yet";
        case SigningState::kWaiting: return "The validators are not working yet";
        case SigningState::kSomeStopped: return "Some validators are not working";
        case SigningState::kStopped: return "The validators are not working";
        case SigningState::kLosing: return "The validators are missing duties";
        case SigningState::kUnconfirmed: break;
    }
    return "The validators may not be working";
}

Verdict verdict_of(const StatusDocument& status) {
    const std::optional<HealthSummary> on_duty = summary_on_duty(status);
    const std::optional<Problem> cause = cause_of(status);
    SigningLine signing = signing_line(status, on_duty);
    VerdictLine failover = failover_line(status);
    const bool signs = signing.state == SigningState::kWorking;
    return {signs,
            failover.good,
            std::move(signing.text),
            duties_line(status, on_duty),
            std::move(failover.text),
            cause ? action_line(*cause) : "",
            signs ? std::nullopt : start_of_signing(status, on_duty),
            cause,
            is_inconclusive(status, signing.state) ? SigningState::kUnconfirmed : signing.state};
}

}  // namespace holdfast::healthcheck
