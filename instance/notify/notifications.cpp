#include "instance/notify/notifications.hpp"

#include <utility>

#include "instance/notify/ping.hpp"
#include "shared/base/file.hpp"
#include "shared/base/log.hpp"

namespace holdfast::instance {

namespace {

constexpr Duration kEventPollInterval = std::chrono::seconds{1};
constexpr Duration kRecordRetry = std::chrono::minutes{1};
constexpr std::size_t kNotificationRecordBytesMax = 64U << 10U;

net::HttpClientOptions client_options() {
    net::HttpClientOptions options;
    options.connect_timeout = std::chrono::seconds{5};  // receivers are on the Internet
    options.response_bytes_max = 64U << 10U;
    options.connections_per_host_max = 2;
    return options;
}

}  // namespace

Notifications::Notifications(Executor executor, Clock& clock, Metrics& metrics, std::vector<Receiver> receivers, Sender sender)
    : clock_{clock},
      receivers_{std::move(receivers)},
      http_{net::make_http_client(std::move(executor), clock, client_options())},
      dispatcher_{clock, *http_, metrics, receivers_, std::move(sender)} {}

void Notifications::start(TaskGroup& tasks, std::function<Condition()> condition, const std::string& ping_url) {
    if (!ping_url.empty())
        tasks.spawn("pings", send_pings(clock_, *http_, ping_url, [condition] { return condition().working_epoch; }));
    if (receivers_.empty()) return;
    watching_ = true;
    dispatcher_.start(tasks);
    tasks.spawn("notification events", watch(std::move(condition)));
}

void Notifications::keep_record(TaskGroup& tasks, WorkerPool& workers, const std::string& path) {
    if (receivers_.empty() || path.empty()) return;
    const Result<std::string> text = read_file(path, kNotificationRecordBytesMax);
    const Result<NotificationRecord> stored = text ? parse_notification_record(text.value()) : text.error();
    if (stored) {
        events_.restore(stored.value());
    } else if (stored.error().code != ErrorCode::kNotFound) {
        log_warn("Cannot read {}: {}; it is replaced, and earlier warnings may get no all-clear", path, stored.error().message);
    }
    tasks.spawn("record of notifications", save_record(workers, path));
}

Task<void> Notifications::save_record(WorkerPool& workers, std::string path) {
    LogThrottle throttle;
    for (NotificationRecord saved = events_.record();;) {
        co_await updated_.wait();
        NotificationRecord record = events_.record();
        record.current.clear();
        if (record == saved) continue;
        auto write = [path, text = render(record)] { return write_private_file(path, text); };
        const Result<void> written = co_await workers.run(std::move(write), 0);
        if (written) {
            saved = std::move(record);
            continue;
        }
        if (throttle.on_failure(written.error().message, clock_.steady()))
            log_warn("Cannot save the open warnings, so a restart may lose their all-clears: {}", written.error().message);
        co_await sleep_for(clock_, kRecordRetry);
    }
}

void Notifications::on_change(const healthcheck::Change& change) {
    if (!receivers_.empty()) events_.on_change(change, clock_.steady());
}

void Notifications::on_report(const healthcheck::PairReport& report) {
    if (!watching_ || report.notifications.empty()) return;
    Result<NotificationRecord> record = parse_notification_record(report.notifications);
    if (record) events_.on_other(std::move(record).value(), clock_.steady());
}

healthcheck::PairReport Notifications::add_record(healthcheck::PairReport report) const {
    if (!watching_) return report;
    NotificationRecord record = events_.record();
    record.delivered = dispatcher_.delivered();
    report.notifications = render(record);
    return report;
}

void Notifications::enqueue(const std::optional<Notification>& notification) {
    if (notification) dispatcher_.enqueue(*notification);
}

Task<void> Notifications::watch(std::function<Condition()> condition) {
    for (;;) {
        if (dispatcher_.idle()) events_.on_delivered();
        for (const Notification& one : events_.update(condition(), clock_.steady(), clock_.now())) dispatcher_.enqueue(one);
        updated_.notify_all();
        co_await sleep_for(clock_, kEventPollInterval);
    }
}

Task<void> Notifications::send_tests(CheckReport& out) {
    if (!receivers_.empty()) out << "notifications\n";
    for (const Receiver& receiver : receivers_) {
        Notification test{"test", Severity::kInfo, "this is a test notification"};
        const Result<void> delivered = co_await dispatcher_.deliver(receiver, std::move(test), clock_.now());
        if (delivered) {
            out.pass(receiver.shown + " accepted a test notification");
        } else {
            out.warn(receiver.shown + " did not accept a test notification: " + delivered.error().message);
        }
    }
}

}  // namespace holdfast::instance
