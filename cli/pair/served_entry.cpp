#include "cli/pair/served_entry.hpp"

#include <string>
#include <utility>

#include "shared/base/text.hpp"

namespace holdfast::cli {

namespace {

// `last` is the last enumerator, and stands for any other name.
template <class Enum>
Enum enumerator_named(const std::string& name, Enum last) {
    for (auto value = std::to_underlying(last); value-- > 0;) {
        if (to_string(static_cast<Enum>(value)) == name) return static_cast<Enum>(value);
    }
    return last;
}

template <class T>
std::optional<T> value_if_valid(const Result<T>& parsed) {
    return parsed ? std::optional{parsed.value()} : std::nullopt;
}

std::optional<bool> served_switch(const Json::Value& object, const char* name) {
    return object.isMember(name) ? std::optional{bool_in(object, name)} : std::nullopt;
}

signing::KeySettings served_settings(const Json::Value& object) {
    signing::KeySettings settings;
    settings.fee_recipient = value_if_valid(parse_hex<Address>(text_in(object, "fee_recipient")));
    settings.gas_limit = value_if_valid(parse_decimal(text_in(object, "gas_limit")));
    settings.gas_limit_source = value_if_valid(signing::parse_gas_limit_source(text_in(object, "gas_limit_source")));
    settings.builder = served_switch(object, "builder");
    settings.builder_boost_factor = value_if_valid(parse_decimal(text_in(object, "builder_boost_factor")));
    settings.strict_fee_recipient = served_switch(object, "strict_fee_recipient_check");
    if (object.isMember("graffiti")) {
        const std::string text = text_in(object, "graffiti");
        settings.graffiti = value_if_valid(text.size() > Root::kSize ? parse_hex<Root>(text) : signing::parse_graffiti(text));
    }
    if (part(object, "origins").isMember("builder_config")) settings.builder_config.emplace();
    return settings;
}

}  // namespace

Result<duties::RegistryEntry> read_served_entry(const Json::Value& object) {
    duties::RegistryEntry entry;
    HOLDFAST_TRY(entry.key, parse_hex<PublicKey>(text_in(object, "pubkey")));
    entry.location = enumerator_named(text_in(object, "location"), duties::KeyLocation::kUnknown);
    entry.status = enumerator_named(text_in(object, "status"), duties::KeyStatus::kDeleted);
    entry.settings = served_settings(object);
    const auto origin = [&object](const char* name) {
        return enumerator_named(text_in(part(object, "origins"), name), duties::SettingOrigin::kNone);
    };
    entry.origins = {.fee_recipient = origin("fee_recipient"),
                     .gas_limit = origin("gas_limit"),
                     .graffiti = origin("graffiti"),
                     .builder = origin("builder"),
                     .builder_boost_factor = origin("builder_boost_factor"),
                     .builder_config = origin("builder_config"),
                     .gas_limit_source = origin("gas_limit_source")};
    return entry;
}

bool is_at_remote_signer(const duties::RegistryEntry& entry) {
    return entry.location == duties::KeyLocation::kKeymanagerRemote || entry.location == duties::KeyLocation::kRemoteSigner;
}

}  // namespace holdfast::cli
