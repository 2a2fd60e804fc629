#include "shared/base/toml_error.hpp"

#include <algorithm>
#include <array>

#include "shared/base/parse_limits.hpp"
#include "shared/base/text.hpp"

namespace holdfast {
namespace {

constexpr std::array<std::string_view, 8> kTypographicQuotes{"\u201C", "\u201D", "\u201E", "\u201F",
                                                             "\u2018", "\u2019", "\u00AB", "\u00BB"};
// No-break spaces, the zero-width space, and a byte-order mark in the middle of the text.
constexpr std::array<std::string_view, 4> kHiddenSpaces{"\u00A0", "\u202F", "\u200B", "\uFEFF"};

std::string_view line_in(std::string_view text, std::size_t number) {
    for (; number > 1; --number) {
        const std::size_t end = text.find('\n');
        if (end == std::string_view::npos) return {};
        text.remove_prefix(end + 1);
    }
    return text.substr(0, text.find('\n'));
}

std::string_view without_space(std::string_view text) {
    const std::size_t from = std::min(text.find_first_not_of(" \t\r"), text.size());
    return text.substr(from, text.find_last_not_of(" \t\r") + 1 - from);
}

template <std::size_t N>
bool has_any(std::string_view text, const std::array<std::string_view, N>& words) {
    return std::ranges::any_of(words, [text](std::string_view word) { return text.find(word) != std::string_view::npos; });
}

bool is_bare_word(std::string_view text) {
    return !text.empty() && std::ranges::all_of(text, [](char c) {
        return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') || c == '-' || c == '_' || c == '.';
    });
}

// Empty if the line matches no common mistake.
std::string common_mistake_hint(std::string_view line) {
    if (!is_utf8(line)) return "invalid UTF-8; save the file as UTF-8";
    if (has_any(line, kTypographicQuotes)) {
        return "typographic quotes are not allowed; use straight quotes (\")";
    }
    if (has_any(line, kHiddenSpaces)) return "the line contains a no-break space or an invisible character; retype it";
    const std::size_t equals = line.find('=');
    const std::string_view name = without_space(line.substr(0, std::min(equals, line.find(':'))));
    if (equals == std::string_view::npos) {
        const bool colon = line.find(':') != std::string_view::npos && is_bare_word(name);
        return colon ? "expected '=', not ':', after '" + std::string{name} + "'" : "";
    }
    const std::string_view value = without_space(line.substr(equals + 1));
    if (!is_bare_word(name)) return {};
    if (value.empty()) return "'" + std::string{name} + "' has no value";
    if (value.front() == '"' && value.find('\\') != std::string_view::npos) {
        return R"(a backslash inside double quotes starts an escape sequence; double it, or use single quotes)";
    }
    const char first = value.front();
    if (!is_bare_word({&first, 1}) && first != '/' && first != '~') return {};
    if (value == "True" || value == "TRUE" || value == "False" || value == "FALSE") return "write true or false in lower case";
    return "strings must be quoted, as in " + std::string{name} + " = \"...\"";
}

}  // namespace

std::string describe_toml_error(std::string_view text, std::size_t line, std::string_view description) {
    const std::string_view source_line = line_in(text, line);
    const bool over_limit = find_deep_toml_key(source_line) || find_excess_toml_value(text) == line;
    const std::string hint = over_limit ? std::string{} : common_mistake_hint(source_line);
    return "line " + std::to_string(line) + ": " + (hint.empty() ? std::string{description} : hint);
}

}  // namespace holdfast
