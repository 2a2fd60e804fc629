#include "cli/setup/alarms/alarm_dialog.hpp"

#include <array>
#include <optional>
#include <utility>

#include "cli/command.hpp"
#include "cli/request_loop.hpp"
#include "cli/setup/alarms/alarm_flags.hpp"
#include "instance/alarms/alarm_values.hpp"

namespace holdfast::cli {

namespace {

using keymanager::AlarmValue;
using keymanager::AlarmValues;

constexpr Duration kAlarmOfferTime = std::chrono::seconds{30};
constexpr int kAlarmAttemptsMax = 5;
constexpr const char* kSetupSender = "primary";

struct AlarmQuestion {
    const char* option;
    const char* label;
    const char* explanation;
    const char* test;
    const char* after_test;
};
constexpr std::array kAlarmQuestions{
    AlarmQuestion{keymanager::kNotifyOption, "Notification URL",
                  "Notifications report problems to your phone, through ntfy (https://ntfy.sh/TOPIC), Telegram, Discord or "
                  "Slack. For your own ntfy server, enter `ntfy URL`.",
                  "a test notification", "Check that it has arrived."},
    AlarmQuestion{keymanager::kPingUrlOption, "Ping URL",
                  "Pings let Healthchecks or Uptime Kuma alert you when Holdfast cannot, as in a power cut. Set the monitor to "
                  "raise an alarm after 30 minutes without a ping.",
                  "a test ping",
                  "Check that the monitor shows it. Further pings follow while validators attest. If you pause the monitor "
                  "until then, remember to resume it."}};

bool test_alarm(const AlarmQuestion& question, const AlarmValue& value, const std::string& sender) {
    net::HttpClientOptions options;
    options.connect_timeout = std::chrono::seconds{5};
    options.response_bytes_max = 64U << 10U;
    RequestLoop loop{std::move(options)};
    bool accepted = true;
    for (const std::string& item : value) {
        const Result<void> sent =
            run_task(loop, instance::send_alarm_test(loop.clock(), *loop.http, question.option, item, sender));
        const std::string shown = instance::describe_alarm_value(question.option, {item});
        if (sent) {
            print_line(shown + " accepted " + question.test + ". " + question.after_test);
            continue;
        }
        accepted = false;
        print_warning(shown + " did not accept " + question.test + ": " + sent.error().message +
                      (sent.error().code == ErrorCode::kRefused ? ". Copy the whole URL from the service again"
                                                                : ". Check the URL, and that this machine can reach it"));
    }
    return accepted;
}

// Nothing if the question is skipped.
Result<std::optional<AlarmValue>> ask_for_alarm(const AlarmQuestion& question, const std::string& hint,
                                                const Prompter& prompter, const std::string& sender) {
    for (int attempt = 0; attempt < kAlarmAttemptsMax; ++attempt) {
        HOLDFAST_TRY(const std::string line, prompter.ask_secret(std::string{question.label} + " (hidden; " + hint + ")"));
        if (line.find_first_not_of(" \t\r") == std::string::npos) return std::optional<AlarmValue>{};
        const Result<AlarmValue> value = parse_alarm_line(question.option, line);
        if (!value) {
            print_line("  " + value.error().message);
            continue;
        }
        if (test_alarm(question, value.value(), sender)) return std::optional{value.value()};
        HOLDFAST_TRY(const bool keep, prompter.agree("Use it anyway", false));
        if (keep) return std::optional{value.value()};
    }
    print_line(std::string{question.label} + ": skipped");
    return std::optional<AlarmValue>{};
}

void ask_for_missing_alarms(AlarmValues& values, const Prompter& prompter) {
    print_line("Alarms");
    for (const AlarmQuestion& question : kAlarmQuestions) {
        if (!values.contains(question.option)) print_line(std::string{"  "} + question.explanation);
    }
    if (!prompter.offer("Set up alarms now", kAlarmOfferTime)) return;
    for (const AlarmQuestion& question : kAlarmQuestions) {
        if (values.contains(question.option)) continue;
        const Result<std::optional<AlarmValue>> answer = ask_for_alarm(question, "Enter skips it", prompter, kSetupSender);
        if (!answer) return;
        if (const std::optional<AlarmValue>& value = answer.value()) values[question.option] = *value;
    }
}

}  // namespace

bool test_alarms(const AlarmValues& values, const std::string& sender) {
    bool accepted = true;
    for (const AlarmQuestion& question : kAlarmQuestions) {
        if (values.contains(question.option)) accepted = test_alarm(question, values.at(question.option), sender) && accepted;
    }
    return accepted;
}

void test_given_alarms(const AlarmValues& values) {
    if (!test_alarms(values, kSetupSender))
        print_warning("setup continues with that URL; correct it afterwards with `holdfast set --alarms`");
}

AlarmValues offer_alarms(AlarmValues given, const Prompter& prompter) {
    const auto is_complete = [&given] {
        return given.contains(keymanager::kExternalMonitoringOption) ||
               (given.contains(keymanager::kNotifyOption) && given.contains(keymanager::kPingUrlOption));
    };
    if (!is_complete() && prompter.possible()) ask_for_missing_alarms(given, prompter);
    if (!is_complete()) {
        print_line(std::string{given.contains(keymanager::kNotifyOption) ? "There is no ping URL" : "Nobody will be notified"} +
                   "; set up alarms later with `holdfast set --alarms`");
    }
    return given;
}

Result<AlarmValues> ask_for_alarms(const Prompter& prompter, const std::string& sender) {
    AlarmValues values;
    for (const AlarmQuestion& question : kAlarmQuestions) {
        print_line(question.explanation);
        HOLDFAST_TRY(const std::optional<AlarmValue> answer,
                     ask_for_alarm(question, "Enter changes nothing, `none` removes it", prompter, sender));
        if (answer) values[question.option] = *answer;
    }
    return values;
}

}  // namespace holdfast::cli
