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

// A receiver may have accepted a request that timed out, so every repetition can be a duplicate. The HTTP client notices a dead
// connection much sooner than these limits.
constexpr Duration kDeliveryTimeout = std::chrono::seconds{30};
constexpr Duration kSlowDeliveryTimeout = std::chrono::minutes{2};
constexpr Duration kSlowResponse = std::chrono::seconds{5};
// Long enough for the next poll, and for its record to withdraw what the other instance has delivered.
constexpr Duration kWaitForOther = std::chrono::seconds{3};
constexpr Duration kPause = std::chrono::seconds{1};  // services accept about one message a second
constexpr Duration kFirstRetry = std::chrono::seconds{5};
// After an outage, messages are delayed by a minute, or a tenth of its length, up to this.
constexpr Duration kLastRetry = std::chrono::minutes{10};
constexpr Duration kTooOld = std::chrono::hours{12};
// A receiver must not silence alarms for longer. Discord's webhook URLs use version 6 of its API, which sends milliseconds.
constexpr Duration kRetryAfterMax = std::chrono::minutes{1};
constexpr std::size_t kExcerptMax = 200;
constexpr Duration kLate = std::chrono::minutes{1};
const char* const kHelp = "Notifications by result, sent or given_up, counted once per receiver";

// The `Retry-After` header (RFC 9110, section 10.2.3) in seconds. Zero if it is missing or a date.
Duration retry_after_of(const net::HttpResponse& response) {
    const std::string_view text = net::find_header(response.headers, "retry-after").value_or("");
    std::int64_t seconds = 0;
    const auto read = std::from_chars(text.data(), text.data() + text.size(), seconds);
    if (read.ec != std::errc{} || read.ptr != text.data() + text.size() || seconds < 0) return Duration::zero();
    constexpr std::int64_t kMost = std::chrono::duration_cast<std::chrono::seconds>(kRetryAfterMax).count();
    return std::chrono::seconds{std::min(seconds, kMost)};
}

// A lost block is past, and an outage's lost blocks are reported during the recovery, while the effect still changes.
bool states_current_effect(const Notification& notification) {
    return notification.state == Notification::State::kEvent && notification.event != "proposal";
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
                                               const std::vector<Receiver>& receivers, Sender sender,
                                               std::function<void(const Notification&)> on_delivered)
    : clock_{clock},
      http_{http},
      sender_{std::move(sender)},
      on_delivered_{std::move(on_delivered)},
      sent_{metrics.counter("holdfast_notifications_total", kHelp, {{"result", "sent"}})},
      given_up_{metrics.counter("holdfast_notifications_total", kHelp, {{"result", "given_up"}})} {
    use_receivers(receivers);
}

void NotificationDispatcher::start(TaskGroup& tasks) {
    tasks_ = &tasks;
    for (const std::unique_ptr<Queue>& queue : queues_) tasks.spawn("notifications", run_queue(*queue));
}

bool NotificationDispatcher::use_receivers(const std::vector<Receiver>& receivers) {
    bool added = false;
    std::set<const Queue*> used;
    for (const Receiver& receiver : receivers) {
        auto queue = std::ranges::find_if(queues_, [&receiver](const std::unique_ptr<Queue>& one) {
            return one->receiver.url == receiver.url && one->receiver.format == receiver.format;
        });
        added = added || queue == queues_.end() || !(*queue)->in_use;
        if (queue == queues_.end()) {
            queue = queues_.insert(queue, std::make_unique<Queue>(receiver));
            if (tasks_ != nullptr) tasks_->spawn("notifications", run_queue(**queue));
        }
        used.insert(queue->get());
    }
    for (const std::unique_ptr<Queue>& queue : queues_) queue->in_use = used.contains(queue.get());
    return added;
}

void NotificationDispatcher::enqueue(const Notification& notification) {
    for (const std::unique_ptr<Queue>& queue : queues_) {
        if (!queue->in_use) continue;
        if (const std::optional<QueuedMessage> dropped = queue->waiting.push({notification, clock_.now(), clock_.steady()}))
            give_up(queue->receiver, *dropped, "the queue is full");
        queue->more.notify_all();
    }
}

void NotificationDispatcher::withdraw(FaultId fault) {
    for (const std::unique_ptr<Queue>& queue : queues_) queue->waiting.withdraw(fault);
}

bool NotificationDispatcher::idle() const {
    return std::ranges::all_of(queues_, [](const auto& queue) { return !queue->sending_since && queue->waiting.empty(); });
}

bool NotificationDispatcher::awaits_response() const {
    return std::ranges::any_of(queues_, [now = clock_.steady()](const auto& queue) {
        return queue->sending_since && now - *queue->sending_since >= kSlowResponse;
    });
}

void NotificationDispatcher::on_other_awaits_response() { paused_until_ = clock_.steady() + kWaitForOther; }

std::string NotificationDispatcher::error() const {
    for (const std::unique_ptr<Queue>& queue : queues_) {
        const bool is_current = queue->gave_up || queue->sending_since || !queue->waiting.empty();
        if (queue->in_use && is_current && !queue->failures.why().empty())
            return queue->receiver.shown + ": " + queue->failures.why();
    }
    return {};
}

void NotificationDispatcher::give_up(const Receiver& receiver, const QueuedMessage& message, const std::string& why) {
    log_warn("Dropped a notification for {} (\"{}\"): {}", receiver.shown, message.notification.whole_text(), why);
    given_up_.add();
}

Task<Result<void>> NotificationDispatcher::deliver(const Receiver& receiver, Notification notification, WallTime when) {
    Delivery delivery = co_await send(receiver, std::move(notification), when, kDeliveryTimeout);
    co_return std::move(delivery.outcome);
}

Task<NotificationDispatcher::Delivery> NotificationDispatcher::send(const Receiver& receiver, Notification notification,
                                                                    WallTime when, Duration timeout) {
    // Mark a late message, or the reader would take it as current. The JSON format has its own timestamp.
    if (clock_.now() - when > kLate && receiver.format != MessageFormat::kJson) {
        notification.text += " (Delayed: this was at " + clock_text(when, clock_.now()) + " UTC.)";
    }
    net::HttpRequest request = make_post(receiver, sender_, notification, when);
    const Result<net::HttpResponse> response = co_await http_.send(std::move(request), clock_.steady() + timeout);
    if (!response) {
        co_return Delivery{failure(ErrorCode::kUnavailable, net::strike_out(response.error().message, receiver.secrets))};
    }
    if (response.value().ok()) co_return Delivery{success()};
    Error error = failure(is_permanent_failure(response.value().status) ? ErrorCode::kRefused : ErrorCode::kUnavailable,
                          describe_failure(response.value(), receiver.secrets));
    co_return Delivery{std::move(error), retry_after_of(response.value())};
}

bool NotificationDispatcher::on_failure(Queue& queue, QueuedMessage message, const Error& error) {
    const bool is_new = queue.failures.on_failure(error.message, clock_.steady());
    queue.gave_up = error.code == ErrorCode::kRefused || clock_.steady() - message.since > kTooOld || !queue.in_use;
    if (queue.gave_up) {
        give_up(queue.receiver, message, error.message);
        return false;
    }
    if (is_new) log_warn("Cannot deliver a notification to {}; retrying: {}", queue.receiver.shown, error.message);
    queue.waiting.put_back(std::move(message));
    return true;
}

Task<void> NotificationDispatcher::run_queue(Queue& queue) {
    for (Duration retry = kFirstRetry;;) {
        while (queue.waiting.empty()) co_await queue.more.wait();
        const SteadyTime start = clock_.steady();
        std::optional<QueuedMessage> message;
        if (start >= paused_until_) message = queue.waiting.take(in_doubt_, start);
        Duration pause = kPause;
        if (message) {
            if (states_current_effect(message->notification)) message->notification.effect = effect_;
            const Duration timeout = queue.is_slow ? kSlowDeliveryTimeout : kDeliveryTimeout;
            queue.sending_since = start;
            const Delivery delivery = co_await send(queue.receiver, message->notification, message->when, timeout);
            queue.sending_since.reset();
            queue.is_slow = clock_.steady() - start >= kDeliveryTimeout;
            if (delivery.outcome) {
                sent_.add();
                queue.gave_up = false;
                retry = kFirstRetry;
                if (queue.failures.on_success())
                    log_info("Notifications to {} are being delivered again", queue.receiver.shown);
                if (on_delivered_) on_delivered_(message->notification);
            } else if (on_failure(queue, *message, delivery.outcome.error())) {
                const Duration longest = std::clamp<Duration>((clock_.steady() - message->since) / 10, kLate, kLastRetry);
                pause = std::max(std::exchange(retry, std::min(2 * retry, longest)), delivery.not_before);
            }
        }
        co_await sleep_for(clock_, pause);
    }
}

}  // namespace holdfast::instance
