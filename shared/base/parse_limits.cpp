#include "shared/base/parse_limits.hpp"

#include <algorithm>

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

}  // namespace

std::optional<std::size_t> find_deep_toml_key(std::string_view text) {
    std::size_t dots = 0;
    for (std::size_t at = 0; at < text.size(); ++at) {
        const char c = text[at];
        if (c == '"' || c == '\'') {
            const bool multi_line = text.substr(at).starts_with(c == '"' ? R"(""")" : "'''");
            at = end_of_string(text, at, text.substr(at, multi_line ? 3 : 1));
        } else if (c == '#') {
            at = std::min(text.find('\n', at), text.size()) - 1;
        } else if (c == '\n' || c == '=' || c == ',') {
            dots = 0;
        } else if (c == '.' && ++dots >= kTomlKeyPartsMax) {
            return 1 + static_cast<std::size_t>(std::ranges::count(text.substr(0, at), '\n'));
        }
    }
    return std::nullopt;
}

std::size_t count_json_values(std::string_view text) {
    std::size_t values = 1;
    for (std::size_t at = 0; at < text.size(); ++at) {
        const char c = text[at];
        if (c == '"') at = end_of_string(text, at, "\"");
        if (c == ',' || c == '[' || c == '{') ++values;
    }
    return values;
}

}  // namespace holdfast
