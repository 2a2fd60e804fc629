#include "cli/setup/alarms/alarm_flags.hpp"

#include <algorithm>
#include <iostream>
#include <utility>

#include "instance/alarms/alarm_values.hpp"
#include "shared/base/file.hpp"
#include "shared/base/text.hpp"
#include "shared/net/url.hpp"

namespace holdfast::cli {

namespace {

constexpr std::size_t kAlarmFileBytesMax = 128U << 10U;

Result<keymanager::AlarmValue> read_alarm_file(const std::string& name, const std::string& file) {
    // The error about a missing file would show it.
    if (net::Url{file}.has_scheme())
        return failure(ErrorCode::kInvalidArgument, "expected a file that contains the URL, not the URL itself");
    if (file != "-") {
        HOLDFAST_TRY(const std::string text, read_text_file(file, kAlarmFileBytesMax));
        return parse_alarm_urls(name, text, "\n");
    }
    std::string input(kAlarmFileBytesMax + 1, '\0');
    input.resize(static_cast<std::size_t>(std::cin.read(input.data(), std::ssize(input)).gcount()));
    if (input.size() > kAlarmFileBytesMax) return failure(ErrorCode::kInvalidArgument, "the input is too long");
    HOLDFAST_TRY(const std::string text, text_in(std::move(input)));
    return parse_alarm_urls(name, text, "\n");
}

}  // namespace

Result<keymanager::AlarmValue> parse_alarm_urls(const std::string& name, std::string_view text, std::string_view separators) {
    constexpr std::string_view kBlanks = " \t\r";
    keymanager::AlarmValue urls;
    while (!text.empty()) {
        const std::string_view item = text.substr(0, text.find_first_of(separators));
        text.remove_prefix(std::min(text.size(), item.size() + 1));
        const std::size_t first = item.find_first_not_of(kBlanks);
        if (first != std::string_view::npos) urls.emplace_back(item.substr(first, item.find_last_not_of(kBlanks) - first + 1));
    }
    // An empty file or variable must not turn an alarm off.
    if (urls.empty()) return failure(ErrorCode::kInvalidArgument, "expected a URL, or `none`");
    if (urls.size() == 1 && urls.front() == "none") urls.clear();
    HOLDFAST_TRY(instance::check_alarm_value(name, urls));
    return urls;
}

Result<keymanager::AlarmValue> parse_alarm_line(const std::string& name, std::string_view line) {
    return parse_alarm_urls(name, line, name == keymanager::kNotifyOption ? "," : "");
}

void AlarmFlags::declare(OptionSet& set) {
    set.text({.name = "notify-file",
              .value = "FILE",
              .help = "file with the notification targets, one per line; - is standard input"},
             notify_.file);
    set.text({.name = "ping-url-file",
              .value = "FILE",
              .help = "file with the ping URL, for Healthchecks or Uptime Kuma; - is standard input"},
             ping_url_.file);
    set.text({.name = keymanager::kNotifyOption,
              .value = "URL,URL",
              .help = "notification targets, or `none`; other users can see a command line, so prefer --notify-file"},
             notify_.text);
    set.text({.name = keymanager::kPingUrlOption, .value = "URL", .help = "ping URL, or `none`; prefer --ping-url-file"},
             ping_url_.text);
    set.check_with([this](Problems& problems) {
        if (notify_.file == "-" && ping_url_.file == "-") {
            problems.emplace_back("ping-url-file: --notify-file already reads standard input; give a file");
            return;
        }
        read(keymanager::kNotifyOption, notify_, problems);
        read(keymanager::kPingUrlOption, ping_url_, problems);
    });
}

void AlarmFlags::read(const std::string& name, const Source& source, Problems& problems) {
    if (source.text.empty() && source.file.empty()) return;
    if (!source.text.empty() && !source.file.empty()) {
        problems.push_back(name + ": cannot be combined with --" + name + "-file");
        return;
    }
    Result<keymanager::AlarmValue> value =
        source.file.empty() ? parse_alarm_line(name, source.text) : read_alarm_file(name, source.file);
    if (value) {
        values_[name] = std::move(value).value();
    } else {
        problems.push_back(name + (source.file.empty() ? ": " : "-file: ") + value.error().message);
    }
}

}  // namespace holdfast::cli
