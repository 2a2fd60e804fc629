#include "shared/beacon/messages/exits.hpp"

#include "shared/base/json_tree.hpp"
#include "shared/base/json_writer.hpp"
#include "shared/beacon/messages/large_json.hpp"
#include "shared/beacon/messages/response_decode.hpp"

namespace holdfast::beacon {

namespace {

// A sanity limit. PENDING_PARTIAL_WITHDRAWALS_LIMIT and similar limits are higher, but such a response is implausible.
constexpr std::size_t kPendingMax = 4'000'000;
constexpr std::size_t kExitsMax = 100'000;

template <class T>
Result<std::vector<T>> decode_list(const Json::Value& list, Result<T> (*decode)(const Json::Value&)) {
    std::vector<T> all;
    all.reserve(list.size());
    for (Json::ArrayIndex i = 0; i < list.size(); ++i) {
        Result<T> one = decode(list[i]);
        if (!one) return at_element(i, std::move(one).error());
        all.push_back(std::move(one).value());
    }
    return all;
}

template <class T>
Result<std::vector<T>> decode_data(std::string_view body, Result<T> (*decode)(const Json::Value&)) {
    HOLDFAST_TRY(const Json::Value root, parse_json_object(body));
    HOLDFAST_TRY(const Json::Value* data, array_field(root, "data", kPendingMax));
    return decode_list<T>(*data, decode);
}

Result<ethereum::SignedVoluntaryExit> decode_exit(const Json::Value& value) {
    ethereum::SignedVoluntaryExit exit;
    HOLDFAST_TRY(const Json::Value* message, object_field(value, "message"));
    HOLDFAST_TRY(exit.message.epoch.value, number_field(*message, "epoch"));
    HOLDFAST_TRY(exit.message.validator_index.value, number_field(*message, "validator_index"));
    HOLDFAST_TRY(exit.signature, bytes_field<Signature>(value, "signature"));
    return exit;
}

Result<ValidatorIndex> decode_exit_validator(const Json::Value& value) {
    HOLDFAST_TRY(const ethereum::SignedVoluntaryExit exit, decode_exit(value));
    return exit.message.validator_index;
}

Result<ValidatorIndex> decode_withdrawal(const Json::Value& value) {
    HOLDFAST_TRY(const std::uint64_t index, number_field(value, "validator_index"));
    return ValidatorIndex{index};
}

Result<Consolidation> decode_consolidation(const LargeValue& value) {
    Consolidation one;
    HOLDFAST_TRY(one.source.value, number_field(value, "source_index"));
    HOLDFAST_TRY(one.target.value, number_field(value, "target_index"));
    return one;
}

}  // namespace

Result<std::vector<ValidatorIndex>> decode_waiting_exits(std::string_view body) {
    return decode_data<ValidatorIndex>(body, decode_exit_validator);
}

Result<std::vector<ValidatorIndex>> decode_withdrawals(std::string_view body) {
    return decode_data<ValidatorIndex>(body, decode_withdrawal);
}

Result<std::vector<Consolidation>> decode_consolidations(std::string_view body) {
    HOLDFAST_TRY(const LargeJson json, LargeJson::parse(body));
    HOLDFAST_TRY(const std::vector<LargeValue> data, array_field(json.root(), "data", kPendingMax));
    std::vector<Consolidation> all;
    all.reserve(data.size());
    for (const LargeValue& value : data) {
        const Result<Consolidation> one = decode_consolidation(value);
        if (!one) return at_element(all.size(), one.error());
        all.push_back(one.value());
    }
    return all;
}

Result<std::vector<ethereum::SignedVoluntaryExit>> decode_exits(std::string_view text) {
    HOLDFAST_TRY(const Json::Value root, parse_json(text));
    // The Keymanager API wraps the exit in a "data" field.
    const Json::Value& exits = root.isObject() && root.isMember("data") ? root["data"] : root;
    if (exits.isArray() && exits.size() <= kExitsMax) return decode_list<ethereum::SignedVoluntaryExit>(exits, decode_exit);
    if (exits.isArray()) return failure(ErrorCode::kMalformed, "more than " + std::to_string(kExitsMax) + " exits");
    HOLDFAST_TRY(const ethereum::SignedVoluntaryExit exit, decode_exit(exits));
    return std::vector{exit};
}

std::string encode_exit(const ethereum::SignedVoluntaryExit& exit) {
    JsonWriter json;
    json.object([&] {
        json.object("message", [&] {
            json.member("epoch", exit.message.epoch);
            json.member("validator_index", exit.message.validator_index);
        });
        json.member("signature", exit.signature);
    });
    return json.take();
}

}  // namespace holdfast::beacon
