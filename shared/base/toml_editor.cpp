#include "shared/base/toml_editor.hpp"

#include <algorithm>
#include <sstream>

#include "shared/base/text.hpp"
#include "shared/base/toml_error.hpp"
#include "shared/base/toml_table.hpp"

namespace holdfast {

namespace {

Result<toml::table> parse_document(std::string_view text) {
    try {
        return parse_toml(text);
    } catch (const toml::parse_error& error) {
        return failure(ErrorCode::kMalformed, describe_toml_error(error.source().begin.line, error.description()));
    }
}

// Null if a name on the path is not that of a table.
toml::table* make_table(toml::table& root, const TomlEditor::Path& path) {
    toml::table* table = &root;
    for (const std::string& name : path) {
        if (table != nullptr) table = table->emplace<toml::table>(name).first->second.as_table();
    }
    return table;
}

std::string table_header(const TomlEditor::Path& path) {
    std::string header;
    for (const std::string& name : path) header += header.empty() ? name : "." + toml_text(name);
    return "[" + header + "]\n";
}

// Whether it is written under headers or as dotted keys, whose lines need not be adjacent.
bool has_own_lines(const toml::node& node) {
    const toml::table* table = node.is_array_of_tables() ? node.as_array()->front().as_table() : node.as_table();
    return table != nullptr && !table->is_inline();
}

}  // namespace

Result<TomlEditor> TomlEditor::open(std::string_view text) {
    TomlEditor editor;
    HOLDFAST_TRY(editor.original_, parse_document(text));
    editor.expected_ = editor.original_;
    std::istringstream lines{std::string{text}};
    for (std::string line; std::getline(lines, line);) editor.lines_.push_back(line + '\n');
    return editor;
}

const toml::table* TomlEditor::table(const Path& path) const {
    const toml::table* found = &original_;
    for (const std::string& name : path) {
        if (found != nullptr) found = found->get_as<toml::table>(name);
    }
    return found;
}

std::string TomlEditor::find(const Path& path, std::string_view name) const {
    const auto dashed = [](char c) { return c == '_' ? '-' : c; };
    const toml::table* parent = table(path);
    if (parent == nullptr) return {};
    if (parent->contains(name)) return std::string{name};
    for (const auto& entry : *parent) {
        if (std::ranges::equal(entry.first.str(), name, {}, dashed, dashed)) return std::string{entry.first.str()};
    }
    return {};
}

std::size_t TomlEditor::end_of_top_level() const {
    std::size_t end = lines_.size();
    for (const auto& entry : original_) {
        if (has_own_lines(entry.second)) end = std::min<std::size_t>(end, entry.first.source().begin.line - 1);
    }
    return end;
}

Result<void> TomlEditor::set(const Path& path, const std::string& name, const std::string& value) {
    const std::string line = name + " = " + value + "\n";
    HOLDFAST_TRY(toml::table parsed, parse_document(line));
    toml::table* target = make_table(expected_, path);
    if (target == nullptr || !parsed.contains(name)) return failure(ErrorCode::kMalformed, "cannot set " + name);
    const toml::table* parent = table(path);
    if (parent == nullptr) {
        new_tables_[path] += line;
    } else if (const toml::node* old = parent->get(find(path, name))) {
        const std::size_t at = old->source().begin.line - 1;
        inserted_[at] += lines_.at(at).substr(0, lines_.at(at).find_first_not_of(" \t")) + line;
        remove(path, name);
    } else {
        inserted_[path.empty() ? end_of_top_level() : parent->source().begin.line] += line;
    }
    target->insert_or_assign(name, std::move(*parsed.get(name)));
    return success();
}

void TomlEditor::remove_lines(const toml::node& node) {
    const std::size_t first = node.source().begin.line;
    const std::size_t last = has_own_lines(node) ? first : node.source().end.line;
    for (std::size_t line = first; line > 0 && line <= std::min(last, lines_.size()); ++line) lines_[line - 1].clear();
    if (const toml::table* children = node.as_table()) {
        for (const auto& entry : *children) remove_lines(entry.second);
    } else if (const toml::array* items = node.as_array()) {
        for (const toml::node& item : *items) remove_lines(item);
    }
}

void TomlEditor::remove(const Path& path, const std::string& name) {
    const std::string spelled = find(path, name);
    if (spelled.empty()) return;
    remove_lines(*table(path)->get(spelled));
    make_table(expected_, path)->erase(spelled);
}

bool TomlEditor::is_expected(const std::string& text) const {
    const Result<toml::table> parsed = parse_document(text);
    return parsed && parsed.value() == expected_;
}

Result<std::string> TomlEditor::text() const {
    std::string edited;
    for (std::size_t i = 0; i <= lines_.size(); ++i) {
        if (inserted_.contains(i)) edited += inserted_.at(i);
        if (i < lines_.size()) edited += lines_[i];
    }
    for (const auto& [path, entries] : new_tables_) edited.append("\n").append(table_header(path)).append(entries);
    if (is_expected(edited)) return edited;
    // A table without a header of its own disappears with its last entry.
    for (const auto& [name, node] : expected_) {
        if (node.is_table() && node.as_table()->empty()) edited += table_header({std::string{name.str()}});
    }
    if (is_expected(edited)) return edited;
    std::ostringstream rewritten;
    rewritten << expected_ << '\n';
    if (is_expected(rewritten.str())) return rewritten.str();
    return failure(ErrorCode::kMalformed, "the change would affect other values; make it by hand");
}

}  // namespace holdfast
