// Changes a hand-written TOML document at its parser's positions, so that comments and layout stay. Includes toml++, so use it
// only in .cpp files.
#pragma once

#include <toml++/toml.h>

#include <cstddef>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "shared/base/result.hpp"

namespace holdfast {

class TomlEditor {
public:
    // The names that lead to a table; none for the top level.
    using Path = std::vector<std::string>;

    [[nodiscard]] static Result<TomlEditor> open(std::string_view text);

    // As it was opened. Null if there is no such table.
    [[nodiscard]] const toml::table* table(const Path& path) const;
    // The table's own spelling of `name`, in which dashes and underscores are the same; empty if it has no such entry.
    [[nodiscard]] std::string find(const Path& path, std::string_view name) const;

    // Adds or replaces an entry, and creates its table if needed. `value` is in TOML syntax.
    [[nodiscard]] Result<void> set(const Path& path, const std::string& name, const std::string& value);
    // Removes an entry with everything in it.
    void remove(const Path& path, const std::string& name);

    // The result is parsed again, and differs from the original in exactly the changed entries. A change within an inline
    // table or a dotted key rewrites the document, which drops its comments.
    [[nodiscard]] Result<std::string> text() const;

private:
    toml::table original_;
    toml::table expected_;
    std::vector<std::string> lines_;               // with their line ends; a removed one is empty
    std::map<std::size_t, std::string> inserted_;  // before the line with this index
    std::map<Path, std::string> new_tables_;

    void remove_lines(const toml::node& node);
    [[nodiscard]] std::size_t end_of_top_level() const;
    [[nodiscard]] bool is_expected(const std::string& text) const;
};

}  // namespace holdfast
