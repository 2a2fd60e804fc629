#include "instance/notify/events.hpp"

#include <algorithm>
#include <array>
#include <string_view>
#include <utility>

#include "healthcheck/page/problems.hpp"
#include "healthcheck/role.hpp"

namespace holdfast::instance {

namespace {

// Long enough to ignore a protector restart.
constexpr Duration kQuorumDebounce = std::chrono::seconds{20};
// Long enough to ignore a beacon node restart, or a takeover that needs a second attempt.
constexpr Duration kTroubleDebounce = std::chrono::seconds{60};
// A safety stop waits for the operator, so it is reported sooner.
constexpr Duration kSafetyStopDebounce = std::chrono::seconds{10};
constexpr std::string_view kPoorOutcome = "attestations are being lost: ";
constexpr std::array<std::int64_t, 3> kDaysLeft{1, 7, 30};  // each is reported once

bool standby_reports(std::string_view check) {
    const health::CheckRow* row = health::find_row(check);
    return row != nullptr && row->standby_reports;
}

std::string joined(const std::vector<std::string>& names) {
    std::string all;
    for (const std::string& name : names) all += (all.empty() ? "" : ", ") + name;
    return all;
}

std::string reason_summary(duties::MissedReason reason) {
    return std::string{std::ranges::find(duties::missed_reasons(), reason, &duties::MissedReasonText::reason)->summary};
}

}  // namespace

std::string trouble_of(const healthcheck::HealthDocument& health, const std::optional<healthcheck::OtherInstance>& other) {
    namespace state = healthcheck::state;
    if (health.state == state::kStarting) return "this instance has not finished starting: " + health.reason;
    if (health.state == state::kDraining) return {};
    // The first failing check is usually the cause: without beacon nodes, the duty and event checks fail too.
    const auto cause = std::ranges::find_if(health.checks, [](const auto& check) { return !check.ok && check.moves_duty; });
    const bool known = cause != health.checks.end();
    std::string why = known ? cause->name + ": " + cause->detail : health.why_not_ready;
    if (known) std::ranges::replace(why.begin(), why.begin() + static_cast<std::ptrdiff_t>(cause->name.size()), '_', ' ');
    if (!health.on_duty) {
        if (health.ready || health.paused || (other && other->on_duty)) return {};
        return "no instance is known to be on duty, and this instance is not ready: " + why;
    }
    // The `quorum` event covers unavailable protectors.
    if (known && !cause->is(health::Check::kProtectors))
        return "duties are missed or late, and no other instance is taking over: " + why;
    // A cause that comes and goes, such as a quorum that is lost every minute, shows only in the outcome.
    const bool stopped = std::ranges::any_of(
        health.checks, [](const auto& check) { return !check.ok && check.impact == healthcheck::Impact::kSafetyStop; });
    if (stopped || !health.performance) return {};
    const std::optional<validator::Outcome>& outcome = health.performance->progress.outcome;
    return outcome && outcome->poor ? std::string{kPoorOutcome} + outcome->text() : "";
}

std::vector<healthcheck::CheckState> warnings_of(const healthcheck::HealthDocument& health) {
    std::vector<healthcheck::CheckState> warnings;
    // Without beacon nodes most checks fail, and `outage` names the cause.
    const bool no_nodes = std::ranges::any_of(
        health.checks, [](const auto& check) { return !check.ok && check.is(health::Check::kBeaconNodes); });
    for (page::Problem& problem : healthcheck::find_check_problems(health)) {
        healthcheck::CheckState check = *std::ranges::find(health.checks, problem.id, &healthcheck::CheckState::name);
        check.remedy = std::move(problem.advice);
        if (problem.planned || check.is(health::Check::kProtectors) || check.is(health::Check::kAlarm)) continue;
        if (no_nodes && check.impact != healthcheck::Impact::kSafetyStop && !check.is(health::Check::kStandby)) continue;
        const bool of_standby = standby_reports(check.name);
        if (health.on_duty ? !check.moves_duty : of_standby) warnings.push_back(std::move(check));
    }
    return warnings;
}

void NotableEvents::check_warnings(const Condition& now, SteadyTime steady, std::vector<Notification>& notifications) {
    std::erase_if(warnings_, [&](const auto& entry) {
        if (std::ranges::find(now.warnings, entry.first, &healthcheck::CheckState::name) != now.warnings.end()) return false;
        // Another check may only have taken its place as the cause.
        if (entry.second.sent && !now.trouble.empty()) return false;
        // After a handover the check may still fail, and the other instance reports it.
        const bool watched = now.on_duty || standby_reports(entry.first);
        if (entry.second.sent && watched) notifications.push_back({"check", Severity::kInfo, entry.first + " has recovered"});
        return true;
    });
    for (const healthcheck::CheckState& check : now.warnings) {
        Warning& warning = warnings_.try_emplace(check.name, Warning{steady}).first->second;
        if (now.maintenance && check.is(health::Check::kStandby)) continue;
        // A confirmed slashing has its own event. An unconfirmed report stops keys too.
        if (now.slashed > 0 && check.is(health::Check::kSlashing)) continue;
        const bool stop = check.impact == healthcheck::Impact::kSafetyStop;
        // Each halt needs a decision of its own.
        if (warning.sent && check.is(health::Check::kHalts) && warning.detail != check.detail) warning.sent = false;
        if (warning.sent || steady - warning.since < (stop ? kSafetyStopDebounce : kTroubleDebounce)) continue;
        warning.sent = true;
        warning.detail = check.detail;
        const bool loses = check.reports_stop() || check.fails_health();
        const bool critical = stop || (now.on_duty && loses);
        const std::string remedy = check.remedy.empty() ? "" : ". " + check.remedy.substr(0, check.remedy.size() - 1);
        notifications.push_back(
            {"check", critical ? Severity::kCritical : Severity::kWarning, check.name + ": " + check.detail + remedy});
    }
}

std::vector<Notification> NotableEvents::update(const Condition& now, SteadyTime steady, WallTime wall) {
    std::vector<Notification> notifications;
    if (!std::exchange(keys_removed_, now.keys_removed) && now.keys_removed)
        notifications.push_back(
            {"check", Severity::kWarning, "signer: all keys were deleted or disabled, so nothing is signed"});
    if (now.keys_removed) return notifications;
    check_quorum(now, steady, notifications);
    if (now.slashed > slashed_ && now.on_duty) {
        notifications.push_back({"slashing", Severity::kCritical,
                                 std::to_string(now.slashed) +
                                     (now.slashed == 1 ? " validator has been slashed" : " validators have been slashed") +
                                     "; check whether another client uses the same keys before you restart anything"});
    }
    if (now.on_duty) slashed_ = now.slashed;
    if (now.alarm != alarm_ && !now.alarm.empty()) notifications.push_back({"alarm", Severity::kCritical, now.alarm});
    alarm_ = now.alarm;
    check_trouble(now, steady, notifications);
    check_warnings(now, steady, notifications);
    check_certificate("certificate", now.certificate_expires, wall, notifications);
    check_certificate("CA", now.ca_expires, wall, notifications);
    return notifications;
}

void NotableEvents::check_quorum(const Condition& now, SteadyTime steady, std::vector<Notification>& notifications) {
    if (!now.on_duty || now.protectors == 0) {
        // The next period on duty starts from a clean state.
        reported_ = Quorum::kSpare;
        seen_since_.reset();
        return;
    }
    if (now.quorum_waits) return seen_since_.reset();
    const bool none = now.available < now.quorum;
    const bool minimum = now.available == now.quorum && now.protectors > now.quorum;
    const Quorum found = none ? Quorum::kNone : minimum ? Quorum::kMinimum : Quorum::kSpare;
    if (found != seen_ || !seen_since_) seen_since_ = steady;
    seen_ = found;
    if (found == Quorum::kMinimum && now.maintenance && reported_ == Quorum::kSpare) return;
    if (found == reported_ || steady - *seen_since_ < kQuorumDebounce) return;
    reported_ = found;
    const std::string available =
        std::to_string(now.available) + " of " + std::to_string(now.protectors) + " protectors are available";
    const std::string needed = std::to_string(now.quorum) + " are needed";
    if (found == Quorum::kNone) {
        notifications.push_back(
            {"quorum", Severity::kCritical,
             "signing has stopped: only " + available + ", " + needed + " (" + joined(now.unavailable) + ")"});
    } else if (found == Quorum::kMinimum) {
        notifications.push_back(
            {"quorum", Severity::kWarning,
             "only " + available + ", and " + needed + ": signing stops if one more fails (" + joined(now.unavailable) + ")"});
    } else {
        notifications.push_back({"quorum", Severity::kInfo, available + " again, " + needed});
    }
}

void NotableEvents::check_trouble(const Condition& now, SteadyTime steady, std::vector<Notification>& notifications) {
    if (now.trouble.empty()) {
        trouble_since_.reset();
        const std::string over = std::exchange(reported_trouble_, {});
        if (!over.empty()) notifications.push_back({"outage", Severity::kInfo, "resolved: " + over});
        return;
    }
    if (!trouble_since_) trouble_since_ = steady;
    if (!reported_trouble_.empty() || steady - *trouble_since_ < kTroubleDebounce) return;
    if (reported_ == Quorum::kNone && now.trouble.starts_with(kPoorOutcome)) return trouble_since_.reset();
    reported_trouble_ = now.trouble;
    notifications.push_back({"outage", Severity::kCritical, now.trouble});
}

void NotableEvents::check_certificate(const std::string& which, const std::optional<WallTime>& expires, WallTime wall,
                                      std::vector<Notification>& notifications) {
    if (!expires) return;
    const std::int64_t left = std::chrono::duration_cast<std::chrono::days>(*expires - wall).count();
    const auto* const mark = std::ranges::find_if(kDaysLeft, [left](std::int64_t days) { return left < days; });
    if (mark == kDaysLeft.end()) {
        days_.erase(which);
        return;
    }
    const auto reported = days_.find(which);
    if (reported != days_.end() && reported->second <= *mark) return;
    days_[which] = *mark;
    std::string when = "expires in " + std::to_string(left) + (left == 1 ? " day" : " days");
    if (left == 0) when = "expires in less than a day";
    if (*expires <= wall) when = "has expired";
    notifications.push_back({"certificate", left < kDaysLeft[1] ? Severity::kCritical : Severity::kWarning,
                             "the " + which + " " + when + "; renew it with `holdfast setup renew`"});
}

std::optional<Notification> NotableEvents::on_change(const healthcheck::Change& change) {
    if (change.to != "on_duty" || change.from == "draining" || change.from == "yielding") return std::nullopt;
    const Severity severity = change.from == "starting" || change.planned ? Severity::kInfo : Severity::kWarning;
    return Notification{"takeover", severity, "on duty now: " + change.why};
}

std::optional<Notification> NotableEvents::on_duty(const duties::DutyReport& report) {
    if (report.kind != duties::DutyKind::kProposal || report.only_decided || report.missed_count() == 0) return std::nullopt;
    const auto& [reason, what] = *report.missed.begin();
    if (reason == duties::MissedReason::kFenced || (reason == duties::MissedReason::kAlreadyRecorded && report.taken_over)) {
        return Notification{"proposal", Severity::kWarning,
                            "the block of slot " + std::to_string(report.slot.value) +
                                " was due during a takeover and was left to the other instance; check that it is in the chain"};
    }
    return Notification{"proposal", Severity::kCritical,
                        "the block of slot " + std::to_string(report.slot.value) + " was missed: " + reason_summary(reason) +
                            (what.detail.empty() ? "" : " (" + what.detail + ")") + report.validators.suffix("; ")};
}

Notification NotableEvents::on_orphaned_block(Slot slot) {
    return {"proposal", Severity::kCritical,
            "the block of slot " + std::to_string(slot.value) + " was published but is not in the chain"};
}

}  // namespace holdfast::instance
