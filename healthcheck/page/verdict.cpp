#include "healthcheck/page/verdict.hpp"

#include <algorithm>
#include <string>
#include <utility>

#include "healthcheck/page/pair_problems.hpp"
#include "healthcheck/page/problems.hpp"
#include "healthcheck/page/wording.hpp"
#include "shared/base/time_text.hpp"

namespace holdfast::healthcheck {

namespace {

constexpr const char* kHeldLine = "HELD: a chain split stops attestations with a new source at ";

constexpr const char* kInactiveLine = "NOT YET: no validator is active on the chain";
constexpr const char* kFinishedLine = "no longer needed: all validators have exited";

struct VerdictLine {
    bool good{false};
    std::string text{};
};

// Of the instance on duty. Empty if that is the other one, and no current poll describes it.
std::optional<HealthSummary> summary_on_duty(const StatusDocument& status) {
    if (status.health.on_duty) return summarize(status.health);
    const std::optional<HealthSummary> other = other_summary_of(status);
    return other && other->on_duty ? other : std::nullopt;
}

std::optional<WallTime> end_of_planned_waits(std::span<const CheckState> checks) {
    std::optional<WallTime> end;
    for (const CheckState& check : checks) end = std::max(end, check.planned_until);
    return end;
}

std::string check_summary(const CheckState& check) {
    if (!check.summary.empty()) return check.summary;
    const health::CheckRow* text = health::find_row(check.name);
    return text != nullptr ? std::string{text->what} : check.name;
}

VerdictLine own_signing_line(const HealthDocument& health, std::size_t signers, std::size_t held_back) {
    const Performance performance = health.performance.value_or(Performance{});
    if (find_failing(health.checks, Check::kChainSplit) != nullptr) return {false, kHeldLine + health.instance};
    // Only a check that reports a stop has a remedy.
    const auto stop = std::ranges::find_if(health.checks, [&health](const CheckState& check) {
        return !check.ok && !check.remedy.empty() && !repeats_cause(check, health.checks);
    });
    if (stop != health.checks.end()) {
        const bool all_halted = std::ranges::any_of(health.checks, [](const CheckState& check) {
            return !check.ok && !check.partial && (check.is(Check::kHalts) || check.is(Check::kClusterNodes));
        });
        const bool some_sign = performance.able && !performance.disputed && signers > 0 && !all_halted;
        return {false, (some_sign ? "NOT FOR ALL VALIDATORS: " : "NO: ") + check_summary(*stop)};
    }
    if (!performance.losing_duties.empty()) return {false, "DUTIES ARE BEING LOST at " + health.instance};
    if (const CheckState* head = find_failing(health.checks, Check::kChainHead); head != nullptr && signers + held_back > 0)
        return {false, (signers == 0 ? "NO: " : "NOT CONFIRMED: ") + check_summary(*head)};
    const std::string all = count_text(signers + held_back, "active validator");
    if (held_back > 0) {
        return {false, (signers == 0 ? "NOT YET: " : "NOT YET FOR ALL VALIDATORS: ") + std::to_string(held_back) + " of " +
                           all + " in the doppelganger check"};
    }
    const std::size_t with_duties = performance.progress.duty_keys.value_or(validator::KeyCounts{}).signable;
    if (signers == 0 && with_duties > 0)
        return {true, "yes, by " + health.instance + ", for " + count_text(with_duties, "exited validator") +
                          " in the sync committee"};
    if (signers == 0) return {false, kInactiveLine};
    // The doppelganger wait of a key that is not active yet holds nothing back.
    const auto protectors_wait = [](const CheckState& check) {
        return check.planned_until &&
               (check.is(Check::kProtectors) || check.is(Check::kRefusals) || check.is(Check::kLockedOut));
    };
    if (std::ranges::any_of(health.checks, protectors_wait)) {
        const bool all_wait = find_failing(health.checks, Check::kProtectors) != nullptr;
        return {false, all_wait ? "NOT YET: the protectors wait after their start"
                                : "NOT YET FOR ALL VALIDATORS: the protectors wait with keys that are new or were imported"};
    }
    return {true, "yes, by " + health.instance + ", for " + all};
}

VerdictLine inactive_line(const StakeSummary& stake, WallTime now) {
    const auto utc = [now](WallTime when) { return clock_text(when, now) + " UTC"; };
    if (stake.first_activation) return {false, kInactiveLine + ("; activation is at " + utc(*stake.first_activation))};
    if (stake.last_duty && stake.last_duty->latest_end > now) {
        const DutiesEnd& last = *stake.last_duty;
        const bool certain = last.sync_committee && last.end > now;
        return {false, std::string{"NOT NOW: the validators have exited, but sync committee duties "} +
                           (certain ? "follow" : "may follow") + "; keep running until " + utc(last.latest_end)};
    }
    if (count_validators(stake, StatusGroup::kUnknown) + count_validators(stake, StatusGroup::kPending) > 0)
        return {false, kInactiveLine + std::string{"; holdfast validators shows the state of each deposit"}};
    return {false, stake.last_duty ? kFinishedLine : kInactiveLine};
}

// The other instance is on duty, but only its heartbeats say how it fares.
VerdictLine line_by_heartbeats(const StatusDocument& status) {
    const std::string other = other_name_of(status);
    if (find_failing(status.health.checks, Check::kProtectors) != nullptr)
        return {false, "NOT CONFIRMED: " + other + " is on duty, but this instance sees no quorum"};
    if (!other_hold_of(status).empty()) return {false, kHeldLine + other};
    // A halt binds both instances, and leaves the one on duty ready.
    if (const CheckState* halts = find_failing(status.health.checks, Check::kHalts))
        return {false, (halts->partial ? "NOT FOR ALL VALIDATORS: " : "NO: ") + check_summary(*halts)};
    if (status.stake && status.active_validators + status.held_back == 0) return inactive_line(*status.stake, status.now);
    if (status.other_performs || (status.other && status.other->ready))
        return {true, "yes, by " + other + ", according to the protectors"};
    return {false, "NOT CONFIRMED: " + other + " is on duty, but not healthy"};
}

VerdictLine signing_line(const StatusDocument& status, const std::optional<HealthSummary>& on_duty) {
    if (on_duty && !on_duty->signing_text.empty()) return {on_duty->signing, on_duty->signing_text};
    if (other_is_on_duty(status)) return line_by_heartbeats(status);
    if (status.health.state == "starting") return {false, "NOT YET: this instance is starting: " + status.health.reason};
    if (other_summary_of(status)) return {false, "NO: neither instance is on duty"};
    return {false, own_machine_of(status).empty() ? "NO: this instance is not on duty"
                                                  : "NOT CONFIRMED: no instance is known to be on duty"};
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
        case Redundancy::kUnsuited: return "NOT READY: " + instance + " is behind, short of keys or on another branch";
        case Redundancy::kNoSpareProtector: return "AT RISK: " + instance + " reaches no spare protector";
        case Redundancy::kUnconfirmed: return "NOT CONFIRMED: there is no connection to " + instance;
        case Redundancy::kRefused: return "NOT READY: the protectors would refuse attestations of " + instance;
        default: return {};
    }
}

std::optional<HealthSummary> summary_on_standby(const StatusDocument& status) {
    return status.health.on_duty ? other_summary_of(status) : summarize(status.health);
}

// The doppelganger check passes while keys wait, so no problem would explain this line.
VerdictLine unready_standby_line(const StatusDocument& status, const std::string& name) {
    std::string text = "NOT READY: " + name + " cannot take over";
    const HealthSummary standby = summary_on_standby(status).value_or(HealthSummary{});
    for (const CheckState& check : standby.checks) {
        if (check.is(Check::kDoppelganger) && check.planned_until)
            text += "; its doppelganger check ends by " + clock_text(*check.planned_until, status.now) + " UTC";
    }
    return {false, std::move(text)};
}

VerdictLine failover_line(const StatusDocument& status) {
    if (has_hold(status)) return {false, "NOT READY: an instance holds in a chain split"};
    const HealthDocument& health = status.health;
    const bool standby_fails =
        std::ranges::any_of(health.checks, [](const auto& check) { return check.is(Check::kStandby) && !check.ok; });
    const auto available = static_cast<std::size_t>(std::ranges::count_if(status.protectors, &protection::MemberStatus::votes));
    if (!status.other && !status.peer && !standby_fails) {
        // A primary hears of its secondary through the protectors.
        const bool cut_off = status.protectors.size() > 1 && available < status.quorum;
        return {false, health.on_duty && !cut_off ? "none: no other instance is known" : "not known"};
    }
    if (health.paused)
        return {false, "PAUSED" + (status.health.paused_until
                                       ? " until " + clock_text(*status.health.paused_until, status.now) + " UTC"
                                       : "")};
    const std::string other = status.other ? status.other->instance : "the other instance";
    if (health.on_duty && (standby_fails || !status.other || !status.other->ready)) return unready_standby_line(status, other);
    // The protectors would also refuse a lagging node's outdated checkpoints, but that is not the cause.
    const bool lags = status.comparison.ours.deficit.misses_duties();
    if (!health.on_duty && (!health.ready || lags)) return unready_standby_line(status, "this instance");
    if (available <= status.quorum && status.protectors.size() > status.quorum) {
        return {false, "AT RISK: only " + std::to_string(available) + " of " + std::to_string(status.protectors.size()) +
                           " protectors are available" +
                           (available < status.quorum ? "" : ", so one more failure stops signing")};
    }
    std::string problem = redundancy_problem(health.redundancy, "this instance");
    if (problem.empty() && status.other) problem = redundancy_problem(status.other->redundancy, other);
    if (!problem.empty()) return {false, std::move(problem)};
    for (const Check binds_both : {Check::kHalts, Check::kCheckpoints}) {
        const CheckState* stop = find_failing(health.checks, binds_both);
        if (stop != nullptr && !stop->partial) return {false, "NOT READY: " + check_summary(*stop)};
    }
    if (standby_would_miss_duties(status))
        return {false, "NOT READY: " + (health.on_duty ? other : "this instance") + " would miss duties"};
    // A secondary before 0.3.0 does not report its pause.
    const bool may_be_paused =
        health.on_duty && !status.peer && status.other && status.other->redundancy == Redundancy::kUnknown;
    return {true, "ready: " + (health.on_duty ? other : "this instance") + " can take over" +
                      (may_be_paused ? ", unless holdfast status shows a pause there" : "")};
}

std::optional<page::Problem> cause_of(const StatusDocument& status) {
    const auto first = std::ranges::find_if(status.problems, [](const page::Problem& problem) {
        return !problem.planned && (problem.id != "missed_duties" || !problem.advice.empty());
    });
    return first == status.problems.end() ? std::nullopt : std::optional{*first};
}

std::string action_line(const page::Problem& cause) {
    // The advice needs the names of the instances and their nodes.
    if (cause.id == health::row_of(Check::kChainSplit).name) return cause.what + ": " + cause.detail + ". " + cause.advice;
    return title_of(cause) + ". " + (cause.advice.empty() ? cause.detail : cause.advice);
}

}  // namespace

bool standby_would_miss_duties(const StatusDocument& status) {
    const std::optional<HealthSummary> standby = summary_on_standby(status);
    return standby && std::ranges::any_of(standby->checks, [](const CheckState& check) {
               return !check.ok && !check.planned_until &&
                      (check.is(Check::kDuties) || check.is(Check::kAllDuties) || check.is(Check::kLastDuties));
           });
}

void describe_signing(HealthDocument& health, std::size_t signers, std::size_t held_back) {
    if (!health.on_duty) return;
    VerdictLine line = own_signing_line(health, signers, held_back);
    health.signing = line.good;
    health.signing_text = std::move(line.text);
    if (!health.performance || !health.performance->progress.outcome) return;
    const validator::Outcome& outcome = *health.performance->progress.outcome;
    health.duties_text = outcome.due == 0 ? outcome.sync.text() : outcome.text();
}

void describe_inactive(HealthDocument& health, const StakeSummary& stake, WallTime now) {
    if (health.signing_text != kInactiveLine) return;
    health.signing_text = inactive_line(stake, now).text;
    if (health.duties_text.empty()) health.duties_text = "no attestation is due";
}

std::string headline_of(const Verdict& verdict) {
    const std::string& line = verdict.signing_text;
    if (verdict.signing) return "The validators are working";
    if (line == kFinishedLine) return "All validators have exited";
    if (line.starts_with(kInactiveLine)) return "No validator is active yet";
    if (line.starts_with("NOT NOW")) return "The validators have exited, but keep Holdfast running";
    if (line.starts_with("NOT YET FOR ALL")) return "Some validators are not working yet";
    if (line.starts_with("NOT YET")) return "The validators are not working yet";
    if (line.starts_with("NOT FOR ALL")) return "Some validators are not working";
    if (line.starts_with("NOT CONFIRMED")) return "The validators may not be working";
    return line.starts_with("NO:") ? "The validators are not working" : "The validators are missing duties";
}

Verdict verdict_of(const StatusDocument& status) {
    const std::optional<HealthSummary> on_duty = summary_on_duty(status);
    VerdictLine signing = signing_line(status, on_duty);
    VerdictLine failover = failover_line(status);
    const std::optional<page::Problem> cause = cause_of(status);
    return {signing.good,
            failover.good,
            std::move(signing.text),
            duties_line(status, on_duty),
            std::move(failover.text),
            cause ? action_line(*cause) : "",
            signing.good ? std::nullopt : start_of_signing(status, on_duty),
            cause};
}

}  // namespace holdfast::healthcheck
