#include "instance/notify/alerts.hpp"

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
constexpr Duration kRebootTime = std::chrono::minutes{15};
constexpr std::array<std::int64_t, 3> kDaysLeft{1, 7, 30};  // each is reported once

// These checks concern the validators, and not one machine.
bool concerns_duties(health::Check check) {
    using enum health::Check;
    constexpr std::array kChecks{kLastDuties, kInclusion, kMissedAttestations, kSyncCommittee, kMissingKeys, kCheckpoints,
                                 kLockedOut,  kHalts,     kRefusals,           kSlashing};
    return std::ranges::find(kChecks, check) != kChecks.end();
}

// These fail while a machine's programs start, and make it unfit for duty.
bool fails_during_startup(const health::CheckRow& row) {
    using enum health::Check;
    constexpr std::array kChecks{kBeaconNodes, kProtectors, kRemoteSigners, kDuties, kChainHead};
    return std::ranges::find(kChecks, row.id) != kChecks.end();
}

std::string alert_id(const health::CheckRow& row) { return "check/" + std::string{row.name}; }

std::string with_advice(const std::string& text, std::string_view advice) {
    if (advice.ends_with('.')) advice.remove_suffix(1);
    return advice.empty() ? text : text + ". " + std::string{advice};
}

class AlertFinder {
public:
    AlertFinder(const Condition& now, const NotificationRecord& other, WallTime wall)
        : now_{now}, health_{now.health}, other_{other}, wall_{wall}, problems_{healthcheck::find_check_problems(now.health)} {
        std::erase_if(problems_, std::mem_fn(&page::Problem::planned));
    }

    std::vector<Alert> find(std::optional<Slot> explained) {
        add_quorum();
        if (!now_.alarm.empty()) alerts_.push_back({kAlarmAlert, Mode::kSend, Severity::kCritical, now_.alarm, {}, now_.alarm});
        const std::string outage = describe_outage(explained);
        if (!outage.empty()) alerts_.push_back({kOutageAlert, Mode::kSend, loss_severity(), outage, kTroubleDebounce});
        if (now_.awaits_nodes && outage.empty()) add_wait_for_nodes();
        for (const page::Problem& problem : problems_) add_check(problem);
        add_expiry(kCertificateAlert, "certificate", now_.certificate.expires);
        add_expiry(kCaAlert, "CA", now_.certificate.ca_expires);
        add_unresolved();
        if (health_.keys_removed) {
            for (Alert& alert : alerts_) alert.mode = Mode::kSilent;
            alerts_.push_back({kKeysRemovedAlert, Mode::kSendOnce, Severity::kWarning,
                               "signer: all keys were deleted or disabled, so nothing is signed"});
        }
        return std::move(alerts_);
    }

private:
    using Check = health::Check;
    using Impact = health::Impact;
    using Mode = Alert::Mode;

    const Condition& now_;
    const healthcheck::HealthDocument& health_;
    const NotificationRecord& other_;
    WallTime wall_;
    std::vector<page::Problem> problems_;
    std::vector<Alert> alerts_;

    [[nodiscard]] const healthcheck::CheckState* failing(Check id) const {
        return healthcheck::find_failing(health_.checks, id);
    }
    [[nodiscard]] const healthcheck::CheckState& check_of(const page::Problem& problem) const {
        return *std::ranges::find(health_.checks, problem.id, &healthcheck::CheckState::name);
    }
    [[nodiscard]] bool starting() const { return health_.state == healthcheck::state::kStarting; }
    // An instance that reaches no quorum does not learn that it was replaced.
    [[nodiscard]] bool on_duty() const {
        const bool replaced = failing(Check::kProtectors) != nullptr && now_.other.on_duty && now_.other.ready;
        return health_.on_duty && !replaced;
    }
    // Nothing is lost while all validators are queued or done.
    [[nodiscard]] Severity loss_severity() const {
        const auto keys = health_.performance ? health_.performance->progress.duty_keys : std::nullopt;
        return keys && keys->loaded == 0 && health_.configuration.key_count > 0 ? Severity::kWarning : Severity::kCritical;
    }
    [[nodiscard]] Mode unless_planned(bool rebooting) const {
        return rebooting || (health_.paused && health_.paused_until) ? Mode::kDeferred : Mode::kSend;
    }
    [[nodiscard]] static bool causes_outage(const healthcheck::CheckState& check) {
        return check.impact == Impact::kUnable || check.impact == Impact::kLosesDuties;
    }
    [[nodiscard]] static std::string describe(const page::Problem& problem) {
        return with_advice(problem.what + ": " + problem.detail, problem.advice);
    }

    void add_quorum() {
        const std::size_t available = now_.protectors - now_.unavailable.size();
        if (now_.unavailable.empty() || available > now_.quorum) return;
        const bool waits = std::ranges::any_of(
            health_.checks, [](const auto& check) { return check.is(Check::kProtectors) && check.planned_until; });
        if (waits || !on_duty()) return alerts_.push_back({kQuorumAlert});
        std::string names;
        for (const std::string& name : now_.unavailable) names += (names.empty() ? "" : ", ") + now_.machines.label(name);
        const bool stopped = available < now_.quorum;
        const std::string effect = stopped ? "signing has stopped" : "signing stops if one more fails";
        const std::string cause = now_.unavailable.size() == 1 ? "protector " + names + " is" : "protectors " + names + " are";
        alerts_.push_back({kQuorumAlert,
                           stopped ? Mode::kSend : unless_planned(only_rebooting_protectors_are_missing(now_, wall_)),
                           stopped ? loss_severity() : Severity::kWarning,
                           cause + " not available, so " + effect + " (" + std::to_string(available) + " of " +
                               std::to_string(now_.protectors) + " available, " + std::to_string(now_.quorum) + " needed)",
                           kQuorumDebounce, effect, kQuorumDebounce});
    }

    // Why duties are being lost, unless `quorum`, `alarm` or a safety stop says so.
    [[nodiscard]] std::string describe_outage(std::optional<Slot> explained) const {
        if (health_.state == healthcheck::state::kDraining || (!on_duty() && now_.other.on_duty)) return {};
        if (starting())
            return "no instance is known to be on duty, and this instance has not finished starting: " + health_.reason;
        // The first failing check is usually the cause.
        const auto cause = std::ranges::find_if(problems_, [this](const auto& one) { return causes_outage(check_of(one)); });
        const bool known = cause != problems_.end();
        if (!on_duty()) {
            if (health_.ready || !now_.alarm.empty() || (health_.paused && !known)) return {};
            return "no instance is known to be on duty, and this instance is not ready: " +
                   (known ? describe(*cause) : health_.why_not_ready);
        }
        if (known && !check_of(*cause).is(Check::kProtectors)) {
            return (loss_severity() == Severity::kCritical ? "duties are missed, and no other instance is taking over: "
                                                           : "no validator has duties now, but they would be missed: ") +
                   describe(*cause);
        }
        // A cause that comes and goes, such as a quorum that is lost every minute, shows only in the outcome.
        const auto outcome = health_.performance ? health_.performance->progress.outcome : std::nullopt;
        return outcome && outcome->poor && outcome->last_slot > explained ? "attestations are being lost: " + outcome->text()
                                                                          : "";
    }

    [[nodiscard]] std::string standby_note() const {
        return " (on " + healthcheck::machine_of_role(health_.role) + ", which is not on duty)";
    }

    void add_wait_for_nodes() {
        const health::CheckRow& row = health::row_of(Check::kBeaconNodes);
        // The process is restarted whenever its start times out.
        const Mode mode = unless_planned(is_rebooting(now_.shutdowns.own, wall_));
        alerts_.push_back({alert_id(row), mode == Mode::kSend ? Mode::kSendOnce : mode, Severity::kWarning,
                           with_advice(std::string{row.name} + ": " + health_.reason + standby_note(), row.advice),
                           kTroubleDebounce});
    }

    // The standby has told the operator why it is not ready.
    [[nodiscard]] bool standby_has_reported() const {
        return other_.delivered && std::ranges::any_of(health::check_rows(), [this](const health::CheckRow& row) {
                   return fails_during_startup(row) && other_.open.contains(alert_id(row));
               });
    }

    [[nodiscard]] Mode mode_of(const healthcheck::CheckState& check, const health::CheckRow& row) const {
        const auto send_unless = [](bool covered) { return covered ? Mode::kSilent : Mode::kSend; };
        if (row.id == Check::kAlarm) return Mode::kSilent;
        if (row.id == Check::kStandby) {
            if (!on_duty() || standby_has_reported()) return Mode::kSilent;
            return unless_planned(is_rebooting(now_.shutdowns.other_instance, wall_));
        }
        const bool no_nodes = failing(Check::kBeaconNodes) != nullptr;
        if (no_nodes && concerns_duties(row.id) && check.impact != Impact::kSafetyStop) return Mode::kSilent;
        if (on_duty()) {
            // A confirmed slashing has its own event. An unconfirmed report stops keys too.
            if (row.id == Check::kSlashing) return send_unless(now_.slashed > 0);
            if (row.id == Check::kLockedOut && now_.restart_bound_applies) return Mode::kDeferred;
            return send_unless(row.id == Check::kProtectors || causes_outage(check));
        }
        if (row.id == Check::kLastDuties && now_.last_duty_on_standby && now_.other.on_duty) {
            return send_unless(other_.current.contains(kOutageAlert) ||
                               other_.current.contains(alert_id(health::row_of(Check::kStandby))));
        }
        if (concerns_duties(row.id) || (check.impact == Impact::kUnable && !now_.other.on_duty)) return Mode::kSilent;
        if (row.id == Check::kProtectors && (check.partial || other_.current.contains(kQuorumAlert))) return Mode::kSilent;
        if (row.id == Check::kDoppelganger) return send_unless(other_.current.contains(alert_id(row)));
        if (fails_during_startup(row) || row.needs_beacon_nodes) return unless_planned(is_rebooting(now_.shutdowns.own, wall_));
        return Mode::kSend;
    }

    void add_check(const page::Problem& problem) {
        const health::CheckRow* row = health::find_row(problem.id);
        if (row == nullptr) return;
        const healthcheck::CheckState& check = check_of(problem);
        // A standby's doppelganger wait costs nothing, and proof of a second signer becomes a halt.
        const bool stop = check.impact == Impact::kSafetyStop && (on_duty() || row->id != Check::kDoppelganger);
        const bool loses = on_duty() && (check.reports_stop() || check.fails_health());
        const std::string text = check.name + ": " + (check.summary.empty() ? "" : check.summary + ": ") + check.detail +
                                 (on_duty() || stop ? "" : standby_note());
        Alert alert{alert_id(*row), mode_of(check, *row), loses ? loss_severity() : Severity::kWarning,
                    with_advice(text, problem.advice), stop ? kSafetyStopDebounce : kTroubleDebounce};
        if (row->id == Check::kStandby && !now_.standby_problem.empty()) {
            alert.text = "standby: " + now_.standby_problem +
                         ", so a failure of this instance is not covered. Run `holdfast check` on " +
                         healthcheck::machine_of_role(health_.role == "primary" ? "secondary" : "primary");
        }
        if (stop) alert.severity = Severity::kCritical;
        // Each halt needs a decision of its own.
        if (row->id == Check::kHalts) alert.revision = check.detail;
        alerts_.push_back(std::move(alert));
    }

    void add_expiry(const char* id, const std::string& subject, const std::optional<WallTime>& expires) {
        if (!expires) return;
        const std::int64_t left = std::chrono::duration_cast<std::chrono::days>(*expires - wall_).count();
        const auto* const mark = std::ranges::find_if(kDaysLeft, [left](std::int64_t days) { return left < days; });
        if (mark == kDaysLeft.end()) return;
        std::string when = "expires in " + std::to_string(left) + (left == 1 ? " day" : " days");
        if (left == 0) when = "expires in less than a day";
        if (*expires <= wall_) when = "has expired";
        alerts_.push_back({id, Mode::kSend, left < kDaysLeft[1] ? Severity::kCritical : Severity::kWarning,
                           "the " + subject + " " + when + "; renew it with `holdfast setup renew`", Duration{},
                           std::to_string(*mark)});
    }

    // Missing evidence is no recovery: a check may be unlisted, or pass only because duty has moved.
    void add_unresolved() {
        const auto continues_off_duty = [this](const std::string& id) {
            return !on_duty() && (!now_.other.on_duty || other_.current.contains(id));
        };
        if (starting()) alerts_.push_back({kQuorumAlert});
        if (starting() && !now_.other.on_duty) alerts_.push_back({kAlarmAlert});
        const bool no_quorum = on_duty() && now_.protectors - now_.unavailable.size() < now_.quorum;
        if (continues_off_duty(kOutageAlert) || no_quorum) alerts_.push_back({kOutageAlert});
        const bool no_nodes = failing(Check::kBeaconNodes) != nullptr;
        for (const health::CheckRow& row : health::check_rows()) {
            const bool unknown = starting() || (no_nodes && row.needs_beacon_nodes) ||
                                 (row.id == Check::kStandby && !now_.other.on_duty && (no_quorum || !on_duty()));
            if (unknown || failing(row.id) != nullptr || (concerns_duties(row.id) && continues_off_duty(alert_id(row))))
                alerts_.push_back({alert_id(row)});
        }
    }
};

}  // namespace

bool is_rebooting(const std::optional<WallTime>& shutdown, WallTime now) {
    // The clock may have been set back since.
    return shutdown && std::chrono::abs(now - *shutdown) < kRebootTime;
}

bool only_rebooting_protectors_are_missing(const Condition& now, WallTime wall) {
    return !now.unavailable.empty() && std::ranges::all_of(now.unavailable, [&](const std::string& name) {
        const auto shutdown = now.shutdowns.protectors.find(name);
        return shutdown != now.shutdowns.protectors.end() && is_rebooting(shutdown->second, wall);
    });
}

std::vector<Alert> find_alerts(const Condition& now, const NotificationRecord& other, std::optional<Slot> explained,
                               WallTime wall) {
    return AlertFinder{now, other, wall}.find(explained);
}

}  // namespace holdfast::instance
