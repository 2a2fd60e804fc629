// Shared helpers for decoding beacon node responses: lists of requested items, and bodies in either SSZ or JSON. Pure.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <unordered_set>
#include <utility>
#include <vector>

#include "shared/beacon/json_decode.hpp"
#include "shared/beacon/messages/blocks_types.hpp"
#include "shared/beacon/messages/response_types.hpp"
#include "shared/ethereum/type_table.hpp"
#include "shared/net/http.hpp"

namespace holdfast::beacon {

// Truncates to 200 characters and replaces unprintable ones.
[[nodiscard]] std::string printable(std::string_view text);
// kUnavailable if the response is based on a head that the execution client has not verified.
[[nodiscard]] Result<void> refuse_optimistic(const Json::Value& root);
[[nodiscard]] Result<void> refuse_optimistic(bool optimistic);
[[nodiscard]] bool is_optimistic(const Error& error);
[[nodiscard]] Error at_element(std::size_t i, Error error);
[[nodiscard]] Error malformed(std::string what);
// The list elements that a 400 response rejects; empty if it does not identify any.
[[nodiscard]] Refusals decode_refusals(std::string_view body);
// Summarizes the body of an error response in one line. Never fails.
[[nodiscard]] std::string describe_error(std::string_view body);

// Decodes the validator and slot that all per-slot duties have. `Value` can come from either parser (large_json.hpp).
template <class Duty, class Value>
Result<Duty> decode_slot_duty(const Value& value) {
    Duty duty;
    HOLDFAST_TRY(duty.key, bytes_field<PublicKey>(value, "pubkey"));
    HOLDFAST_TRY(duty.validator_index.value, number_field(value, "validator_index"));
    HOLDFAST_TRY(duty.slot, slot_field(value, "slot"));
    return duty;
}

// Decodes each element of `list`. Its `key_of` must be one of the requested keys and must not repeat.
template <class T, class List, class Key, class Decode, class KeyOf>
Result<std::vector<T>> decode_requested(const List& list, const std::vector<Key>& requested, Decode decode, KeyOf key_of) {
    std::unordered_set<Key> expected{requested.begin(), requested.end()};
    std::vector<T> result;
    result.reserve(list.size());
    for (decltype(list.size()) i = 0; i < list.size(); ++i) {
        Result<T> element = decode(list[i]);
        if (!element) return at_element(i, std::move(element).error());
        if (expected.erase(key_of(element.value())) == 0) {
            return at_element(i, failure(ErrorCode::kMalformed, "the validator was not requested, or appears twice"));
        }
        result.push_back(std::move(element).value());
    }
    return result;
}

class LargeJson;

// A response in SSZ or JSON. Metadata comes in headers with SSZ, and in fields with JSON.
class ResponseReader {
public:
    // kUnavailable if the response is optimistic. `response` must outlive the object.
    [[nodiscard]] static Result<ResponseReader> read(const net::HttpResponse& response);

    // The response's data, validated against `type`.
    [[nodiscard]] Result<ethereum::schema::Object> object(ethereum::schema::TypePtr type) const;
    // The response's fork, which must be known to `types`.
    [[nodiscard]] Result<ethereum::ForkName> fork(const ethereum::TypeTable& types) const;
    // Reads the field, or else the header. False if both are absent.
    [[nodiscard]] Result<bool> flag(const char* member, const char* header) const;
    // Like flag(), for an amount. 0 if it is absent or empty.
    [[nodiscard]] Result<Wei> value(const char* member, const char* header) const;

private:
    explicit ResponseReader(const net::HttpResponse& response);
    [[nodiscard]] Result<Json::Value> parse_body();
    [[nodiscard]] Result<std::optional<std::string_view>> text(const char* member, const char* header) const;

    const net::HttpResponse* response_;
    bool ssz_;
    std::shared_ptr<const LargeJson> parsed_;  // owns the long strings of `root_`
    Json::Value root_;
};
[[nodiscard]] Result<void> expect_slot(const ethereum::schema::Part& found, Slot slot);

}  // namespace holdfast::beacon
