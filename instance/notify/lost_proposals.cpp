#include "instance/notify/lost_proposals.hpp"

#include <algorithm>
#include <string>
#include <utility>

#include "healthcheck/other_instance.hpp"

namespace holdfast::instance {

namespace {

// The record travels in an HTTP header.
constexpr std::size_t kReportedSlotsMax = 16;
// An instance's record reaches the other one within this time. They may also learn of a loss a slot apart.
constexpr Duration kRecordTravels = std::chrono::seconds{5};
// An instance on duty has reported a loss within so many slots.
constexpr std::uint64_t kReportSlots = 2;

Notification describe_loss(const duties::DutyOutcome& outcome, duties::MissedReason reason) {
    const duties::MissedReasonText& why = text_of(reason);
    const bool published = reason == duties::MissedReason::kNotIncluded;
    std::string text = "the block of slot " + to_string(outcome.slot);
    std::string advice{why.advice};
    if (outcome.kind == duties::DutyKind::kEnvelope) {
        text += " is in the chain without its payload, so its fees are lost: " +
                (published ? "the payload was published, but the next block did not build on it" : std::string{why.summary});
    } else if (published) {
        text += " was published but is not in the chain";
        advice = "If this happens again, check the load of the beacon node and the relays.";
    } else {
        text += " was missed: " + std::string{why.summary};
    }
    for (const ValidatorIndex validator : outcome.validators) text += ". Its proposer was validator " + to_string(validator);
    text += ". " + advice + (outcome.detail.empty() ? "" : " Detail: " + outcome.detail);
    return {"proposal", Severity::kCritical, std::move(text)};
}

// 0 for the instance that sends at once. No two instances have the same turn.
int turn_of(const healthcheck::StatusDocument& status, bool knows_reason) {
    const int by_state = status.health.on_duty ? 0 : (status.health.role == "primary" ? 1 : 2);
    return by_state + (knows_reason ? 0 : 3);
}

}  // namespace

void LostProposals::restore(const NotificationRecord& stored) {
    from_ = stored.proposals_from;
    on_other(stored);
}

void LostProposals::on_other(const NotificationRecord& other) {
    for (const Slot slot : other.lost_proposals) add_reported(slot);
    // A full list has dropped earlier slots.
    if (other.lost_proposals.size() >= kReportedSlotsMax) from_ = std::max(from_, other.proposals_from);
}

void LostProposals::describe(NotificationRecord& record) const {
    record.proposals_from = from_;
    record.lost_proposals.assign(reported_.begin(), reported_.end());
}

void LostProposals::add_reported(Slot slot) {
    reported_.insert(slot);
    if (reported_.size() <= kReportedSlotsMax) return;
    from_ = std::max(from_.value_or(Slot{}), *reported_.begin() + 1);
    reported_.erase(reported_.begin());
}

void LostProposals::on_outcome(const duties::DutyOutcome& outcome, SteadyTime now) {
    const bool of_proposal = outcome.kind == duties::DutyKind::kProposal || outcome.kind == duties::DutyKind::kEnvelope;
    if (of_proposal && outcome.result == duties::DutyResult::kMissed) waiting_.push_back({outcome, now});
}

std::vector<Notification> LostProposals::update(const healthcheck::StatusDocument& status, bool hears_other) {
    if (!status.slot) return {};
    // The clock may have been ahead at the first start.
    from_ = std::min(from_.value_or(*status.slot), *status.slot);
    const bool other_on_duty = !status.health.on_duty && other_is_on_duty(status);
    const bool other_may_send = hears_other || other_on_duty || (status.other && status.other->answers);
    other_on_duty_unheard_ = other_on_duty && !hears_other ? *status.slot : std::min(other_on_duty_unheard_, *status.slot);
    std::vector<Notification> due;
    std::erase_if(waiting_, [&](const Waiting& one) {
        if (!is_unreported(one.outcome.slot)) return true;
        const duties::MissedReason reason = one.outcome.reason.value_or(duties::MissedReason::kNotSigned);
        const bool knows_reason = reason != duties::MissedReason::kOffDuty;
        // The other instance had the time to report it, but could not say so. A later move of duty does not change that.
        if (!knows_reason && one.outcome.slot + kReportSlots < other_on_duty_unheard_) return true;
        // A process that has just started may not have heard of the other instance yet.
        const bool waits = other_may_send || !knows_reason;
        const Duration wait = waits ? turn_of(status, knows_reason) * (status.slot_duration + kRecordTravels) : Duration{};
        if (status.steady_now < one.since + wait) return false;
        // Either its record cannot arrive, or its beacon nodes have the block.
        if (other_on_duty && (!hears_other || !knows_reason)) return true;
        due.push_back(describe_loss(one.outcome, reason));
        add_reported(one.outcome.slot);
        return true;
    });
    return due;
}

}  // namespace holdfast::instance
