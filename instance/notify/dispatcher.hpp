// Delivers notifications through a short queue per receiver. A failed delivery is retried for 12 hours with exponential
// backoff, honouring Retry-After. No duty waits for a delivery. Not thread-safe.
//
//   NotificationDispatcher dispatcher{clock, http, metrics, receivers, {"secondary", "secondary"}};
//   dispatcher.start(tasks);
//   dispatcher.enqueue({"takeover", Severity::kWarning, "on duty now: the primary is unreachable"});
#pragma once

#include <cstddef>
#include <deque>
#include <memory>
#include <string>
#include <vector>

#include "instance/notify/receiver.hpp"
#include "shared/base/log_throttle.hpp"
#include "shared/base/metrics.hpp"
#include "shared/base/notifier.hpp"
#include "shared/base/task_group.hpp"
#include "shared/net/http_client.hpp"

namespace holdfast::instance {

class NotificationDispatcher {
public:
    static constexpr std::size_t kWaitingMax = 20;  // per receiver; beyond that the oldest is dropped

    // Everything passed must outlive the tasks of start().
    NotificationDispatcher(Clock& clock, net::HttpClient& http, Metrics& metrics, const std::vector<Receiver>& receivers,
                           Sender sender);

    // Starts the delivery tasks in `tasks`. They end by cancellation.
    void start(TaskGroup& tasks);
    // Queues a notification. Never blocks, and may be called before start().
    void enqueue(const Notification& notification);
    // For --check: sends one notification immediately. Fails with kUnavailable or kRefused; the message has no secrets.
    Task<Result<void>> deliver(const Receiver& receiver, Notification notification, WallTime when);

    // Every notification has been delivered or given up.
    [[nodiscard]] bool idle() const { return unfinished_ == 0; }
    // It is idle, and the last one was not given up.
    [[nodiscard]] bool delivered() const { return idle() && !gave_up_; }

private:
    struct Waiting {
        Notification notification;
        WallTime when;
        SteadyTime since;
    };
    struct Delivery {
        Result<void> outcome;
        Duration not_before{0};  // the service's Retry-After
    };
    struct Queue {
        explicit Queue(Receiver target) : receiver{std::move(target)} {}
        Receiver receiver;
        std::deque<Waiting> waiting;
        Notifier more;
        LogThrottle complaint;
    };

    Clock& clock_;
    net::HttpClient& http_;
    Sender sender_;
    Counter sent_;
    Counter given_up_;
    std::vector<std::unique_ptr<Queue>> queues_;
    std::size_t unfinished_{0};
    bool gave_up_{false};

    Task<void> run_queue(Queue& queue);
    Task<Delivery> send(const Receiver& receiver, Notification notification, WallTime when);
    Task<void> deliver_with_retries(Queue& queue, Waiting message);
    void give_up(const Receiver& receiver, const Waiting& message, const std::string& why);
};

}  // namespace holdfast::instance
