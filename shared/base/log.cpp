#include "shared/base/log.hpp"

#include <pthread.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <atomic>
#include <cerrno>
#include <chrono>
#include <csignal>
#include <cstdio>
#include <cstdlib>
#include <ctime>
#include <sstream>

#include "shared/base/environment.hpp"
#include "shared/base/json_writer.hpp"
#include "shared/base/log_fields.hpp"
#include "shared/base/log_format.hpp"
#include "shared/base/log_lines.hpp"
#include "shared/base/log_queue.hpp"
#include "shared/base/output.hpp"
#include "shared/base/text.hpp"

namespace holdfast {
namespace {

// sd-daemon(3): a line that starts with <N> has that priority in the journal.
const char* journal_prefix(LogLevel level) {
    switch (level) {
        case LogLevel::kDebug: return "<7>";
        case LogLevel::kInfo: return "<6>";
        case LogLevel::kWarn: return "<4>";
        case LogLevel::kError: return "<3>";
    }
    return "<6>";
}

// systemd.exec(5): JOURNAL_STREAM is "device:inode" of the stream that goes to the journal, if it is one.
bool writes_to_journal() {
    const char* stream = std::getenv("JOURNAL_STREAM");  // NOLINT(concurrency-mt-unsafe): nobody changes it
    struct stat status {};
    if (stream == nullptr || fstat(STDERR_FILENO, &status) != 0) return false;
    return std::to_string(status.st_dev) + ":" + std::to_string(status.st_ino) == stream;
}

const char* level_name(LogLevel level) {
    switch (level) {
        case LogLevel::kDebug: return "debug";
        case LogLevel::kInfo: return "info";
        case LogLevel::kWarn: return "warn";
        case LogLevel::kError: return "error";
    }
    return "info";
}

bool in_journal() {
    static const bool kJournal = writes_to_journal();
    return kJournal;
}

constexpr Duration kLogFlushPatience = std::chrono::seconds{1};
constexpr Duration kLogBlockedAfter = std::chrono::seconds{10};

// Never destroyed, because other threads may log while the process exits.
std::atomic<LogQueue*> queue_of_process{nullptr};  // NOLINT(cppcoreguidelines-avoid-non-const-global-variables)

// In one write, so that lines of several threads or processes do not mix.
void write_line(std::string line) {
    if (LogQueue* queue = process_log_queue()) return queue->push(STDERR_FILENO, std::move(line));
    std::fwrite(line.data(), 1, line.size(), stderr);
}

// The journal strips the prefix.
std::string with_priority(LogLevel level, const std::string& text) {
    return (in_journal() ? journal_prefix(level) : "") + text;
}

void write_field(JsonWriter& json, const LogField& field) {
    if (const auto* number = std::get_if<std::uint64_t>(&field.value)) {
        json.count(field.name, *number);
    } else if (const auto* text = std::get_if<std::string>(&field.value)) {
        json.member(field.name, abridged(*text));
    } else {
        json.list(field.name, std::get<std::vector<std::uint64_t>>(field.value), [&](std::uint64_t each) { json.count(each); });
    }
}

std::string json_line(LogLevel level, std::string_view program, std::string_view message,
                      std::span<const LogField> fields = {}) {
    JsonWriter json;
    json.object([&] {
        json.member("time", current_environment().now());
        json.member("level", level_name(level));
        json.member("program", program);
        json.member("msg", message);
        for (const LogField& field : fields) write_field(json, field);
    });
    return with_priority(level, json_without_controls(json.take_line()));
}

// "2026-01-02 03:04:05.678 info  ", in local time.
std::string time_and_level(LogLevel level) {
    const auto ms = std::chrono::floor<std::chrono::milliseconds>(current_environment().now().time_since_epoch()).count();
    const std::time_t whole = ms / 1000;
    std::tm local{};
    ::localtime_r(&whole, &local);
    std::array<char, 32> text{};
    std::strftime(text.data(), text.size(), "%Y-%m-%d %H:%M:%S", &local);
    return fmt::format("{}.{:03} {:<5} ", text.data(), ms % 1000, level == LogLevel::kWarn ? "warning" : level_name(level));
}

std::string format_line(LogLevel level, std::string_view message, std::span<const LogField> fields) {
    // Much of what is told comes from files and programs of others: none of it can make a line of its own, or move a cursor.
    std::string line = abridged(message);
    std::ranges::replace_if(
        line, [](unsigned char c) { return c < 0x20 || c == 0x7F; }, ' ');
    line = without_controls(line);
    if (log_format() == LogFormat::kJson) return json_line(level, program_invocation_short_name, line, fields);
    return with_priority(level, (in_journal() ? "" : time_and_level(level)) + line + "\n");
}

// The default action follows, because the handler is reset on entry.
void flush_log_and_abort(int number) {
    flush_log();
    static_cast<void>(std::raise(number));
}

}  // namespace

LogFormat& log_format() { return current_environment().log_format(); }

void report_error(std::string_view program, std::string_view message) {
    if (log_format() == LogFormat::kText) {
        print_error_text(std::string{program} + ": " + std::string{message} + "\n");
        return;
    }
    std::istringstream lines{abridged(message)};
    for (std::string line; std::getline(lines, line);) write_line(json_line(LogLevel::kError, program, line));
}

void report_errors(std::string_view program, const std::vector<std::string>& messages) {
    constexpr std::size_t kReportedMax = 100;
    for (std::size_t i = 0; i < std::min(messages.size(), kReportedMax); ++i) report_error(program, messages[i]);
    if (messages.size() > kReportedMax)
        report_error(program, "and " + count_text(messages.size() - kReportedMax, "more problem"));
}

void init_logging(LogLevel level) { current_environment().log_level() = level; }

bool log_enabled(LogLevel level) { return level >= current_environment().log_level(); }

void log_line(LogLevel level, const std::string& text) { log_with_fields(level, text, {}); }

void log_with_fields(LogLevel level, std::string_view message, std::span<const LogField> fields) {
    if (log_enabled(level)) write_line(format_line(level, message, fields));
}

void start_log_queue() {
    LogQueueOptions options;
    const char* limit = std::getenv(kLogBytesMaxVariable);  // NOLINT(concurrency-mt-unsafe): nobody changes it
    if (limit != nullptr) options.file_bytes_max = std::strtoull(limit, nullptr, 10);
    options.describe_dropped = [](std::uint64_t count) {
        return format_line(LogLevel::kWarn, "Dropped " + count_text(count, "log line") + " while the log could not be written",
                           {});
    };
    queue_of_process = new LogQueue{std::move(options)};
    ::pthread_atfork(nullptr, nullptr, [] { queue_of_process = nullptr; });
    static_cast<void>(std::atexit(&flush_log));
    struct sigaction on_abort {};
    on_abort.sa_handler = &flush_log_and_abort;
    on_abort.sa_flags = static_cast<int>(SA_RESETHAND);
    ::sigaction(SIGABRT, &on_abort, nullptr);
}

LogQueue* process_log_queue() { return queue_of_process; }

void flush_log() {
    if (const LogQueue* queue = process_log_queue()) queue->flush(kLogFlushPatience);
}

std::uint64_t dropped_log_lines() {
    const LogQueue* queue = process_log_queue();
    return queue == nullptr ? 0 : queue->dropped();
}

std::string log_problem() {
    const LogQueue* queue = process_log_queue();
    return queue == nullptr ? "" : queue->problem(kLogBlockedAfter);
}

void log_error_lines(const std::string& text) {
    std::istringstream lines{text};
    for (std::string line; std::getline(lines, line);) log_error("{}", line);
}

}  // namespace holdfast
