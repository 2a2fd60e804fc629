#include "instance/notify/events.hpp"

#include <algorithm>
#include <iterator>

#include "healthcheck/page/wording.hpp"
#include "healthcheck/role.hpp"

namespace holdfast::instance {

namespace {

constexpr Duration kOtherRecordValid = std::chrono::seconds{10};
// After a start or a move of duty, a continuing problem needs this long to show again.
constexpr Duration kChecksSettle = std::chrono::seconds{20};
// In a reboot, the beacon node may stop this long before its instance.
constexpr Duration kShutdownSpread = std::chrono::seconds{30};
// A clean shutdown is known this long after the instance has gone.
constexpr Duration kShutdownKnown = std::chrono::seconds{4};
constexpr Duration kMilestoneInterval = std::chrono::seconds{30};

std::string reason_summary(duties::MissedReason reason) {
    return std::string{std::ranges::find(duties::missed_reasons(), reason, &duties::MissedReasonText::reason)->summary};
}

}  // namespace

void NotableEvents::restore(const NotificationRecord& stored) {
    alerts_.adopt(stored.open);
    other_open_ = stored.other_open;
    activations_.skip_through(stored.activations);
    exits_.skip_through(stored.exits);
}

void NotableEvents::on_other(NotificationRecord other, SteadyTime now) {
    // A replaced machine takes over its predecessor's alerts at the first exchange. Until it has, the copy must stay.
    if (!other_open_ && other.other_open) alerts_.adopt(*other.other_open);
    if (!other_open_ || other.other_open) other_open_ = other.open;
    activations_.skip_through(other.activations);
    exits_.skip_through(other.exits);
    other_ = std::move(other);
    other_heard_ = now;
}

NotificationRecord NotableEvents::record() const {
    return {alerts_.ids(), other_open_, activations_.through(), exits_.through(), current_};
}

void NotableEvents::on_change(const healthcheck::Change& change, SteadyTime now) {
    if (change.to != "on_duty" || change.from == "draining" || change.from == "yielding") return;
    const Severity severity = change.from == "starting" || change.planned ? Severity::kInfo : Severity::kWarning;
    // The evidence for a planned move, after the colon, is only of use in the log.
    const std::string why = change.planned ? change.why.substr(0, change.why.find(": ")) : change.why;
    takeovers_.push_back({{"takeover", severity, "on duty now: " + why}, now, now});
}

std::vector<Notification> NotableEvents::update(const Condition& now, SteadyTime steady, WallTime wall) {
    if (other_heard_ && steady - *other_heard_ > kOtherRecordValid) {
        other_ = {};
        other_heard_.reset();
    }
    std::vector<Notification> notifications;
    add_takeovers(now, steady, wall, notifications);
    if (now.health.on_duty && std::exchange(slashed_, now.slashed) < now.slashed) {
        notifications.push_back({"slashing", Severity::kCritical,
                                 std::to_string(now.slashed) +
                                     (now.slashed == 1 ? " validator has been slashed" : " validators have been slashed") +
                                     "; check whether another client uses the same keys before you restart anything"});
    }
    add_alerts(now, steady, wall, notifications);
    add_milestones(now, steady, wall, notifications);
    for (Notification& one : notifications) one.text = healthcheck::plain_text(std::move(one.text));
    return notifications;
}

// An unplanned takeover waits until it is known not to be the beginning of a reboot.
void NotableEvents::add_takeovers(const Condition& now, SteadyTime steady, WallTime wall,
                                  std::vector<Notification>& notifications) {
    for (Takeover& takeover : std::exchange(takeovers_, {})) {
        Notification& notification = takeover.notification;
        if (notification.severity != Severity::kInfo && is_rebooting(now.shutdowns.other_instance, wall))
            notification = {"takeover", Severity::kInfo, "on duty now: the other instance was shut down"};
        if (now.other.answers && !now.other.ready) takeover.other_seen_failing = steady;
        const SteadyTime due = std::min(takeover.when + kShutdownSpread, takeover.other_seen_failing + kShutdownKnown);
        if (notification.severity == Severity::kInfo || steady >= due || !now.health.on_duty) {
            // The all-clear is the recovery of the instance that failed, because duty may never return to it.
            const bool failed = !now.other.ready || takeover.other_seen_failing >= takeover.when + kShutdownKnown;
            if (notification.severity != Severity::kInfo && failed && !now.other.instance.empty())
                alerts_.adopt({"check/standby"});
            notifications.push_back(std::move(notification));
        } else {
            takeovers_.push_back(std::move(takeover));
        }
    }
}

void NotableEvents::add_alerts(const Condition& now, SteadyTime steady, WallTime wall,
                               std::vector<Notification>& notifications) {
    const healthcheck::HealthDocument& health = now.health;
    const std::pair phase{health.state == healthcheck::state::kStarting, health.on_duty};
    if (std::exchange(phase_, phase) != phase) phase_since_ = steady;
    // The outcome stays poor after a stop until the next inclusion, which takes minutes with few validators.
    const bool stopped = std::ranges::any_of(health.checks, [this](const healthcheck::CheckState& check) {
        return !check.ok && (check.impact == health::Impact::kSafetyStop ||
                             (check.is(health::Check::kProtectors) && alerts_.is_critical(kQuorumAlert)));
    });
    if (stopped && health.performance && health.performance->progress.outcome)
        explained_ = health.performance->progress.outcome->last_slot;

    const std::vector<Alert> alerts = find_alerts(now, other_, explained_, wall);
    current_.clear();
    for (const Alert& alert : alerts) {
        if (alert.mode != Alert::Mode::kSilent) current_.insert(alert.id);
    }
    const bool may_clear = steady - phase_since_ >= kChecksSettle;
    std::ranges::move(alerts_.update(alerts, may_clear, steady), std::back_inserter(notifications));
}

void NotableEvents::add_milestones(const Condition& now, SteadyTime steady, WallTime wall,
                                   std::vector<Notification>& notifications) {
    if (!now.epoch || (milestones_read_ && steady - *milestones_read_ < kMilestoneInterval)) return;
    // What happened before the first start is not reported.
    for (MilestoneBatches* batches : {&activations_, &exits_}) {
        if (!batches->through()) batches->skip_through(now.epoch);
    }
    // After a start, the other instance's record must arrive first. A standby that gets none assumes that they were sent.
    if (steady - phase_since_ < kChecksSettle || (!now.health.on_duty && (other_heard_ || !now.other.on_duty))) return;
    milestones_read_ = steady;
    Milestones recent = now.milestones();
    const std::vector<Milestone> activated = activations_.take(std::move(recent.activations), steady);
    const std::vector<Milestone> exited = exits_.take(std::move(recent.exits), steady);
    if (!now.health.on_duty) return;
    if (!activated.empty()) notifications.push_back(activation_notice(activated));
    if (!exited.empty()) notifications.push_back(exit_notice(exited, wall));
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
