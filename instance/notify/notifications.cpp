#include "instance/notify/notifications.hpp"

#include <utility>

#include "instance/notify/ping.hpp"

namespace holdfast::instance {

namespace {

constexpr Duration kEventPollInterval = std::chrono::seconds{1};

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
    dispatcher_.start(tasks);
    tasks.spawn("notification events", watch(std::move(condition)));
}

void Notifications::enqueue(const std::optional<Notification>& notification) {
    if (notification) dispatcher_.enqueue(*notification);
}

Task<void> Notifications::watch(std::function<Condition()> condition) {
    for (;;) {
        for (const Notification& one : events_.update(condition(), clock_.steady(), clock_.now())) dispatcher_.enqueue(one);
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
