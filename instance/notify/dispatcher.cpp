#include "instance/notify/dispatcher.hpp"

#include <algorithm>
#include <charconv>
#include <utility>

#include "shared/base/log.hpp"
#include "shared/base/text.hpp"
#include "shared/base/time_text.hpp"
#include "shared/net/url.hpp"

namespace holdfast::instance {

namespace {

constexpr Duration kDeliveryTimeout = std::chrono::seconds{10};
constexpr Duration kPause = std::chrono::seconds{1};  // services accept about one message a second
constexpr Duration kFirstRetry = std::chrono::seconds{5};
constexpr Duration kLastRetry = std::chrono::minutes{10};
constexpr Duration kTooOld = std::chrono::hours{12};
constexpr Duration kRetryAfterMax = std::chrono::hours{1};
constexpr std::size_t kExcerptMax = 200;
constexpr Duration kLate = std::chrono::minutes{1};
const char* const kHelp = "Notifications by result, sent or given_up, counted once per receiver";

// The `Retry-After` header (RFC 9110, section 10.2.3) in seconds, the form that all supported services use. Zero if it is
// missing or a date.
Duration retry_after_of(const net::HttpResponse& response) {
    const std::string_view text = net::find_header(response.headers, "retry-after").value_or("");
    std::int64_t seconds = 0;
    const auto read = std::from_chars(text.data(), text.data() + text.size(), seconds);
    if (read.ec != std::errc{} || read.ptr != text.data() + text.size() || seconds < 0) return Duration::zero();
    constexpr std::int64_t kMost = std::chrono::duration_cast<std::chrono::seconds>(kRetryAfterMax).count();
    return std::chrono::seconds{std::min(seconds, kMost)};
}

// A retry would get the same response: a wrong URL, token or chat, or a service that has moved.
bool is_permanent_failure(int status) {
    return status == 301 || status == 308 || (status >= 400 && status < 500 && status != 408 && status != 429);
}

// Describes a failed response. Redirects are not followed; their target is shown redacted, because its path may be a secret.
std::string describe_failure(const net::HttpResponse& response, const std::vector<std::string>& secrets) {
    const std::string status = "the receiver returned status " + std::to_string(response.status);
    const std::string_view location = net::find_header(response.headers, "location").value_or("");
    if (response.status >= 300 && response.status < 400 && !location.empty()) {
        return status + ", a redirect to " + net::redact(location) + "; use that URL instead";
    }
    // Redact before shortening: a truncated secret would no longer match.
    const std::string excerpt = shortened(net::strike_out(response.body, secrets), kExcerptMax);
    return status + (excerpt.empty() ? "" : ": " + excerpt);
}

}  // namespace

NotificationDispatcher::NotificationDispatcher(Clock& clock, net::HttpClient& http, Metrics& metrics,
                                               const std::vector<Receiver>& receivers, Sender sender)
    : clock_{clock},
      http_{http},
      sender_{std::move(sender)},
      sent_{metrics.counter("holdfast_notifications_total", kHelp, {{"result", "sent"}})},
      given_up_{metrics.counter("holdfast_notifications_total", kHelp, {{"result", "given_up"}})} {
    for (const Receiver& receiver : receivers) queues_.push_back(std::make_unique<Queue>(receiver));
}

void NotificationDispatcher::start(TaskGroup& tasks) {
    for (const std::unique_ptr<Queue>& queue : queues_) tasks.spawn("notifications", run_queue(*queue));
}

void NotificationDispatcher::enqueue(const Notification& notification) {
    gave_up_ = false;
    unfinished_ += queues_.size();
    for (const std::unique_ptr<Queue>& queue : queues_) {
        if (queue->waiting.size() == kWaitingMax) {
            give_up(queue->receiver, queue->waiting.front(), "the queue is full");
            queue->waiting.pop_front();
        }
        queue->waiting.push_back({notification, clock_.now(), clock_.steady()});
        queue->more.notify_all();
    }
}

void NotificationDispatcher::give_up(const Receiver& receiver, const Waiting& message, const std::string& why) {
    log_warn("Dropped a notification for {} (\"{}\"): {}", receiver.shown, message.notification.text, why);
    given_up_.add();
    gave_up_ = true;
    --unfinished_;
}

Task<Result<void>> NotificationDispatcher::deliver(const Receiver& receiver, Notification notification, WallTime when) {
    Delivery delivery = co_await send(receiver, std::move(notification), when);
    co_return std::move(delivery.outcome);
}

Task<NotificationDispatcher::Delivery> NotificationDispatcher::send(const Receiver& receiver, Notification notification,
                                                                    WallTime when) {
    // Mark a late message, or the reader would take it as current. The JSON format has its own timestamp.
    if (clock_.now() - when > kLate && receiver.format != MessageFormat::kJson) {
        notification.text = clock_text(when, clock_.now()) + " UTC, delayed: " + notification.text;
    }
    net::HttpRequest request = make_post(receiver, sender_, notification, when);
    const Result<net::HttpResponse> response = co_await http_.send(std::move(request), clock_.steady() + kDeliveryTimeout);
    if (!response) {
        co_return Delivery{failure(ErrorCode::kUnavailable, net::strike_out(response.error().message, receiver.secrets))};
    }
    if (response.value().ok()) co_return Delivery{success()};
    Error error = failure(is_permanent_failure(response.value().status) ? ErrorCode::kRefused : ErrorCode::kUnavailable,
                          describe_failure(response.value(), receiver.secrets));
    co_return Delivery{std::move(error), retry_after_of(response.value())};
}

Task<void> NotificationDispatcher::run_queue(Queue& queue) {
    for (;;) {
        while (queue.waiting.empty()) co_await queue.more.wait();
        Waiting message = std::move(queue.waiting.front());
        queue.waiting.pop_front();
        co_await deliver_with_retries(queue, std::move(message));
        co_await sleep_for(clock_, kPause);
    }
}

Task<void> NotificationDispatcher::deliver_with_retries(Queue& queue, Waiting message) {
    const Receiver& receiver = queue.receiver;
    for (Duration pause = kFirstRetry;; pause = std::min(2 * pause, kLastRetry)) {
        const Delivery delivery = co_await send(receiver, message.notification, message.when);
        if (delivery.outcome) {
            sent_.add();
            --unfinished_;
            if (queue.complaint.on_success()) log_info("Notifications to {} are being delivered again", receiver.shown);
            co_return;
        }
        const Error& error = delivery.outcome.error();
        if (error.code == ErrorCode::kRefused || clock_.steady() - message.since > kTooOld) {
            give_up(receiver, message, error.message);
            co_return;
        }
        if (queue.complaint.on_failure(error.message, clock_.steady())) {
            log_warn("Cannot deliver a notification to {}; retrying: {}", receiver.shown, error.message);
        }
        co_await sleep_for(clock_, std::max(pause, delivery.not_before));
    }
}

}  // namespace holdfast::instance
