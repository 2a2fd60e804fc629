// A table of a hand-written TOML file, with the list that collects its problems. Includes toml++, so use it only in .cpp files.
#pragma once

#include <toml++/toml.h>

#include <algorithm>
#include <cstddef>
#include <new>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "shared/base/config.hpp"
#include "shared/base/parse_limits.hpp"

namespace holdfast {

// 100,000 keys with all settings have a million lines. An edit needs memory for each line, even an empty one.
inline constexpr std::ptrdiff_t kTomlLinesMax = 3'000'000;

// Throws toml::parse_error.
[[nodiscard]] inline toml::table parse_toml(std::string_view text) {
    if (std::ranges::count(text, '\n') > kTomlLinesMax) {
        const std::string description = "the file has more than " + std::to_string(kTomlLinesMax) + " lines";
        throw toml::parse_error{description.c_str(), toml::source_position{kTomlLinesMax + 1, 1}};
    }
    if (const std::optional<std::size_t> line = find_deep_toml_key(text)) {
        const std::string description = "a key has more than " + std::to_string(kTomlKeyPartsMax) + " dotted parts";
        throw toml::parse_error{description.c_str(), toml::source_position{static_cast<toml::source_index>(*line), 1}};
    }
    if (const std::optional<std::size_t> line = find_invalid_toml_header(text)) {
        throw toml::parse_error{"expected the name of a table after '['",
                                toml::source_position{static_cast<toml::source_index>(*line), 1}};
    }
    if (const std::optional<TextPosition> at = find_misplaced_toml_character(text)) {
        const std::string description = "unexpected non-ASCII character in column " + std::to_string(at->column) +
                                        "; remove it, or put it in a quoted string where it does not follow a backslash";
        throw toml::parse_error{description.c_str(), toml::source_position{static_cast<toml::source_index>(at->line),
                                                                           static_cast<toml::source_index>(at->column)}};
    }
    if (const std::optional<std::size_t> line = find_excess_toml_value(text)) {
        throw toml::parse_error{"too many values", toml::source_position{static_cast<toml::source_index>(*line), 1}};
    }
    try {
        return toml::parse(text);
    } catch (const std::bad_alloc&) {
        throw toml::parse_error{"not enough memory to parse the file", toml::source_position{1, 1}};
    }
}

class TomlTable {
public:
    // `where` is the prefix of each entry added to `problems`. `table` and `problems` must outlive the object.
    TomlTable(const toml::table& table, std::string where, Problems& problems)
        : table_{table}, where_{std::move(where)}, problems_{problems} {}

    [[nodiscard]] const toml::table& table() const { return table_; }
    void blame(std::string_view name, const std::string& what) {
        problems_.push_back(where_ + std::string{name} + ": " + what);
    }

private:
    const toml::table& table_;
    std::string where_;
    Problems& problems_;
};

}  // namespace holdfast
