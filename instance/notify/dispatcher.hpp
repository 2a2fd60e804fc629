// Delivers notifications through a short queue per receiver. A failed delivery is retried for 12 hours with exponential
// backoff, honouring Retry-After. No duty waits for a delivery. Not thread-safe.
//
//   NotificationDispatcher dispatcher{clock, http, metrics, receivers, {"secondary", "secondary"}};
//   dispatcher.start(tasks);
//   dispatcher.enqueue({"takeover", Severity::kWarning, "on duty now: the primary is unreachable"});
#pragma once

#include <cstddef>
#include <functional>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "instance/notify/message_queue.hpp"
#include "instance/notify/receiver.hpp"
#include "shared/base/log_throttle.hpp"
#include "shared/base/metrics.hpp"
#include "shared/base/notifier.hpp"
#include "shared/base/task_group.hpp"
#include "shared/net/http_client.hpp"

namespace holdfast::instance {

class NotificationDispatcher {
public:
    // Everything passed must outlive the tasks of start(). `on_delivered` is called once per receiver.
    NotificationDispatcher(Clock& clock, net::HttpClient& http, Metrics& metrics, const std::vector<Receiver>& receivers,
                           Sender sender, std::function<void(const Notification&)> on_delivered = {});

    // Starts the delivery tasks in `tasks`. They end by cancellation.
    void start(TaskGroup& tasks);
    // Returns whether one of them is new. A removed receiver gets no more than one attempt for each queued message.
    bool use_receivers(const std::vector<Receiver>& receivers);
    // Queues a notification. Never blocks, and may be called before start().
    void enqueue(const Notification& notification);
    // Replaces the first sentence of single events, which may have waited for long.
    void set_effect(std::string sentence) { effect_ = std::move(sentence); }
    // See Warnings::take_withdrawn() and Warnings::in_doubt().
    void withdraw(FaultId fault);
    void set_in_doubt(const std::set<FaultId>& faults) { in_doubt_ = faults; }
    // Call with each report of the other instance that says so. Deliveries wait, because they would probably be duplicates.
    void on_other_awaits_response();
    // For --check: sends one notification immediately. Fails with kUnavailable or kRefused; the message has no secrets.
    Task<Result<void>> deliver(const Receiver& receiver, Notification notification, WallTime when);

    // Every notification has been delivered or given up.
    [[nodiscard]] bool idle() const;
    // It is idle, and the last one was not given up.
    [[nodiscard]] bool delivered() const { return idle() && error().empty(); }
    // A request has been open for several seconds.
    [[nodiscard]] bool awaits_response() const;
    // Why a receiver did not get its last message; empty if all did.
    [[nodiscard]] std::string error() const;

private:
    struct Delivery {
        Result<void> outcome;
        Duration not_before{0};  // the service's Retry-After
    };
    struct Queue {
        explicit Queue(Receiver target) : receiver{std::move(target)} {}
        Receiver receiver;
        MessageQueue waiting;
        Notifier more;
        LogThrottle failures;
        bool in_use{true};
        std::optional<SteadyTime> sending_since;
        bool is_slow{false};  // its last request took the usual timeout, or longer
        bool gave_up{false};
    };

    Clock& clock_;
    net::HttpClient& http_;
    Sender sender_;
    std::function<void(const Notification&)> on_delivered_;
    Counter sent_;
    Counter given_up_;
    std::vector<std::unique_ptr<Queue>> queues_;
    std::set<FaultId> in_doubt_;
    std::string effect_;
    SteadyTime paused_until_{};
    TaskGroup* tasks_{nullptr};

    Task<void> run_queue(Queue& queue);
    Task<Delivery> send(const Receiver& receiver, Notification notification, WallTime when, Duration timeout);
    // Returns whether it is to be tried again.
    bool on_failure(Queue& queue, QueuedMessage message, const Error& error);
    void give_up(const Receiver& receiver, const QueuedMessage& message, const std::string& why);
};

}  // namespace holdfast::instance
