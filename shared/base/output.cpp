#include "shared/base/output.hpp"

#include <cstdarg>
#include <cstdio>
#include <cstdlib>
#include <memory>
#include <string>

#include "shared/base/log_queue.hpp"
#include "shared/base/text.hpp"

namespace holdfast {

namespace {

void write_now(std::FILE* stream, std::string_view text) {
    if (LogQueue* queue = process_log_queue()) return queue->push(::fileno(stream), std::string{text});
    // output_failed() reports a failure.
    static_cast<void>(std::fwrite(text.data(), 1, text.size(), stream));
    static_cast<void>(std::fflush(stream));
}

[[gnu::format(printf, 1, 0)]] std::string format_text(const char* format, std::va_list arguments) {
    char* text = nullptr;
    if (::vasprintf(&text, format, arguments) < 0) return format;
    return std::unique_ptr<char, decltype(&std::free)>{text, &std::free}.get();
}

}  // namespace

void print_text(std::string_view text) { write_now(stdout, without_controls(text)); }

void print_line(std::string_view line) { print_text(std::string{line} + "\n"); }

void print_json(std::string_view json) { write_now(stdout, json_without_controls(json)); }

void print_styled(std::string_view text) { write_now(stdout, text); }

bool output_failed() { return std::ferror(stdout) != 0; }

void print_error_text(std::string_view text) { write_now(stderr, without_controls(abridged(text))); }

void print_warning(std::string_view text) { print_error_text("warning: " + std::string{text} + "\n"); }

void print_error_json(std::string_view json) { write_now(stderr, json_without_controls(json)); }

// The compiler checks the arguments of a C variadic function against its format, and not those of a template.
// NOLINTBEGIN(cert-dcl50-cpp, cppcoreguidelines-pro-type-vararg, cppcoreguidelines-pro-bounds-array-to-pointer-decay)
void print_format(const char* format, ...) {
    std::va_list arguments;
    va_start(arguments, format);
    const std::string text = format_text(format, arguments);
    va_end(arguments);
    print_text(text);
}

void print_error_format(const char* format, ...) {
    std::va_list arguments;
    va_start(arguments, format);
    const std::string text = format_text(format, arguments);
    va_end(arguments);
    print_error_text(text);
}
// NOLINTEND(cert-dcl50-cpp, cppcoreguidelines-pro-type-vararg, cppcoreguidelines-pro-bounds-array-to-pointer-decay)

}  // namespace holdfast
