#include "shared/signing/builder_settings_json.hpp"

#include <algorithm>
#include <utility>

#include "shared/base/json_tree.hpp"
#include "shared/base/text.hpp"
#include "shared/signing/key_settings.hpp"

namespace holdfast::signing {
namespace {

constexpr std::size_t kAuthDataMax = 4096;   // MAX_DATA_SIZE of builder-specs
constexpr std::size_t kBuilderKeysMax = 64;  // MAX_BUILDER_PUBKEYS
constexpr std::size_t kShownNameMax = 100;

std::string snake_case(const std::string& name) {
    std::string word;
    for (const char c : name) {
        const bool upper = c >= 'A' && c <= 'Z';
        if (upper) word += '_';
        word += upper ? static_cast<char>(c - 'A' + 'a') : c == '-' ? '_' : c;
    }
    return word;
}

// One field of an object.
struct BuilderField {
    std::string name;
    const Json::Value& value;
    const std::string& where;
    std::vector<std::string>& problems;

    void blame(const std::string& what) const { problems.push_back(where + shortened(name, kShownNameMax) + ": " + what); }

    [[nodiscard]] std::optional<std::uint64_t> number() const {
        const Result<std::uint64_t> parsed = value.isUInt64() ? value.asUInt64() : parse_decimal(text_of(value));
        if (parsed) return parsed.value();
        blame("expected a non-negative integer");
        return std::nullopt;
    }
    // The terms that a key and a builder both have. False for any other field.
    template <class Terms>
    bool read_term(Terms& terms) const {
        if (name == "min_bid") {
            terms.min_bid = number();
        } else if (name == "max_execution_payment") {
            terms.max_execution_payment = number();
        } else if (name == "boost_factor" || name == "builder_boost_factor") {
            terms.boost_factor = text_of(value) == "always" ? kBuilderAlways : number();
        } else {
            return false;
        }
        return true;
    }
    void read_auth_data(std::vector<std::uint8_t>& data) const {
        const std::string text = text_of(value);
        data.resize(text.starts_with("0x") ? text.size() / 2 - 1 : 0);
        if (data.empty() || data.size() > kAuthDataMax || !from_hex(text, data.data(), data.size()))
            blame("expected 0x followed by 1 to 4096 bytes in hexadecimal");
    }
    void read_pubkeys(std::vector<PublicKey>& keys) const {
        if (!value.isArray() || value.size() > kBuilderKeysMax) return blame("expected a list of at most 64 public keys");
        for (const Json::Value& one : value) {
            const Result<PublicKey> key = parse_hex<PublicKey>(text_of(one));
            if (!key) return blame("expected public keys, each 0x and 96 hexadecimal digits");
            keys.push_back(key.value());
        }
    }
};

std::optional<ExternalBuilder> read_builder_entry(const Json::Value& object, const std::string& where,
                                                  std::vector<std::string>& problems) {
    Result<ExternalBuilder> builder = builder_at(text_in(object, "url"));
    if (!builder) {
        problems.push_back(where + (object.isObject() ? "url: " + builder.error().message : "expected a table of settings"));
        return std::nullopt;
    }
    for (const std::string& name : object.getMemberNames()) {
        const BuilderField field{snake_case(name), object[name], where, problems};
        if (name == "url" || field.value.isNull() || field.read_term(builder.value())) continue;
        if (field.name == "auth_data") {
            field.read_auth_data(builder.value().auth_data);
        } else if (field.name == "builder_pubkeys") {
            field.read_pubkeys(builder.value().keys);
        } else {
            field.blame(
                "unknown setting; expected url, auth_data, builder_pubkeys, max_execution_payment, min_bid or "
                "builder_boost_factor");
        }
    }
    return std::move(builder).value();
}

template <class Terms>
Json::Value tree_of_terms(const Terms& terms) {
    Json::Value object{Json::objectValue};
    if (terms.min_bid) object["min_bid"] = std::to_string(*terms.min_bid);
    if (terms.boost_factor) object["builder_boost_factor"] = std::to_string(*terms.boost_factor);
    if (terms.max_execution_payment) object["max_execution_payment"] = std::to_string(*terms.max_execution_payment);
    return object;
}

bool has_duplicate(const std::vector<ExternalBuilder>& builders) {
    return std::ranges::any_of(builders, [&builders](const ExternalBuilder& one) {
        const auto same = [&one](const ExternalBuilder& other) {
            return one.url == other.url && one.auth_data == other.auth_data;
        };
        return std::ranges::count_if(builders, same) > 1;
    });
}

}  // namespace

std::vector<ExternalBuilder> read_builder_list(const Json::Value& list, const std::string& where,
                                               std::vector<std::string>& problems) {
    std::vector<ExternalBuilder> builders;
    if (!list.isArray() || list.size() > kBuildersMax) {
        problems.push_back(where + "builders: expected a list; at most 64 builders are allowed");
        return builders;
    }
    for (Json::ArrayIndex i = 0; i < list.size(); ++i) {
        auto builder = read_builder_entry(list[i], where + "builders " + std::to_string(i + 1) + ": ", problems);
        if (builder) builders.push_back(std::move(*builder));
    }
    return builders;
}

BuilderSettings read_builder_settings(const Json::Value& object, const std::string& where, std::vector<std::string>& problems) {
    BuilderSettings settings;
    if (!object.isObject()) {
        problems.push_back(where + "expected a table of settings");
        return settings;
    }
    for (const std::string& name : object.getMemberNames()) {
        const BuilderField field{snake_case(name), object[name], where, problems};
        if (field.value.isNull() || field.read_term(settings)) continue;
        if (field.name == "builders") {
            settings.builders = read_builder_list(field.value, where, problems);
            if (has_duplicate(*settings.builders)) field.blame("two entries have the same url and auth_data");
        } else if (field.name == "enabled" && field.value.isBool()) {
            settings.enabled = field.value.asBool();
        } else {
            field.blame("expected builders, min_bid, builder_boost_factor, max_execution_payment, or enabled as true or false");
        }
    }
    return settings;
}

Result<BuilderSettings> parse_builder_settings(std::string_view json) {
    HOLDFAST_TRY(const Json::Value object, parse_object(json));
    std::vector<std::string> problems;
    BuilderSettings settings = read_builder_settings(object, "", problems);
    if (!problems.empty()) return failure(ErrorCode::kInvalidArgument, problems.front());
    return settings;
}

Json::Value builder_settings_tree(const BuilderSettings& settings) {
    Json::Value object = tree_of_terms(settings);
    if (settings.enabled) object["enabled"] = *settings.enabled;
    if (!settings.builders) return object;
    Json::Value& list = object["builders"] = Json::arrayValue;
    for (const ExternalBuilder& builder : *settings.builders) {
        Json::Value& entry = list.append(tree_of_terms(builder));
        entry["url"] = builder.url;
        entry["auth_data"] = to_hex(builder.auth_data.data(), builder.auth_data.size());
        Json::Value& keys = entry["builder_pubkeys"] = Json::arrayValue;
        for (const PublicKey& key : builder.keys) keys.append(to_hex(key));
    }
    return object;
}

std::string render_builder_settings(const BuilderSettings& settings) { return json_line(builder_settings_tree(settings)); }

}  // namespace holdfast::signing
