// Limits that are checked on the text, before a parser builds its tree. No function validates the syntax.
#pragma once

#include <cstddef>
#include <optional>
#include <string_view>

namespace holdfast {

inline constexpr std::size_t kTomlKeyPartsMax = 16;
// The first line with a dotted key of more parts. toml++ limits other nesting, but overflows the stack on such a key.
[[nodiscard]] std::optional<std::size_t> find_deep_toml_key(std::string_view text);
// The first line with a table header whose name begins with a character that no key begins with. toml++ 3.3 aborts on it.
[[nodiscard]] std::optional<std::size_t> find_invalid_toml_header(std::string_view text);

// 100,000 keys with all settings have 800,000. The tree of toml++ takes up to 300 bytes for each.
inline constexpr std::size_t kTomlValuesMax = 1'000'000;
// The line in which an upper bound of the number of values and tables exceeds kTomlValuesMax.
[[nodiscard]] std::optional<std::size_t> find_excess_toml_value(std::string_view text);

struct TextPosition {
    std::size_t line{};
    std::size_t column{};  // in characters, from 1
};
// The first non-ASCII character that toml++ 3.3 would test for whitespace, which is undefined behaviour for some of them: one
// outside strings and comments, or the next visible character after a backslash in a multi-line string.
[[nodiscard]] std::optional<TextPosition> find_misplaced_toml_character(std::string_view text);

// The position of the quote that closes the JSON string opened at `from`, or the text's size.
[[nodiscard]] std::size_t end_of_json_string(std::string_view text, std::size_t from);
// An upper bound of the number of values. A tree takes about 100 bytes for each.
[[nodiscard]] std::size_t count_json_values(std::string_view text);
// An upper bound of the number of tokens: values, names and punctuation.
[[nodiscard]] std::size_t count_json_tokens(std::string_view text);

}  // namespace holdfast
