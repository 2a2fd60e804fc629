#include "instance/notify/message_queue.hpp"

#include <algorithm>
#include <utility>

#include "shared/base/time_text.hpp"

namespace holdfast::instance {

namespace {

using State = Notification::State;

// For further problems that end with the first.
constexpr Duration kSummaryWait = std::chrono::seconds{10};

bool shares_fault(const Notification& one, const Notification& other) {
    return std::ranges::find_first_of(one.faults, other.faults) != one.faults.end();
}

bool is_summary(const QueuedMessage& message) { return message.notification.state == State::kSummary; }

void write_summary(QueuedMessage& summary) {
    std::string& text = summary.notification.text;
    text = std::string{summary.causes.size() == 1 ? "This problem has" : "These problems have"} +
           " ended, and lasted from about " + clock_text(summary.notification.since, summary.when) + " to " +
           clock_text(summary.when, summary.when) + " UTC:";
    for (const std::string& cause : summary.causes) text += " " + cause + ".";
}

}  // namespace

void MessageQueue::add_to_summary(const QueuedMessage& warning, const QueuedMessage& all_clear) {
    auto summary = std::ranges::find_if(waiting_, is_summary);
    if (summary == waiting_.end()) {
        summary = waiting_.insert(summary, all_clear);
        summary->notification.state = State::kSummary;
        summary->notification.since = warning.notification.since;
    } else {
        Notification& merged = summary->notification;
        const Notification& added = all_clear.notification;
        if (std::ranges::count(summary->causes, warning.notification.title) == 0) merged.code += "," + added.code;
        if (merged.machine != added.machine) merged.machine.clear();
        if (merged.subject != added.subject) merged.subject.clear();
        if (warning.notification.severity == Severity::kCritical) merged.event = added.event;
        merged.faults.insert(merged.faults.end(), added.faults.begin(), added.faults.end());
        merged.effect = added.effect;
        merged.since = std::min(merged.since, warning.notification.since);
        summary->when = all_clear.when;
        summary->since = all_clear.since;
    }
    if (std::ranges::count(summary->causes, warning.notification.title) == 0)
        summary->causes.push_back(warning.notification.title);
    write_summary(*summary);
}

void MessageQueue::merge(QueuedMessage message) {
    Notification& notification = message.notification;
    const auto earlier = std::ranges::find_if(waiting_, [&notification](const QueuedMessage& one) {
        return one.notification.state == State::kOpen && shares_fault(one.notification, notification);
    });
    if (earlier == waiting_.end()) return waiting_.push_back(std::move(message));
    const QueuedMessage replaced = std::move(*earlier);
    waiting_.erase(earlier);

    const bool is_unknown = replaced.replaces_first || replaced.notification.version == 0;
    if (notification.state == State::kOpen) {
        message.replaces_first = is_unknown;
        notification.since = std::min(notification.since, replaced.notification.since);
    } else if (is_unknown && notification.faults.size() == 1) {
        return add_to_summary(replaced, message);
    }
    waiting_.push_back(std::move(message));
}

std::optional<QueuedMessage> MessageQueue::push(QueuedMessage message) {
    // Only the latest says who is on duty.
    if (message.notification.event == "takeover" && message.notification.state == State::kEvent) {
        std::erase_if(waiting_, [](const QueuedMessage& one) {
            return one.notification.event == "takeover" && one.notification.state == State::kEvent;
        });
    }
    merge(std::move(message));
    if (waiting_.size() <= kWaitingMax) return std::nullopt;
    QueuedMessage oldest = std::move(waiting_.front());
    waiting_.pop_front();
    return oldest;
}

void MessageQueue::put_back(QueuedMessage message) {
    std::deque<QueuedMessage> later = std::exchange(waiting_, {});
    waiting_.push_back(std::move(message));
    for (QueuedMessage& one : later) merge(std::move(one));
}

std::optional<QueuedMessage> MessageQueue::take(const std::set<FaultId>& in_doubt, SteadyTime now) {
    const auto is_in_doubt = [&in_doubt](const QueuedMessage& one) {
        return one.notification.state == State::kOpen && in_doubt.contains(one.notification.faults.front());
    };
    const bool summary_may_grow = std::ranges::any_of(waiting_, is_in_doubt);
    const auto next = std::ranges::find_if(waiting_, [&](const QueuedMessage& one) {
        return is_summary(one) ? !summary_may_grow && now - one.since >= kSummaryWait : !is_in_doubt(one);
    });
    if (next == waiting_.end()) return std::nullopt;
    QueuedMessage message = std::move(*next);
    waiting_.erase(next);
    return message;
}

void MessageQueue::withdraw(FaultId fault) {
    std::erase_if(waiting_, [fault](QueuedMessage& one) {
        return std::erase(one.notification.faults, fault) > 0 && one.notification.faults.empty();
    });
}

}  // namespace holdfast::instance
