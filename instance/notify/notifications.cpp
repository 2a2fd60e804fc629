#include "instance/notify/notifications.hpp"

#include <utility>

#include "instance/notify/messages.hpp"
#include "shared/base/file.hpp"
#include "shared/base/log.hpp"

namespace holdfast::instance {

namespace {

constexpr Duration kLastDeliveryWait = std::chrono::seconds{6};
constexpr Duration kLastDeliveryPoll = std::chrono::milliseconds{50};
// One failed ping is ordinary.
constexpr std::size_t kPingFailuresShown = 2;
constexpr Duration kRecordFlushTime = std::chrono::seconds{5};
constexpr std::size_t kNotificationRecordBytesMax = 64U << 10U;

net::HttpClientOptions client_options() {
    net::HttpClientOptions options;
    options.connect_timeout = std::chrono::seconds{5};  // receivers are on the Internet
    options.response_bytes_max = 64U << 10U;
    options.connections_per_host_max = 2;
    return options;
}

}  // namespace

Notifications::Notifications(Executor executor, Clock& clock, Metrics& metrics, AlarmTargets targets, Sender sender)
    : clock_{clock},
      http_{net::make_http_client(std::move(executor), clock, client_options())},
      dispatcher_{clock, *http_, metrics, {}, std::move(sender), [this](const Notification& delivered) {
                      events_.warnings().on_delivered(delivered);
                      save_record();
                  }} {
    use_targets(std::move(targets));
}

void Notifications::use_targets(AlarmTargets targets) {
    if (targets.ping_url != pings_.url) pings_ = {targets.ping_url, pings_.working_epoch};
    if (dispatcher_.use_receivers(targets.receivers)) events_.warnings().on_new_receiver();
    targets_ = std::move(targets);
}

void Notifications::start(TaskGroup& tasks, StateFile file) {
    tasks.spawn("pings", send_pings(clock_, *http_, pings_));
    dispatcher_.start(tasks);
    file_ = std::move(file);
    if (!file_.enabled()) return;
    const Result<std::string> text = read_file(file_.path(), kNotificationRecordBytesMax);
    const Result<NotificationRecord> stored = text ? parse_notification_record(text.value()) : text.error();
    if (stored) {
        events_.restore(stored.value());
        failing_since_ = stored.value().failing_since;
    } else if (stored.error().code != ErrorCode::kNotFound) {
        log_warn("Cannot read {}: {}; it is replaced, and earlier warnings may get no all-clear", file_.path(),
                 stored.error().message);
    }
    saved_ = stored_record();
}

NotificationRecord Notifications::stored_record() const {
    NotificationRecord record = events_.record();
    record.summaries = 0;
    record.failing_since = failing_since_;
    return record;
}

void Notifications::save_record() {
    NotificationRecord record = stored_record();
    if (record == saved_) return;
    file_.store(render(record));
    saved_ = std::move(record);
}

// Also if it is unchanged, to learn whether it can be written.
Task<Result<void>> Notifications::write_record() {
    saved_ = stored_record();
    file_.store(render(saved_));
    return file_.flush(clock_.steady() + kRecordFlushTime);
}

void Notifications::update(const healthcheck::StatusDocument& status, const ValidatorFacts& validators) {
    pings_.working_epoch = validators.working_epoch;
    if (!status.facts.start) failing_since_.reset();
    if (has_receivers()) {
        Warnings& warnings = events_.warnings();
        if (dispatcher_.idle()) warnings.on_idle(status.steady_now);
        for (const FaultId fault : warnings.take_withdrawn()) dispatcher_.withdraw(fault);
        for (const Notification& one : events_.update(status, validators)) dispatcher_.enqueue(one);
        dispatcher_.set_effect(effect_sentence(status));
        dispatcher_.set_in_doubt(warnings.in_doubt());
    }
    save_record();
}

Task<void> Notifications::report_failed_start(const healthcheck::StatusDocument& status, bool restarts) {
    if (!failing_since_) failing_since_ = started_;
    const Result<void> written = co_await write_record();
    const bool saved = file_.enabled() && written;
    if (!has_receivers()) co_return;
    if (!saved && restarts) {
        log_warn("The failed start is not notified: without a writable data directory, every attempt would repeat the message");
        co_return;
    }
    update(status, {});
    const SteadyTime deadline = clock_.steady() + kLastDeliveryWait;
    while (!dispatcher_.idle() && dispatcher_.error().empty() && clock_.steady() < deadline)
        co_await sleep_for(clock_, kLastDeliveryPoll);
    save_record();
}

void Notifications::on_change(const healthcheck::Change& change) {
    if (has_receivers()) events_.on_change(change, clock_.steady());
}

void Notifications::on_report(const healthcheck::PairReport& report) {
    if (!has_receivers() || report.notifications.empty()) return;
    if (report.notifications != other_record_) {
        Result<NotificationRecord> record = parse_notification_record(report.notifications);
        if (!record) return;
        other_ = std::move(record).value();
        other_record_ = report.notifications;
    }
    if (other_.awaits_response) dispatcher_.on_other_awaits_response();
    events_.on_other(other_, clock_.steady());
}

healthcheck::PairReport Notifications::add_record(healthcheck::PairReport report) const {
    if (!has_receivers()) return report;
    NotificationRecord record = events_.record();
    record.delivered = dispatcher_.delivered();
    record.awaits_response = dispatcher_.awaits_response();
    report.notifications = render(record);
    return report;
}

void Notifications::announce(Notification event) {
    if (has_receivers()) events_.announce(std::move(event));
}

void Notifications::on_outcome(const duties::DutyOutcome& outcome) {
    if (has_receivers()) events_.proposals().on_outcome(outcome, clock_.steady());
}

void Notifications::describe(healthcheck::MachineFacts& facts) const {
    facts.lacks_notifications = !has_receivers() && !targets_.external_monitoring;
    facts.lacks_ping = targets_.ping_url.empty() && !targets_.external_monitoring;
    facts.notification_error = dispatcher_.error();
    if (pings_.failures >= kPingFailuresShown && pings_.working_epoch) facts.ping_error = pings_.error;
    if (facts.start && failing_since_) facts.start->earlier_attempts = clock_.now() - *failing_since_;
}

Task<void> Notifications::send_tests(CheckReport& out) {
    if (has_receivers()) out << "notifications\n";
    for (const Receiver& receiver : targets_.receivers) {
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
