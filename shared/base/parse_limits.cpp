#include "shared/base/parse_limits.hpp"

#include <algorithm>
#include <string>

namespace holdfast {

namespace {

// The position of the last character of the string that is opened by `quotes` at `from`.
std::size_t end_of_string(std::string_view text, std::size_t from, std::string_view quotes) {
    for (std::size_t at = from + quotes.size(); at < text.size(); ++at) {
        if (text[at] == '\\' && quotes.front() == '"') {
            ++at;
        } else if (text.substr(at).starts_with(quotes)) {
            // The content of a multi-line string may end with quotes.
            return quotes.size() == 1 ? at : std::min(text.find_first_not_of(quotes.front(), at), text.size()) - 1;
        }
    }
    return text.size();
}

bool opens_string_or_comment(char c) { return c == '"' || c == '\'' || c == '#'; }

// The position of the last character of the TOML string or comment that begins at `at`.
std::size_t end_of_string_or_comment(std::string_view text, std::size_t at) {
    if (text[at] == '#') return std::min(text.find('\n', at), text.size()) - 1;
    const bool multi_line = text.substr(at).starts_with(text[at] == '"' ? R"(""")" : "'''");
    return end_of_string(text, at, text.substr(at, multi_line ? 3 : 1));
}

std::size_t line_of(std::string_view text, std::size_t at) {
    return 1 + static_cast<std::size_t>(std::ranges::count(text.substr(0, at), '\n'));
}

// `rest` follows a header's opening bracket. toml++ itself reports an empty name.
bool has_invalid_name(std::string_view rest) {
    if (rest.starts_with('[')) rest.remove_prefix(1);
    const std::size_t first = rest.find_first_not_of(" \t");
    if (first == std::string_view::npos) return false;
    constexpr std::string_view kAllowed = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_-\"']";
    return !kAllowed.contains(rest[first]);
}

bool is_non_ascii_byte(char c) { return static_cast<unsigned char>(c) >= 0x80; }

TextPosition position_of(std::string_view text, std::size_t at) {
    const std::string_view before = text.substr(0, at);
    const std::size_t newline = before.rfind('\n');
    const std::string_view line = newline == std::string_view::npos ? before : before.substr(newline + 1);
    const auto characters =
        std::ranges::count_if(line, [](char c) { return (static_cast<unsigned char>(c) & 0xC0U) != 0x80U; });
    return {line_of(text, at), 1 + static_cast<std::size_t>(characters)};
}

// The offset of the first non-ASCII character that follows a backslash and optional whitespace.
std::optional<std::size_t> find_non_ascii_after_backslash(std::string_view string) {
    for (std::size_t at = string.find('\\'); at != std::string_view::npos; at = string.find('\\', at + 2)) {
        const std::size_t next = string.find_first_not_of(" \t\r\n", at + 1);
        if (next != std::string_view::npos && is_non_ascii_byte(string[next])) return next;
    }
    return std::nullopt;
}

// Tracks whether a TOML key or a value comes next, given the characters outside strings and comments.
class TomlContext {
public:
    void advance(char c) {
        const bool ends_value = std::string_view{" \t\r\n,]}"}.contains(c);
        if (in_bare_value_ && !ends_value) return;
        in_bare_value_ = false;
        if (!in_value_ && c == '=') {
            in_value_ = true;
        } else if (in_value_ && (c == '[' || c == '{')) {
            open_.push_back(c);
            in_value_ = c == '[';
        } else if (!open_.empty() && (c == ']' || c == '}')) {
            open_.pop_back();
        } else if (c == ',' || c == '\n') {
            in_value_ = open_.ends_with('[');
        } else {
            in_bare_value_ = in_value_ && !ends_value;
        }
    }
    // Inside a number, date or boolean, a quote does not open a string.
    [[nodiscard]] bool in_bare_value() const { return in_bare_value_; }

private:
    std::string open_;  // brackets of the enclosing arrays and inline tables
    bool in_value_{false};
    bool in_bare_value_{false};
};

}  // namespace

std::optional<TextPosition> find_misplaced_toml_character(std::string_view text) {
    constexpr std::string_view kByteOrderMark = "\xEF\xBB\xBF";
    if (text.starts_with(kByteOrderMark)) text.remove_prefix(kByteOrderMark.size());
    TomlContext context;
    for (std::size_t at = 0; at < text.size(); ++at) {
        const char c = text[at];
        if (is_non_ascii_byte(c)) return position_of(text, at);
        if (!opens_string_or_comment(c) || (c != '#' && context.in_bare_value())) {
            context.advance(c);
            continue;
        }
        const std::size_t end = end_of_string_or_comment(text, at);
        const std::string_view token = text.substr(at, end + 1 - at);
        if (token.starts_with(R"(""")")) {
            if (const auto offset = find_non_ascii_after_backslash(token)) return position_of(text, at + *offset);
        } else if (!token.starts_with("'''") && token.contains('\n')) {
            return std::nullopt;  // toml++ stops at the unterminated string and reports it
        }
        at = end;
    }
    return std::nullopt;
}

std::optional<std::size_t> find_invalid_toml_header(std::string_view text) {
    bool in_value = false;
    std::size_t depth = 0;
    for (std::size_t at = 0; at < text.size(); ++at) {
        const char c = text[at];
        if (opens_string_or_comment(c)) {
            at = end_of_string_or_comment(text, at);
        } else if (!in_value) {
            if (c == '[' && has_invalid_name(text.substr(at + 1))) return line_of(text, at);
            in_value = c == '=';
        } else if (c == '[' || c == '{') {
            ++depth;
        } else if (depth > 0 && (c == ']' || c == '}')) {
            --depth;
        } else if (depth == 0 && c == '\n') {
            in_value = false;
        }
    }
    return std::nullopt;
}

std::optional<std::size_t> find_deep_toml_key(std::string_view text) {
    std::size_t dots = 0;
    for (std::size_t at = 0; at < text.size(); ++at) {
        const char c = text[at];
        if (opens_string_or_comment(c)) {
            at = end_of_string_or_comment(text, at);
        } else if (c == '\n' || c == '=' || c == ',') {
            dots = 0;
        } else if (c == '.' && ++dots >= kTomlKeyPartsMax) {
            return line_of(text, at);
        }
    }
    return std::nullopt;
}

std::optional<std::size_t> find_excess_toml_value(std::string_view text) {
    std::size_t values = 0;
    for (std::size_t at = 0; at < text.size(); ++at) {
        const char c = text[at];
        if (opens_string_or_comment(c)) {
            at = end_of_string_or_comment(text, at);
        } else if ((c == '=' || c == ',' || c == '.' || c == '[') && ++values > kTomlValuesMax) {
            return line_of(text, at);
        }
    }
    return std::nullopt;
}

// The first quote after an even number of backslashes.
std::size_t end_of_json_string(std::string_view text, std::size_t from) {
    for (std::size_t at = text.find('"', from + 1); at != std::string_view::npos; at = text.find('"', at + 1)) {
        const std::size_t backslashes = at - 1 - text.find_last_not_of('\\', at - 1);
        if (backslashes % 2 == 0) return at;
    }
    return text.size();
}

std::size_t count_json_values(std::string_view text) {
    std::size_t values = 1;
    for (std::size_t at = 0; at < text.size(); ++at) {
        const char c = text[at];
        if (c == '"') at = end_of_json_string(text, at);
        if (c == ',' || c == '[' || c == '{') ++values;
    }
    return values;
}

std::size_t count_json_tokens(std::string_view text) {
    const auto is_digit = [](char c) { return c >= '0' && c <= '9'; };
    std::size_t tokens = 0;
    for (std::size_t at = 0; at < text.size(); ++at) {
        const char c = text[at];
        // Outside a string this is invalid, and the next quote may not open one.
        if (c == '\\') return tokens + text.size() - at;
        const bool is_space = c == ' ' || c == '\n' || c == '\r' || c == '\t';
        const bool continues_number = is_digit(c) && at > 0 && is_digit(text[at - 1]);
        if (!is_space && !continues_number) ++tokens;
        if (c == '"') at = end_of_json_string(text, at);
    }
    return tokens;
}

}  // namespace holdfast
