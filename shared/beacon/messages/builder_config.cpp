#include "shared/beacon/messages/builder_config.hpp"

#include <json/value.h>

#include "shared/base/json_tree.hpp"

namespace holdfast::beacon {

namespace {

Json::Value to_json(const SignedRequestAuth& auth) {
    Json::Value value;
    value["message"]["data"] = to_hex(auth.message.data.bytes.data(), auth.message.data.bytes.size());
    value["message"]["slot"] = to_string(auth.message.slot);
    value["signature"] = to_hex(auth.signature);
    return value;
}

Json::Value to_json(const BuilderEntry& entry) {
    Json::Value value;
    value["url"] = entry.url;
    value["auth"] = to_json(entry.auth);
    value["builder_pubkeys"] = Json::arrayValue;
    for (const PublicKey& key : entry.builder_pubkeys) value["builder_pubkeys"].append(to_hex(key));
    value["max_execution_payment"] = std::to_string(entry.max_execution_payment);
    value["min_bid"] = std::to_string(entry.min_bid);
    value["builder_boost_factor"] = std::to_string(entry.builder_boost_factor);
    return value;
}

}  // namespace

std::string encode_builder_config(const BuilderConfig& config) {
    Json::Value value;
    value["min_bid"] = std::to_string(config.min_bid);
    value["builder_boost_factor"] = std::to_string(config.builder_boost_factor);
    value["builders"] = Json::arrayValue;
    for (const BuilderEntry& entry : config.builders) value["builders"].append(to_json(entry));
    return json_line(value);
}

std::string encode_builder_preferences(const std::vector<BuilderPreferences>& preferences) {
    Json::Value value{Json::arrayValue};
    for (const BuilderPreferences& one : preferences) {
        Json::Value entry;
        entry["proposer_pubkey"] = to_hex(one.proposer);
        entry["url"] = one.url;
        entry["auth"] = to_json(one.auth);
        entry["max_execution_payment"] = std::to_string(one.max_execution_payment);
        value.append(std::move(entry));
    }
    return json_line(value);
}

}  // namespace holdfast::beacon
