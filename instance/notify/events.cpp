#include "instance/notify/events.hpp"

#include <algorithm>
#include <iterator>

#include "healthcheck/other_instance.hpp"
#include "healthcheck/sight.hpp"
#include "instance/notify/messages.hpp"

namespace holdfast::instance {

namespace {

constexpr Duration kOtherHeardFor = std::chrono::seconds{10};
// After a start, the other instance's record arrives within this time.
constexpr Duration kRecordArrives = std::chrono::seconds{20};
// After a takeover, the checks describe the instance on duty within this time.
constexpr Duration kTakeoverSettles = std::chrono::seconds{2};
// In a reboot, the beacon node may stop this long before its instance.
constexpr Duration kShutdownSpread = std::chrono::seconds{30};
constexpr Duration kMilestoneInterval = std::chrono::seconds{30};

}  // namespace

void NotableEvents::restore(const NotificationRecord& stored) {
    warnings_.restore(stored);
    proposals_.restore(stored);
    activations_.skip_through(stored.activations);
    exits_.skip_through(stored.exits);
}

void NotableEvents::on_other(const NotificationRecord& other, SteadyTime now) {
    warnings_.on_other(other, now);
    proposals_.on_other(other);
    activations_.skip_through(other.activations);
    exits_.skip_through(other.exits);
    other_heard_ = now;
}

NotificationRecord NotableEvents::record() const {
    NotificationRecord record{.activations = activations_.through(), .exits = exits_.through()};
    warnings_.describe(record);
    proposals_.describe(record);
    return record;
}

void NotableEvents::on_change(const healthcheck::Change& change, SteadyTime now) {
    if (change.to != "on_duty" || change.from == "draining" || change.from == "yielding") return;
    // The evidence, after the colon, is only of use in the log.
    const bool started = change.from == "starting";
    const std::string why = change.why.substr(0, change.why.find_first_of(":;"));
    takeover_ = {started ? "it has just started, and " + why : why, started || change.planned, now};
}

std::vector<Notification> NotableEvents::update(const healthcheck::StatusDocument& status, const ValidatorFacts& validators) {
    const std::pair phase{status.facts.start.has_value(), status.health.on_duty};
    if (std::exchange(phase_, phase) != phase) phase_since_ = status.steady_now;
    // It is a step of `holdfast setup grow`, and there is no secondary yet.
    if (takeover_ && takeover_->planned && status.health.instance == healthcheck::kTemporaryStandby) takeover_.reset();
    if (std::optional<Notification> takeover = takeover_ ? describe_takeover(*takeover_, status) : std::nullopt) {
        takeover_.reset();
        announce(std::move(*takeover));
    }
    if (status.health.on_duty && std::exchange(slashed_, validators.slashed) < validators.slashed) {
        announce({"slashing", Severity::kCritical,
                  std::to_string(slashed_) + (slashed_ == 1 ? " validator has" : " validators have") + " been slashed. " +
                      action_of(healthcheck::Problem{health::ProblemCode::kSlashed})});
    }
    for (Notification& lost : proposals_.update(status, hears_other(status.steady_now))) announce(std::move(lost));
    add_milestones(status, validators);
    std::vector<Notification> notifications = std::exchange(announced_, {});
    for (Notification& event : notifications) {
        if (event.state == Notification::State::kEvent) event.text = as_sentence(std::move(event.text));
    }
    std::ranges::move(warnings_.update(status), std::back_inserter(notifications));
    return notifications;
}

// An unplanned takeover is reported in the warning about its cause, once that is known not to be the beginning of a reboot.
std::optional<Notification> NotableEvents::describe_takeover(const Takeover& takeover,
                                                             const healthcheck::StatusDocument& status) {
    const Duration age = status.steady_now - takeover.when;
    if (age < kTakeoverSettles) return std::nullopt;
    const bool rebooting = healthcheck::is_rebooting(status.facts.shutdowns.other_instance, status.now);
    Notification plain{"takeover", Severity::kInfo,
                       "the " + status.health.role + (status.health.on_duty ? " is on duty now: " : " was briefly on duty: ") +
                           (rebooting && !takeover.planned ? "the other instance was shut down" : takeover.why)};
    if (takeover.planned || rebooting) return plain;
    const auto cause = std::ranges::find_if(status.problems, [&status](const healthcheck::Problem& problem) {
        return !problem.consequence && !problem.machine.empty() && problem.effect != health::Effect::kNone &&
               healthcheck::machines_overlap(problem.machine, other_machine_of(status));
    });
    const bool known = cause != status.problems.end();
    if (known && (cause->planned || cause->expected) && cause->code != health::ProblemCode::kStarting) return plain;
    if (age < kShutdownSpread && !(known && cause->due)) return std::nullopt;
    if (known) return warnings_.explain_takeover(*cause, status).value_or(plain);
    if (status.verdict.cause) return plain;
    plain.text = "the " + status.health.role + " took over because of a short fault on " + other_machine_of(status) +
                 ", which has ended. If this happens again, read the log there. Detail: " + takeover.why;
    return plain;
}

void NotableEvents::add_milestones(const healthcheck::StatusDocument& status, const ValidatorFacts& validators) {
    const SteadyTime now = status.steady_now;
    if (!validators.epoch || (milestones_read_ && now - *milestones_read_ < kMilestoneInterval)) return;
    // What happened before the first start is not reported.
    for (MilestoneBatches* batches : {&activations_, &exits_}) {
        if (!batches->through()) batches->skip_through(validators.epoch);
    }
    // After a start, the other instance's record must arrive first. A standby that gets none assumes that they were sent.
    if (now - phase_since_ < kRecordArrives || (!status.health.on_duty && (hears_other(now) || !other_is_on_duty(status))))
        return;
    milestones_read_ = now;
    Milestones recent = validators.milestones();
    const std::vector<Milestone> activated = activations_.take(std::move(recent.activations), now);
    const std::vector<Milestone> exited = exits_.take(std::move(recent.exits), now);
    if (!status.health.on_duty) return;
    if (!activated.empty()) announce(activation_notice(activated));
    if (!exited.empty()) announce(exit_notice(exited, status.now));
}

bool NotableEvents::hears_other(SteadyTime now) const { return other_heard_ && now - *other_heard_ <= kOtherHeardFor; }

}  // namespace holdfast::instance
