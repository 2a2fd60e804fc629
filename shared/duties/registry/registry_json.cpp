#include "shared/duties/registry/registry_json.hpp"

#include <algorithm>

#include "shared/base/json_reader.hpp"
#include "shared/base/text.hpp"

namespace holdfast::duties {

std::string graffiti_text(const ProposerChoice& settings) {
    if (!settings.graffiti) return {};
    std::string text{reinterpret_cast<const char*>(settings.graffiti->data()), Root::kSize};
    while (text.ends_with('\0')) text.pop_back();
    return is_utf8(text) ? text : to_hex(*settings.graffiti);
}

std::string printable_graffiti(const ProposerChoice& settings) {
    const std::string text = graffiti_text(settings);
    const bool control = text.find_first_of("\n\t") != std::string::npos || without_controls(text) != text;
    return control ? to_hex(settings.graffiti.value_or(Root{})) : text;
}

void write_entry(JsonWriter& json, const RegistryEntry& entry) {
    const ProposerChoice& settings = entry.settings;
    if (entry.key) json.member("pubkey", *entry.key);
    json.member("location", to_string(entry.location));
    json.member("status", to_string(entry.status));
    if (settings.fee_recipient) json.member("fee_recipient", *settings.fee_recipient);
    if (settings.gas_limit) json.decimal("gas_limit", *settings.gas_limit);
    if (settings.gas_limit_source) json.member("gas_limit_source", to_string(*settings.gas_limit_source));
    if (settings.graffiti) json.member("graffiti", graffiti_text(settings));
    if (settings.builder) json.member("builder", *settings.builder);
    if (settings.builder_boost_factor) json.decimal("builder_boost_factor", *settings.builder_boost_factor);
    if (settings.strict_fee_recipient) json.member("strict_fee_recipient_check", *settings.strict_fee_recipient);
    json.object("origins", [&] {
        const auto write = [&json](const char* name, SettingOrigin origin) {
            if (origin != SettingOrigin::kNone) json.member(name, to_string(origin));
        };
        write("fee_recipient", entry.origins.fee_recipient);
        write("gas_limit", entry.origins.gas_limit);
        write("gas_limit_source", entry.origins.gas_limit_source);
        write("graffiti", entry.origins.graffiti);
        write("builder", entry.origins.builder);
        write("builder_boost_factor", entry.origins.builder_boost_factor);
        write("builder_config", entry.origins.builder_config);  // its value may hold credentials
    });
}

std::string render_excluded_keys(const ExcludedKeys& keys) {
    JsonWriter json;
    const auto write = [&json](const char* name, const std::set<PublicKey>& list) {
        json.array(name, [&] {
            for (const PublicKey& key : list) json.value(key);
        });
    };
    json.object([&] {
        write("disabled", keys.disabled);
        write("deleted", keys.deleted);
        if (keys.enabled) write("enabled", *keys.enabled);
        if (!keys.forgotten.empty()) write("forgotten", keys.forgotten);
    });
    return json.take_line();
}

Result<ExcludedKeys> parse_excluded_keys(std::string_view json) {
    ExcludedKeys keys;
    std::set<std::string> lists;
    JsonReader reader{json};
    const auto read = [&reader](std::set<PublicKey>& list) {
        reader.array([&] { list.insert(list.end(), reader.bytes<PublicKey>()); });
    };
    reader.object([&](std::string_view name) {
        if (name == "enabled") return read(keys.enabled.emplace());
        if (name == "forgotten") return read(keys.forgotten);
        if (name != "disabled" && name != "deleted") return reader.skip();
        lists.emplace(name);
        read(name == "disabled" ? keys.disabled : keys.deleted);
    });
    reader.end();
    HOLDFAST_TRY(reader.result());
    if (lists.size() != 2) return failure(ErrorCode::kMalformed, R"(expected the lists "disabled" and "deleted")");
    return keys;
}

}  // namespace holdfast::duties
