#include "instance/keymanager/requests.hpp"

#include "shared/base/json_tree.hpp"
#include "shared/base/parse_limits.hpp"

namespace holdfast::keymanager {

namespace {

// A keystore has about 25 values, and a key's latest slashing-protection record about 10.
constexpr std::size_t kValuesMax = 50 * kKeysMax;
constexpr std::size_t kKeystoreValuesMax = 1000;

Result<Json::Value> parse_request(std::string_view body) {
    if (count_json_values(body) <= kValuesMax) return parse_object(body);
    return failure(ErrorCode::kMalformed, "the body has more than " + std::to_string(kValuesMax) +
                                              " JSON values; send fewer keys, and slashing_protection as a string");
}

Result<void> check_list(const Json::Value& object, const char* name) {
    if (!object[name].isArray()) return failure(ErrorCode::kMalformed, std::string{name} + ": expected a list");
    if (object[name].size() <= kKeysMax) return success();
    return failure(ErrorCode::kMalformed, std::string{name} + ": at most " + std::to_string(kKeysMax) +
                                              " keys are allowed per request; split the request");
}

// Accepts a string that contains JSON, or an object.
std::string json_in(const Json::Value& value) {
    if (value.isString()) return value.asString();
    return value.isObject() ? json_line(value) : std::string{};
}

Result<KeystoresRequest> keystores_in(const Json::Value& object) {
    HOLDFAST_TRY(check_list(object, "keystores"));
    HOLDFAST_TRY(check_list(object, "passwords"));
    const Json::Value& keystores = object["keystores"];
    const Json::Value& passwords = object["passwords"];
    if (keystores.size() != passwords.size()) {
        return failure(ErrorCode::kMalformed, "the request has " + std::to_string(keystores.size()) + " keystores but " +
                                                  std::to_string(passwords.size()) + " passwords; each keystore needs one");
    }
    KeystoresRequest request;
    for (Json::ArrayIndex i = 0; i < keystores.size(); ++i) {
        if (!passwords[i].isString()) return failure(ErrorCode::kMalformed, "passwords: expected strings");
        request.keys.emplace_back(json_in(keystores[i]), passwords[i].asString());
        if (count_json_values(request.keys.back().keystore) > kKeystoreValuesMax) {
            return failure(ErrorCode::kMalformed, "keystores: entry " + std::to_string(i + 1) + " is too large for a keystore");
        }
    }
    const Json::Value& history = object["slashing_protection"];
    if (!history.isNull() && !history.isString() && !history.isObject()) {
        return failure(ErrorCode::kMalformed, "slashing_protection: expected a string with EIP-3076 JSON");
    }
    request.history = json_in(history);
    return request;
}

}  // namespace

Result<KeystoresRequest> parse_keystores(std::string_view body) {
    HOLDFAST_TRY(const Json::Value object, parse_request(body));
    return keystores_in(object);
}

Result<KeystoresRequest> parse_keystores_with_settings(std::string_view body) {
    HOLDFAST_TRY(const Json::Value object, parse_request(body));
    HOLDFAST_TRY(KeystoresRequest request, keystores_in(object));
    if (!object["settings"].isObject()) return failure(ErrorCode::kMalformed, "settings: expected an object");
    for (const std::string& name : object["settings"].getMemberNames()) {
        HOLDFAST_TRY(const PublicKey key, parse_hex<PublicKey>(name));
        HOLDFAST_TRY(request.settings[key], read_settings(object["settings"][name]));
    }
    return request;
}

Result<std::vector<RemoteKey>> parse_remote_keys(std::string_view body) {
    HOLDFAST_TRY(const Json::Value object, parse_request(body));
    HOLDFAST_TRY(check_list(object, "remote_keys"));
    std::vector<RemoteKey> keys;
    for (const Json::Value& one : object["remote_keys"]) {
        const bool whole = one.isObject();
        keys.push_back({whole ? text_in(one, "pubkey") : "", whole ? text_in(one, "url") : ""});
    }
    return keys;
}

Result<std::vector<std::string>> parse_pubkeys(std::string_view body) {
    HOLDFAST_TRY(const Json::Value object, parse_request(body));
    HOLDFAST_TRY(check_list(object, "pubkeys"));
    std::vector<std::string> keys;
    for (const Json::Value& one : object["pubkeys"]) keys.push_back(one.isString() ? one.asString() : "");
    return keys;
}

}  // namespace holdfast::keymanager
