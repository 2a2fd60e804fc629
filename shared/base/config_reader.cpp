#include "shared/base/config_reader.hpp"

#include <CLI/CLI.hpp>
#include <algorithm>
#include <optional>
#include <utility>

#include "shared/base/file.hpp"
#include "shared/base/toml_error.hpp"
#include "shared/base/toml_table.hpp"

namespace holdfast {
namespace {

constexpr std::size_t kFileBytesMax = std::size_t{1024} * 1024;

// The comma that ends the first item, or the end of the text. One in a URL's password, as in "http://u:a,b@host", ends nothing.
std::size_t end_of_item(std::string_view text) {
    const std::size_t comma = std::min(text.find(','), text.size());
    const std::size_t scheme = text.substr(0, comma).find("://");
    if (scheme == std::string_view::npos) return comma;
    const std::size_t at = text.find_first_of("@/ ", scheme + 3);
    const bool in_password = at != std::string_view::npos && text[at] == '@' && text.find(':', scheme + 3) < comma;
    return in_password ? std::min(text.find(',', at), text.size()) : comma;
}

std::vector<std::string> split(const std::string& text) {
    std::vector<std::string> parts;
    for (std::size_t from = 0; from <= text.size();) {
        const std::size_t to = from + end_of_item(std::string_view{text}.substr(from));
        const std::string part = text.substr(from, to - from);
        const std::size_t first = part.find_first_not_of(' ');
        if (first != std::string::npos) parts.push_back(part.substr(first, part.find_last_not_of(' ') - first + 1));
        from = to + 1;
    }
    return parts;
}

std::optional<std::vector<std::string>> strings_of(const toml::node& node) {
    if (const auto text = node.value_exact<std::string>()) return split(*text);
    const toml::array* array = node.as_array();
    if (array == nullptr) return std::nullopt;
    std::vector<std::string> parts;
    for (const toml::node& item : *array) {
        auto text = item.value_exact<std::string>();
        if (!text) return std::nullopt;
        parts.push_back(*std::move(text));
    }
    return parts;
}

template <class T, class Format>
std::optional<std::vector<std::string>> one(const toml::node& node, Format format) {
    const auto value = node.value_exact<T>();
    if (!value) return std::nullopt;
    return std::vector<std::string>{format(*value)};
}

std::string line_of(const std::string& path, const toml::source_region& where) {
    return path + " line " + std::to_string(where.begin.line) + ": ";
}

// One of a few words.
bool is_word(const OptionInfo& info) { return info.value == "WORD"; }

bool is_former_name(const OptionInfo& info) { return info.hidden && !info.alias_of.empty(); }

// CLI11 stops at its first problem, so it is asked to take every flag any number of times, with or without a value.
void declare(CLI::App& app, const std::string& name, bool toggle) {
    if (toggle) {
        app.add_flag("--" + name)->multi_option_policy(CLI::MultiOptionPolicy::TakeAll);
    } else {
        app.add_option("--" + name)->expected(0, 1)->multi_option_policy(CLI::MultiOptionPolicy::TakeAll);
    }
}

}  // namespace

void OptionReader::blame(const std::string& name, const std::string& sentence) {
    problems_.push_back(sentence);
    blamed_.insert(name);
}

void OptionReader::read_flags(const std::vector<std::string>& arguments) {
    CLI::App app;
    app.set_help_flag();
    app.allow_extras();
    for (const OptionSet::Option& option : set_.options_)
        declare(app, option.info.name, option.kind == OptionSet::Kind::kToggle);
    declare(app, "config", false);
    declare(app, "version", true);
    declare(app, "help", true);
    try {
        app.parse(std::vector<std::string>{arguments.rbegin(), arguments.rend()});  // it wants them backwards
    } catch (const CLI::Error& error) {
        problems_.emplace_back(error.what());
        return;
    }
    for (const CLI::Option* option : app.get_options()) {
        if (option->count() > 0) read_flag(option->get_name().substr(2), option->results());
    }
    for (const OptionSet::Option& option : set_.options_) {
        const OptionInfo& info = option.info;
        const bool both = values_.contains(info.name) && values_.contains(info.alias_of);
        if (both && values_.at(info.name) != values_.at(info.alias_of)) {
            blame(info.alias_of, info.alias_of + ": is given twice, also as --" + info.name);
        }
    }
    read_leftovers(app.remaining());
}

void OptionReader::read_flag(const std::string& name, const std::vector<std::string>& given) {
    if (name == "help" || name == "version") {
        asked_.insert(name);
        return;
    }
    const OptionSet::Option* option = set_.find(name);
    if (option != nullptr && is_former_name(option->info)) {
        blame(option->info.alias_of, "--" + name + " has been renamed: use --" + option->info.alias_of);
    } else if (given.size() > 1) {
        blame(name, name + ": is given twice");
    } else if (option != nullptr && option->info.may_be_empty) {
        values_[name] = Parts{given.empty() ? std::string{} : given.front()};
    } else if (given.empty() || given.front().empty() || given.front() == "{}") {
        blame(name, name + ": needs a value: " + (option == nullptr ? "FILE" : option->info.value));
    } else if (option == nullptr) {
        file_ = given.front();
    } else {
        values_[name] = option->kind == OptionSet::Kind::kList ? split(given.front()) : Parts{given.front()};
    }
}

void OptionReader::read_leftovers(const std::vector<std::string>& leftovers) {
    bool after_unknown = false;  // what stands behind an unknown flag is most likely its value, not another mistake
    for (const std::string& word : leftovers) {
        const bool flag = word.starts_with('-');
        if (flag) {
            problems_.push_back(word.substr(0, word.find('=')) + " is not an option; see --help");
        } else if (!after_unknown) {
            // What stands behind a sign may be a secret that a blank has cut off from its option.
            const std::string shown = word.substr(0, word.find('='));
            const std::size_t url = shown.find("://");
            problems_.push_back("unexpected argument '" + (url == std::string::npos ? shown : shown.substr(0, url) + "://...") +
                                "'; see --help");
        }
        after_unknown = flag;
    }
}

void OptionReader::resolve_aliases() {
    for (const OptionSet::Option& option : set_.options_) {
        const OptionInfo& info = option.info;
        const auto given = values_.find(info.name);
        if (info.alias_of.empty() || given == values_.end()) continue;
        if (values_.try_emplace(info.alias_of, given->second).second) {
            origins_[info.alias_of] = origins_.contains(info.name) ? origins_[info.name] : " (from " + info.name + ")";
        }
        values_.erase(given);
    }
}

void OptionReader::read_variables() {
    resolve_aliases();
    for (const auto& [name, variable] : set_.variables_) {
        if (name == "config" && file_.empty()) file_ = variable.value;
        const OptionSet::Option* option = set_.find(name);
        if (option == nullptr || values_.contains(name) || blamed(name)) continue;
        if (is_former_name(option->info)) {
            blame(name, variable.name + " has been renamed: use the variable of --" + option->info.alias_of);
            continue;
        }
        values_[name] = option->kind == Kind::kList ? split(variable.value) : Parts{variable.value};
        origins_[name] = " (from " + variable.name + ")";
    }
}

void OptionReader::read_file() {
    resolve_aliases();
    if (file_.empty()) return;
    if (set_.sources_ != nullptr) set_.sources_->insert_or_assign("config", file_);
    const auto content = read_text_file(file_, kFileBytesMax);
    if (content) {
        read_document(file_, content.value());
    } else {
        file_is_known_ = false;
        blame("config", "config: " + content.error().message);
    }
}

void OptionReader::read_document(const std::string& path, const std::string& content) {
    try {
        const toml::table table = parse_toml(content);
        for (const auto& [key, node] : table) {
            const std::string name{key.str()};
            read_key(line_of(path, key.source()) + "'" + name + "' ", name, node);
        }
    } catch (const toml::parse_error& error) {
        file_is_known_ = false;
        problems_.push_back(path +
                            " is not valid TOML: " + describe_toml_error(error.source().begin.line, error.description()));
    }
}

// The file of single keys writes names with underscores; both are understood.
void OptionReader::read_key(const std::string& where, const std::string& key, const toml::node& node) {
    std::string name = key;
    std::ranges::replace(name, '_', '-');
    const OptionSet::Option* option = set_.find(name);
    if (option == nullptr || !option->info.in_file) {
        const bool flag = option != nullptr || name == "config" || name == "version" || name == "help";
        problems_.push_back(where + (flag ? "can only be given as a flag" : "is not a configuration key"));
        return;
    }
    if (!in_file_.insert(name).second) return blame(name, where + "appears twice");
    if (auto parts = parts_of(*option, node)) {
        const bool applies = values_.try_emplace(name, *std::move(parts)).second;
        if (applies && set_.sources_ != nullptr) set_.sources_->insert_or_assign(name, file_);
    } else {
        blame(name, where + "must be " + form_of(*option));
    }
}

// Numbers, true and false may stand in quotes: they can mean nothing else.
std::optional<OptionReader::Parts> OptionReader::parts_of(const OptionSet::Option& option, const toml::node& node) {
    const auto text = [&node] { return one<std::string>(node, [](const std::string& value) { return value; }); };
    const auto truth = [&node] { return one<bool>(node, [](bool on) { return std::string{on ? "true" : "false"}; }); };
    switch (option.kind) {
        case Kind::kText: return is_word(option.info) && node.is_boolean() ? truth() : text();
        case Kind::kList: return strings_of(node);
        case Kind::kNumber:
            if (node.is_string()) return text();
            return one<std::int64_t>(node, [](std::int64_t number) { return std::to_string(number); });
        case Kind::kToggle: return node.is_string() ? text() : truth();
    }
    return std::nullopt;
}

std::string OptionReader::form_of(const OptionSet::Option& option) {
    if (option.info.value == "TIME") return R"(a quoted duration such as "500ms" or "12s")";
    switch (option.kind) {
        case Kind::kText: return is_word(option.info) ? "a quoted string: " + option.info.help : "a quoted string";
        case Kind::kList: return "a list of quoted strings";
        case Kind::kNumber: return "a whole number";
        case Kind::kToggle: return "true or false";
    }
    return {};
}

// Two forms that can mean nothing else: "300s" for a number of seconds, true and false for on and off.
Result<void> OptionReader::take_value(const OptionSet::Option& option, const Parts& parts) {
    Result<void> taken = option.take(parts);
    if (taken || parts.size() != 1) return taken;
    Result<void> otherwise = taken;
    const std::string& text = parts.front();
    if (is_word(option.info) && (text == "true" || text == "false")) otherwise = option.take({text == "true" ? "on" : "off"});
    if (option.info.value == "SECONDS") {
        const Result<Duration> time = parse_duration(text);
        const bool whole = time && time.value() % std::chrono::seconds{1} == Duration{};
        if (whole) otherwise = option.take({std::to_string(time.value() / std::chrono::seconds{1})});
    }
    return otherwise ? otherwise : taken;
}

OptionValue OptionReader::recorded(const OptionSet::Option& option, const Parts& parts) {
    if (option.kind == Kind::kList) return {OptionValue::Form::kList, parts};
    // TOML has no leading zeros, and 63 bits.
    constexpr std::size_t kDigitsMax = 18;
    const std::string& text = parts.front();
    const bool integer = option.kind == Kind::kNumber && text.find_first_not_of("0123456789") == std::string::npos &&
                         text.size() <= kDigitsMax && (text == "0" || !text.starts_with('0'));
    return {integer || option.kind == Kind::kToggle ? OptionValue::Form::kBare : OptionValue::Form::kText, parts};
}

void OptionReader::take() {
    resolve_aliases();
    for (const OptionSet::Option& option : set_.options_) {
        const std::string& name = option.info.name;
        const auto given = values_.find(name);
        if (given == values_.end()) {
            if (option.info.required && file_is_known_ && !blamed(name)) blame(name, name + ": is required");
            continue;
        }
        const Result<void> taken = take_value(option, given->second);
        if (!taken) blame(name, name + ": " + taken.error().message + origins_[name]);
        if (set_.sources_ != nullptr) set_.sources_->try_emplace(name);
        if (taken && set_.given_ != nullptr) set_.given_->insert_or_assign(name, recorded(option, given->second));
    }
}

}  // namespace holdfast
