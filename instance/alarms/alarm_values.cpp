#include "instance/alarms/alarm_values.hpp"

#include <utility>

#include "instance/notify/dispatcher.hpp"
#include "instance/notify/receiver.hpp"
#include "shared/net/url.hpp"

namespace holdfast::instance {

namespace {

constexpr std::size_t kAlarmTargetsMax = 16;
constexpr std::size_t kAlarmUrlBytesMax = 4096;
constexpr Duration kTestPingTimeout = std::chrono::seconds{10};

Result<void> check_alarm_url(const std::string& name, const std::string& item) {
    if (item.size() > kAlarmUrlBytesMax) return failure(ErrorCode::kInvalidArgument, "the URL is longer than 4096 bytes");
    // Other errors show what they take for the host, which in such a text may be the secret.
    const std::string url = name == keymanager::kNotifyOption ? item.substr(item.rfind(' ') + 1) : item;
    if (!net::Url{url}.is_http_or_https())
        return failure(ErrorCode::kInvalidArgument, "expected a whole URL that begins with https:// or http://");
    if (name != keymanager::kNotifyOption) return net::check_url(item);
    HOLDFAST_TRY(parse_receiver(item));
    return success();
}

// The response's body is left out, because it may repeat the secret.
Task<Result<void>> send_test_ping(Clock& clock, net::HttpClient& http, std::string url) {
    net::HttpRequest request;
    request.url = url;
    const Result<net::HttpResponse> response = co_await http.send(std::move(request), clock.steady() + kTestPingTimeout);
    if (!response) co_return failure(ErrorCode::kUnavailable, net::strike_out(response.error().message, net::secrets_of(url)));
    if (response.value().ok()) co_return success();
    co_return failure(ErrorCode::kRefused, "the monitor returned status " + std::to_string(response.value().status));
}

}  // namespace

Result<void> check_alarm_value(const std::string& name, const keymanager::AlarmValue& value) {
    if (name == keymanager::kExternalMonitoringOption) {
        if (value.size() == 1 && (value.front() == "true" || value.front() == "false")) return success();
        return failure(ErrorCode::kInvalidArgument, "expected true or false");
    }
    if (name == keymanager::kPingUrlOption && value.size() > 1) return failure(ErrorCode::kInvalidArgument, "expected one URL");
    if (value.size() > kAlarmTargetsMax) return failure(ErrorCode::kInvalidArgument, "expected at most 16 URLs");
    for (const std::string& item : value) {
        HOLDFAST_TRY(check_alarm_url(name, item));
    }
    return success();
}

std::string describe_alarm_value(const std::string& name, const keymanager::AlarmValue& value) {
    if (name == keymanager::kExternalMonitoringOption) return !value.empty() && value.front() == "true" ? "on" : "off";
    std::string text;
    for (const std::string& item : value) {
        text += text.empty() ? "" : ", ";
        text += check_alarm_url(name, item) ? net::redact(item.substr(item.rfind(' ') + 1)) : "an invalid URL";
    }
    return text.empty() ? "none" : text;
}

Task<Result<void>> send_alarm_test(Clock& clock, net::HttpClient& http, std::string name, std::string item,
                                   std::string sender) {
    if (name == keymanager::kPingUrlOption) co_return co_await send_test_ping(clock, http, std::move(item));
    const Result<Receiver> receiver = parse_receiver(item);
    if (!receiver) co_return receiver.error();
    Metrics unused;
    NotificationDispatcher dispatcher{clock, http, unused, {}, {sender, sender}};
    Notification test{"test", Severity::kInfo, "This is a test. Holdfast will report problems with your validators here"};
    co_return co_await dispatcher.deliver(receiver.value(), std::move(test), clock.now());
}

}  // namespace holdfast::instance
