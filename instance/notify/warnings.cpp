#include "instance/notify/warnings.hpp"

#include <algorithm>
#include <utility>

#include "healthcheck/other_instance.hpp"
#include "healthcheck/problems/timers.hpp"
#include "instance/notify/messages.hpp"

namespace holdfast::instance {

namespace {

using health::Component;
using healthcheck::Problem;
using healthcheck::SigningState;
using healthcheck::StatusDocument;

constexpr Duration kOtherRecordValid = std::chrono::seconds{10};
// The instance that goes second waits this long for the first one's delivery.
constexpr Duration kSecondTurn = std::chrono::seconds{15};
// Causes that end together, such as those of an Internet outage, end within this time.
constexpr Duration kImprovementLasts = std::chrono::seconds{60};
// The all-clear of a critical problem waits at most this long for the validators, which may be in a doppelganger check.
constexpr Duration kResumptionWait = std::chrono::minutes{30};
// An all-clear that our receivers refused stays in the record this long, for the other instance to send.
constexpr Duration kGivenUpKept = std::chrono::minutes{1};
// A warning that our receivers refused is sent again after this long. A proxy refuses requests while its service restarts.
constexpr Duration kGivenUpRepeated = std::chrono::minutes{10};
// A fault that keeps returning must be absent this long for its all-clear.
constexpr Duration kAbsenceConfirmsRecurring = std::chrono::minutes{10};
constexpr std::size_t kResolvedKept = 16;
constexpr std::size_t kWarningsKept = 32;

bool is_notified(const Problem& problem) { return !row_of(problem.code).event.empty(); }
bool is_critical(const Problem& problem) { return problem.severity == Severity::kCritical; }
bool is_hold(const Problem& problem) { return row_of(problem.code).check == health::Check::kChainSplit; }
bool is_fault(const Problem& problem) { return !problem.planned && !is_advisory(problem) && is_notified(problem); }

health::ProblemCode code_of_released(const std::string& id) {
    using enum health::ProblemCode;
    if (id == "quorum") return kNoQuorum;
    if (id == "alarm") return kPauseBlocksTakeover;
    if (id == "certificate") return kCertificateExpires;
    if (id == "certificate/ca") return kCaExpires;
    if (id == "check/keys_removed") return kKeysRemoved;
    const health::CheckRow* check = health::find_row(id.substr(id.find('/') + 1));
    return check != nullptr ? health::default_problem(check->id) : kDutiesFailing;
}

Warning warning_in(const Notification& message, FaultId fault) {
    const Problem problem{health::parse_problem_code(message.code), {}, message.subject, {}, message.machine};
    return {fault, message.version, problem, message.severity == Severity::kCritical,
            message.event == "takeover" ? event_of(problem) : message.event};
}

// The list cannot show this problem now, so its absence is no recovery.
bool may_be_hidden(const Problem& problem, const StatusDocument& status, bool other_may_hold) {
    if (status.facts.start || status.health.keys_removed) return true;
    const health::ProblemRow& row = row_of(problem.code);
    // The loss has only moved if the instance that took over gets nothing included either.
    if (problem.code == health::ProblemCode::kFailedOnDuty && !is_included_on_duty(status) && status.active_validators > 0)
        return true;
    // Most checks of the duties run only on duty.
    if (row.shared && row.effect >= health::Effect::kSomeLost && !status.health.on_duty && !other_is_on_duty(status))
        return true;
    constexpr health::Components kAbsences{Component::kMachine, Component::kInstance, Component::kNetwork};
    const bool seen_from_here = row.component == Component::kProtector || row.component == Component::kMachine;
    // Without a quorum and without polls, nothing reports on the other machine, or on the link to it.
    if (is_cut_off(status) && !seen_from_here && !problem.machine.empty() &&
        healthcheck::machines_overlap(other_machine_of(status), problem.machine))
        return true;
    return std::ranges::any_of(status.problems, [&](const Problem& one) {
        if (!one.planned && can_explain(one, problem)) return true;
        if (!kAbsences.contains(row_of(one.code).component)) return false;
        if (other_may_hold) return true;
        // Only one of the instances finds these.
        if (problem.code == health::ProblemCode::kProtectorLinkDown || row.component == Component::kSettings) return true;
        return !seen_from_here && !problem.machine.empty() && healthcheck::machines_overlap(one.machine, problem.machine);
    });
}

// The validators have not resumed, and no other problem will tell the operator when they do.
bool awaits_validators(const StatusDocument& status) {
    using enum SigningState;
    const SigningState state = status.verdict.state;
    if (state == kWorking || state == kInactive || state == kExited || state == kFinished) return false;
    return std::ranges::none_of(status.problems, [](const Problem& one) { return one.due && is_critical(one); });
}

}  // namespace

void Warnings::restore(const NotificationRecord& stored) {
    resolved_ = stored.resolved;
    if (stored.warnings) {
        for (const Warning& warning : *stored.warnings) adopt(warning);
        return;
    }
    for (const std::string& id : stored.open) {
        const Warning warning{++last_id_, 0, Problem{code_of_released(id)}, false, id.substr(0, id.find('/'))};
        faults_.push_back({warning, warning, true});
    }
}

void Warnings::adopt(const Warning& warning) {
    if (std::ranges::count(resolved_, warning.fault) > 0) return;
    std::erase_if(faults_, [&](const Fault& own) {
        const bool repeats =
            own.latest.fault != warning.fault && !own.delivered && is_same_fault(own.latest.problem, warning.problem);
        if (repeats) withdrawn_.push_back(own.latest.fault);
        return repeats;
    });
    const auto own = std::ranges::find(faults_, warning.fault, [](const Fault& one) { return one.latest.fault; });
    if (own == faults_.end()) {
        if (faults_.size() < kWarningsKept) faults_.push_back({warning, warning});
    } else if (!own->delivered || own->delivered->version < warning.version) {
        own->delivered = warning;
        if (own->latest.version > warning.version) return;
        if (!own->resolved_at) withdrawn_.push_back(warning.fault);
        own->latest = warning;
        own->repeat = false;
        own->harmless_since.reset();
    }
}

void Warnings::forget(FaultId fault) {
    std::erase_if(faults_, [fault](const Fault& one) { return one.latest.fault == fault; });
    if (std::ranges::count(resolved_, fault) > 0) return;
    resolved_.push_back(fault);
    if (resolved_.size() > kResolvedKept) resolved_.erase(resolved_.begin());
}

void Warnings::on_other(const NotificationRecord& other, SteadyTime now) {
    other_heard_ = now;
    if (other == other_) return;
    const bool summarized = other.summaries > other_.summaries;
    for (const Fault& fault : std::vector{faults_}) {
        const bool in_summary = summarized && !fault.delivered && (fault.resolved_at || fault.absent_since);
        if (!in_summary && std::ranges::count(other.resolved, fault.latest.fault) == 0) continue;
        withdrawn_.push_back(fault.latest.fault);
        forget(fault.latest.fault);
    }
    for (const Warning& warning : other.warnings.value_or(std::vector<Warning>{})) adopt(warning);
    other_ = other;
}

void Warnings::on_delivered(const Notification& notification) {
    if (notification.state == Notification::State::kSummary) ++summaries_;
    for (const FaultId id : notification.faults) {
        const auto fault = std::ranges::find(faults_, id, [](const Fault& one) { return one.latest.fault; });
        const bool is_warning = notification.state == Notification::State::kOpen;
        if (fault == faults_.end()) {
            // It was already on its way when it was withdrawn, so it needs an all-clear.
            const Warning warning = warning_in(notification, id);
            if (is_warning && !std::ranges::contains(resolved_, id)) faults_.push_back({warning, warning});
        } else if (!is_warning) {
            forget(id);
        } else if (!fault->delivered || notification.version == fault->latest.version) {
            fault->delivered = fault->latest;
        }
    }
}

void Warnings::on_idle(SteadyTime now) {
    for (const Fault& fault : std::vector{faults_}) {
        if (fault.resolved_at && now - *fault.resolved_at >= kGivenUpKept) forget(fault.latest.fault);
    }
    for (Fault& fault : faults_) {
        const bool given_up = !fault.delivered || fault.delivered->version < fault.latest.version;
        if (given_up && now - fault.queued_at >= kGivenUpRepeated) fault.repeat = true;
    }
}

void Warnings::on_new_receiver() {
    std::erase_if(faults_, [this](const Fault& fault) {
        if (!fault.delivered) withdrawn_.push_back(fault.latest.fault);
        return !fault.delivered;
    });
    // During a start, the receivers are only being loaded.
    for (Fault& fault : faults_) fault.repeat = has_started_;
}

bool Warnings::hears_other(SteadyTime now) const { return other_heard_ && now - *other_heard_ <= kOtherRecordValid; }

bool Warnings::is_our_turn(const std::string& message, Duration wait, const StatusDocument& status) {
    const SteadyTime now = status.steady_now;
    const auto earlier = waited_.find(message);
    const SteadyTime since = waiting_.emplace(message, earlier == waited_.end() ? now : earlier->second).first->second;
    const bool goes_first = performs_duties_here(status) || (!other_is_on_duty(status) && status.health.role == "primary");
    // A process that is about to exit cannot wait. It relies only on an instance that is on duty.
    if (status.facts.start && !status.facts.start->error.empty())
        return !hears_other(now) || !other_.delivered || !other_is_on_duty(status);
    return now - since >= wait + (goes_first || !hears_other(now) ? Duration{} : kSecondTurn);
}

// Of several, the most severe.
Warnings::Fault* Warnings::fault_of(const Problem& problem) {
    Fault* found = nullptr;
    for (Fault& fault : faults_) {
        if (fault.resolved_at || fault.of_older_release || !is_same_fault(fault.latest.problem, problem)) continue;
        if (found == nullptr || fault.latest.critical) found = &fault;
    }
    return found;
}

// A machine that is back needs time for its beacon node, as after a clean shutdown.
bool Warnings::is_part_of_boot(const Problem& problem, const Fault& fault, SteadyTime now) {
    return row_of(fault.latest.problem.code).component == Component::kMachine && !fault.resolved_at &&
           problem.machine == fault.latest.problem.machine && row_of(problem.code).during_reboot &&
           problem.severity == Severity::kWarning && now - fault.last_seen.value_or(now) < healthcheck::kRebootTime &&
           !is_same_fault(problem, fault.latest.problem);
}

bool Warnings::is_covered(const Problem& problem, SteadyTime now) const {
    return std::ranges::any_of(faults_, [&](const Fault& one) { return is_part_of_boot(problem, one, now); });
}

Notification Warnings::warn(const Problem& problem, const StatusDocument& status, bool took_over) {
    Warning warning{0, 0, Problem{problem.code, {}, problem.subject, {}, problem.machine}, is_critical(problem),
                    event_of(problem)};
    warning.problem.revision = problem.revision;
    if (Fault* known = fault_of(problem)) {
        warning.fault = known->latest.fault;
        warning.version = known->latest.version + 1;
        if (warning.problem.revision.empty()) warning.problem.revision = known->latest.problem.revision;
        known->latest = warning;
        known->queued_at = status.steady_now;
        known->repeat = false;
    } else {
        // Odd at the secondary, so that the two never choose the same.
        const auto milliseconds = std::chrono::duration_cast<std::chrono::milliseconds>(status.now.time_since_epoch()).count();
        last_id_ = std::max(last_id_ + 1, static_cast<FaultId>(milliseconds));
        warning.fault = 2 * last_id_ + (status.health.role == "secondary" ? 1 : 0);
        std::erase_if(faults_,
                      [&warning](const Fault& one) { return one.of_older_release && one.latest.event == warning.event; });
        faults_.push_back({.latest = warning, .last_seen = status.steady_now, .queued_at = status.steady_now});
    }
    Notification message = warning_message(problem, status, took_over);
    message.faults = {warning.fault};
    message.version = warning.version;
    return message;
}

std::optional<Notification> Warnings::explain_takeover(const Problem& problem, const StatusDocument& status) {
    if (fault_of(problem) != nullptr) return std::nullopt;
    return warn(problem, status, true);
}

// A hold at the standby is critical too, so the severity does not change when attestations stop.
void Warnings::repeat_if_hold_stops_duties(Fault& fault, const StatusDocument& status) {
    const bool here = performs_duties_here(status);
    if (!here && !other_is_on_duty(status)) return;
    const bool stops =
        here ? find_failing(status.health.checks, health::Check::kChainSplit) != nullptr : !other_hold_of(status).empty();
    if (!stops) {
        if (!fault.harmless_since) fault.harmless_since = status.steady_now;
        return;
    }
    if (fault.harmless_since && status.steady_now - *fault.harmless_since >= kImprovementLasts) fault.repeat = true;
    fault.harmless_since.reset();
}

void Warnings::add_warnings(const StatusDocument& status, std::vector<Notification>& messages) {
    for (const Problem& problem : status.problems) {
        if (!problem.due || !is_notified(problem)) continue;
        Fault* known = fault_of(problem);
        Duration wait{};
        if (known == nullptr) {
            if (is_covered(problem, status.steady_now)) continue;
        } else {
            if (is_hold(problem)) repeat_if_hold_stops_duties(*known, status);
            const Warning& sent = known->latest;
            const bool is_new = known->repeat || (!problem.revision.empty() && problem.revision != sent.problem.revision) ||
                                (problem.machine == healthcheck::kBothMachines && !sent.problem.machine.empty() &&
                                 sent.problem.machine != problem.machine);
            if (!is_new && sent.critical == is_critical(problem)) continue;
            if (!is_new && sent.critical) wait = kImprovementLasts;
        }
        if (is_our_turn(std::string{row_of(problem.code).name} + problem.machine + problem.subject, wait, status))
            messages.push_back(warn(problem, status, false));
    }
}

bool Warnings::has_ended(Fault& fault, const StatusDocument& status) {
    const SteadyTime now = status.steady_now;
    const Problem& sent = fault.latest.problem;
    const bool present = std::ranges::any_of(status.problems, [&](const Problem& one) {
        return is_same_fault(one, sent) || (fault.of_older_release && is_fault(one));
    });
    if (present || !fault.last_seen) fault.last_seen = now;
    if (present) {
        fault.recurring = std::ranges::any_of(
            status.problems, [&sent](const Problem& one) { return one.recurring && is_same_fault(one, sent); });
    }
    const bool boots = std::ranges::any_of(status.problems, [&](const Problem& one) {
        return !one.consequence && is_part_of_boot(one, fault, now) && fault_of(one) == nullptr;
    });
    if (present && is_hold(sent)) fault.holds_only_here = other_hold_of(status).empty();
    const bool other_may_hold = is_hold(sent) && !fault.holds_only_here && !status.branch_accepted;
    if (present || boots || may_be_hidden(sent, status, other_may_hold)) {
        fault.absent_since.reset();
        return false;
    }
    in_doubt_.insert(fault.latest.fault);
    if (!fault.absent_since) fault.absent_since = now;
    const Duration absent = now - *fault.absent_since;
    return absent >= (fault.recurring ? kAbsenceConfirmsRecurring : healthcheck::kAbsenceConfirms) &&
           (!fault.latest.critical || !awaits_validators(status) || absent >= kResumptionWait);
}

void Warnings::add_all_clears(const StatusDocument& status, std::vector<Notification>& messages) {
    in_doubt_.clear();
    for (Fault& fault : faults_) {
        if (fault.resolved_at || !has_ended(fault, status) || !is_our_turn(std::to_string(fault.latest.fault), {}, status))
            continue;
        Notification message = all_clear_message(fault.latest, status);
        // Both instances have warned of it if they could not reach each other.
        for (Fault& same : faults_) {
            const Problem& problem = same.latest.problem;
            if (same.resolved_at || !is_same_fault(problem, fault.latest.problem) ||
                problem.machine != fault.latest.problem.machine)
                continue;
            same.resolved_at = status.steady_now;
            in_doubt_.erase(same.latest.fault);
            message.faults.push_back(same.latest.fault);
        }
        messages.push_back(std::move(message));
    }
}

std::vector<Notification> Warnings::update(const StatusDocument& status) {
    waited_ = std::exchange(waiting_, {});
    has_started_ = !status.facts.start;
    std::vector<Notification> messages;
    add_warnings(status, messages);
    add_all_clears(status, messages);
    return messages;
}

bool Warnings::is_open(health::ProblemCode code) const {
    return std::ranges::any_of(faults_,
                               [code](const Fault& one) { return !one.resolved_at && one.latest.problem.code == code; });
}

void Warnings::describe(NotificationRecord& record) const {
    std::vector<Warning>& warnings = record.warnings.emplace();
    for (const Fault& fault : faults_) {
        if (!fault.delivered || warnings.size() == kWarningsKept) continue;
        warnings.push_back(*fault.delivered);
        record.open.insert(released_id_of(fault.delivered->problem, fault.delivered->event));
    }
    record.resolved = resolved_;
    record.summaries = summaries_;
}

}  // namespace holdfast::instance
