#include "shared/base/options_file.hpp"

#include <algorithm>
#include <optional>

#include "shared/base/file.hpp"
#include "shared/base/text.hpp"
#include "shared/base/toml_editor.hpp"
#include "shared/base/toml_error.hpp"
#include "shared/base/toml_table.hpp"

namespace holdfast {

namespace {

constexpr std::size_t kOptionsFileBytesMax = 1U << 20U;

std::optional<OptionValue> option_value_of(const toml::node& node) {
    using Form = OptionValue::Form;
    if (const auto* text = node.as_string()) return OptionValue::text(text->get());
    if (const auto* number = node.as_integer()) return OptionValue{Form::kBare, {std::to_string(number->get())}};
    if (const auto* truth = node.as_boolean()) return OptionValue{Form::kBare, {truth->get() ? "true" : "false"}};
    const toml::array* array = node.as_array();
    if (array == nullptr) return std::nullopt;
    OptionValue list{Form::kList};
    for (const toml::node& item : *array) {
        if (!item.is_string()) return std::nullopt;
        list.items.push_back(item.as_string()->get());
    }
    return list;
}

std::string render_option_value(const OptionValue& value) {
    if (value.form == OptionValue::Form::kBare) return value.items.front();
    std::string items;
    for (const std::string& item : value.items) items.append(items.empty() ? "" : ", ").append(toml_text(item));
    return value.form == OptionValue::Form::kList ? "[" + items + "]" : items;
}

Result<std::string> with_options(const std::string& text, const std::map<std::string, std::string>& values) {
    HOLDFAST_TRY(TomlEditor editor, TomlEditor::open(text));
    for (const auto& [name, value] : values) {
        if (value.empty()) {
            editor.remove({}, name);
        } else {
            HOLDFAST_TRY(editor.set({}, name, value));
        }
    }
    return editor.text();
}

}  // namespace

Result<OptionValues> read_options_file(const std::string& path) {
    HOLDFAST_TRY(const std::string text, read_text_file(path, kOptionsFileBytesMax));
    toml::table table;
    try {
        table = parse_toml(text);
    } catch (const toml::parse_error& error) {
        return failure(ErrorCode::kMalformed,
                       path + " is not valid TOML: " + describe_toml_error(error.source().begin.line, error.description()));
    }
    OptionValues options;
    for (const auto& [key, node] : table) {
        std::string name{key.str()};
        std::ranges::replace(name, '_', '-');
        std::optional<OptionValue> value = option_value_of(node);
        if (!value) return with_context(path, failure(ErrorCode::kMalformed, name + ": expected a string, a number or a list"));
        options.insert_or_assign(std::move(name), std::move(*value));
    }
    return options;
}

Result<void> edit_options_file(const std::string& path, const std::map<std::string, std::string>& values) {
    HOLDFAST_TRY(const std::string before, read_text_file(path, kOptionsFileBytesMax));
    const Result<std::string> after = with_options(before, values);
    if (!after) return with_context(path, after.error());
    return after.value() == before ? success() : rewrite_file(path, after.value());
}

std::string render_options(const OptionValues& options) {
    std::string text;
    for (const auto& [name, value] : options) text.append(name).append(" = ").append(render_option_value(value)).append("\n");
    return text;
}

std::string option_text(const OptionValues& options, std::string_view name) {
    const auto found = options.find(name);
    return found == options.end() || found->second.items.empty() ? std::string{} : found->second.items.front();
}

}  // namespace holdfast
