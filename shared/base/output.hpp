// Everything that a program prints, apart from its log. The text may quote files, arguments and other programs, so characters
// that would control a terminal are replaced here. Each call writes at once, because a wait may follow.
#pragma once

#include <string_view>

namespace holdfast {

// To standard output.
void print_text(std::string_view text);
void print_line(std::string_view line);
[[gnu::format(printf, 1, 2)]] void print_format(const char* format, ...);
// Escapes those characters instead, so that the values stay the same.
void print_json(std::string_view json);
// For text that has escape sequences on purpose. The caller has passed everything else in it through without_controls().
void print_styled(std::string_view text);
// Whether a write to standard output has failed.
[[nodiscard]] bool output_failed();

// To standard error, abridged().
void print_error_text(std::string_view text);
[[gnu::format(printf, 1, 2)]] void print_error_format(const char* format, ...);
// Writes "warning: TEXT" and a line feed.
void print_warning(std::string_view text);
// For a command whose standard output is taken by its data.
void print_error_json(std::string_view json);

}  // namespace holdfast
