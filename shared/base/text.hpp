// Text helpers: normalization of text files, truncation, TOML quoting and plurals.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "shared/base/result.hpp"

namespace holdfast {

[[nodiscard]] bool is_utf8(std::string_view text);

// Converts a file's content to UTF-8 without a byte-order mark. Windows editors add such a mark, and PowerShell writes UTF-16.
// kInvalidArgument with the cause kNotText for other encodings, for UTF-16 without a mark, and for lines that end in a lone CR.
// Replaced buffers are wiped, because they may hold a password.
[[nodiscard]] Result<std::string> text_in(std::string content);
// The same conversion, but a file without a byte-order mark passes unchanged: a password may consist of any bytes.
[[nodiscard]] Result<std::string> password_in(std::string content);
// To be appended to the error about a wrong password. Empty if the password is UTF-8 text.
[[nodiscard]] std::string password_encoding_advice(std::string_view password);

// Truncates `text` to at most `bytes_max` bytes at a character boundary, and appends an ellipsis if anything was cut.
[[nodiscard]] std::string shortened(std::string_view text, std::size_t bytes_max);

// Replaces control characters other than line feed and tab with "?", so that quoted input cannot control a terminal.
[[nodiscard]] std::string without_controls(std::string_view text);

// The same for a JSON document, in which they become \u escapes.
[[nodiscard]] std::string json_without_controls(std::string_view json);

// For a message that may quote input of any size: leaves out the middle of a huge word, and of a huge whole. What the message
// begins and ends with, such as a file's name and the advice, stays.
[[nodiscard]] std::string abridged(std::string_view message);

// Both treat only ASCII letters as having a case.
[[nodiscard]] std::string lower(std::string_view text);
[[nodiscard]] bool equal_ignoring_case(std::string_view a, std::string_view b);

// Quotes and escapes UTF-8 text as a TOML string.
[[nodiscard]] std::string toml_text(std::string_view text);

// "1 slot", "2 slots". Pass `plural` if it is not `singular` + "s": count_text(n, "key is", "keys are").
[[nodiscard]] std::string count_text(std::uint64_t count, std::string_view singular, std::string_view plural = {});

}  // namespace holdfast
