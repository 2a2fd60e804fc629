#include "shared/signing/key_tables.hpp"

#include <json/value.h>

#include <algorithm>
#include <optional>

#include "shared/base/toml_error.hpp"
#include "shared/base/toml_table.hpp"
#include "shared/signing/builder_settings_json.hpp"

namespace holdfast::signing {

namespace {

// The main configuration writes the same names with dashes.
std::string underscored(std::string_view name) {
    std::string word{name};
    std::ranges::replace(word, '-', '_');
    return word;
}

class ChoiceReader : TomlTable {
public:
    ChoiceReader(const toml::table& table, std::string where, Problems& problems)
        : TomlTable{table, std::move(where), problems} {}

    KeySettings read() {
        KeySettings choice;
        for (const auto& [name, node] : table()) {
            const std::string word = underscored(name.str());
            if (word == "fee_recipient") {
                choice.fee_recipient = text<Address>(word, node, parse_fee_recipient);
            } else if (word == "graffiti") {
                choice.graffiti = text<Root>(word, node, parse_graffiti);
            } else if (word == "gas_limit") {
                choice.gas_limit = gas_limit(node);
            } else if (word == "builder") {
                choice.builder = boolean(word, node);
            } else if (word == "builder_boost_factor") {
                choice.builder_boost_factor = percent(word, node);
            } else if (word == "builder_config") {
                Problems problems;
                choice.builder_config = read_builder_settings(json_of_toml(node), "", problems);
                for (const std::string& problem : problems) blame(word, problem);
            } else if (word == "strict_fee_recipient_check") {
                choice.strict_fee_recipient = boolean(word, node);
            } else if (word == "enabled") {
                enabled_ = boolean(word, node).value_or(false);
            } else {
                blame(word,
                      "unknown setting; expected fee_recipient, gas_limit, graffiti, builder, builder_boost_factor, "
                      "builder_config, strict_fee_recipient_check or enabled");
            }
        }
        return choice;
    }
    // False if the key must not sign.
    [[nodiscard]] bool enabled() const { return enabled_; }

private:
    bool enabled_{true};

    std::optional<bool> boolean(std::string_view name, const toml::node& node) {
        const auto value = node.value_exact<bool>();
        if (!value) blame(name, "expected true or false, without quotes");
        return value;
    }
    std::optional<std::uint64_t> percent(std::string_view name, const toml::node& node) {
        const auto value = node.value_exact<std::int64_t>();
        if (value && *value >= 0) return static_cast<std::uint64_t>(*value);
        if (node.value_exact<std::string>() == "always") return kBuilderAlways;
        blame(name, "expected a number of 0 or more, or \"always\"");
        return std::nullopt;
    }
    template <class T>
    std::optional<T> text(std::string_view name, const toml::node& node, Result<T> (*parse)(std::string_view)) {
        const auto value = node.value_exact<std::string>();
        if (!value) {
            blame(name, "expected a string");
            return std::nullopt;
        }
        const Result<T> parsed = parse(*value);
        if (!parsed) {
            blame(name, parsed.error().message);
            return std::nullopt;
        }
        return parsed.value();
    }
    std::optional<std::uint64_t> gas_limit(const toml::node& node) {
        const auto value = node.value_exact<std::int64_t>();
        if (value && *value > 0) return static_cast<std::uint64_t>(*value);
        blame("gas_limit", "expected a number above 0");
        return std::nullopt;
    }
};

}  // namespace

Json::Value json_of_toml(const toml::node& node) {
    Json::Value value{node.is_array() ? Json::arrayValue : Json::objectValue};
    if (const toml::table* table = node.as_table()) {
        for (const auto& [name, child] : *table) value[std::string{name.str()}] = json_of_toml(child);
    } else if (const toml::array* array = node.as_array()) {
        for (const toml::node& child : *array) value.append(json_of_toml(child));
    } else if (const auto flag = node.value_exact<bool>()) {
        value = *flag;
    } else if (const auto number = node.value_exact<std::int64_t>()) {
        value = Json::Int64{*number};
    } else {
        value = node.value_or(std::string{});
    }
    return value;
}

void read_key_tables(const toml::table& keys, const std::string& where, KeyTables& into, Problems& problems) {
    for (const auto& [name, node] : keys) {
        const std::string place = where + "keys.\"" + std::string{name.str()} + "\"";
        const toml::table* table = node.as_table();
        const Result<PublicKey> key = parse_hex<PublicKey>(name.str());
        if (!key || table == nullptr) {
            problems.push_back(place + ": expected " +
                               (key ? "a table of settings" : "a public key, 0x and 96 hexadecimal digits"));
            continue;
        }
        into.has_values = into.has_values || !table->empty();
        ChoiceReader reader{*table, place + ": ", problems};
        if (!into.by_key.try_emplace(key.value(), reader.read()).second)
            problems.push_back(place + ": this key is listed twice");
        if (!reader.enabled()) into.disabled.push_back(key.value());
    }
}

KeyTables parse_key_settings(std::string_view text, const std::string& file, Problems& problems) {
    KeyTables tables;
    const std::string where = file + ": ";
    try {
        const toml::table root = parse_toml(text);
        for (const auto& [name, node] : root) {
            const toml::table* keys = name.str() == "keys" ? node.as_table() : nullptr;
            if (keys != nullptr) {
                read_key_tables(*keys, where, tables, problems);
            } else {
                problems.push_back(where + std::string{name.str()} + R"(: expected only tables like [keys."0x93247f22.."])");
            }
        }
    } catch (const toml::parse_error& error) {
        problems.push_back(where + describe_toml_error(error.source().begin.line, error.description()));
    }
    return tables;
}

}  // namespace holdfast::signing
