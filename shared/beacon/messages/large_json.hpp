// simdjson versions of the functions in json_decode.hpp, with the same errors, for responses with thousands of elements.
// Parsing blocks the single I/O thread, and simdjson is ten times as fast and builds no Json::Value tree. Internal to this
// folder.
#pragma once

#include <simdjson.h>

#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "shared/beacon/messages/response_decode.hpp"

namespace holdfast::beacon {

// A value inside a LargeJson, valid for the lifetime of that object.
struct LargeValue {
    simdjson::dom::element element;
};

class LargeJson {
public:
    // Parses all of `text` as one JSON object.
    [[nodiscard]] static Result<LargeJson> parse(std::string_view text);
    // Like parse(), but does not copy a string that has SIMDJSON_PADDING bytes of spare capacity.
    [[nodiscard]] static Result<LargeJson> parse_in_place(const std::string& text);
    [[nodiscard]] const LargeValue& root() const { return root_; }
    // The document as a jsoncpp tree, or nothing if an object has duplicate fields. Long strings are not copied, so the tree is
    // valid only for the lifetime of this object.
    [[nodiscard]] std::optional<Json::Value> tree() const;

private:
    [[nodiscard]] static Result<LargeJson> parse_text(std::string_view text, bool padded);

    std::unique_ptr<simdjson::dom::parser> parser_;
    LargeValue root_;
};

[[nodiscard]] Result<LargeValue> object_field(const LargeValue& object, const char* name);
// At most `size_max` elements.
[[nodiscard]] Result<std::vector<LargeValue>> array_field(const LargeValue& object, const char* name, std::size_t size_max);
[[nodiscard]] Result<std::uint64_t> number_field(const LargeValue& object, const char* name);
[[nodiscard]] Result<Slot> slot_field(const LargeValue& object, const char* name);
[[nodiscard]] Result<bool> bool_field(const LargeValue& object, const char* name);
[[nodiscard]] Result<bool> bool_field_or(const LargeValue& object, const char* name, bool when_absent);
[[nodiscard]] Result<std::string_view> string_field(const LargeValue& object, const char* name, std::size_t size_max);
template <class Bytes>
[[nodiscard]] Result<Bytes> bytes_field(const LargeValue& object, const char* name) {
    HOLDFAST_TRY(const std::string_view text, string_field(object, name, 2 + 2 * Bytes::kSize));
    Bytes value;
    HOLDFAST_TRY(to_bytes(name, text, value.data(), Bytes::kSize));
    return value;
}

// Decodes an epoch's duties and their dependent root. Each duty must be for one of `indices`.
template <class Duties, class Duty>
Result<Duties> decode_duties(std::string_view body, Epoch epoch, const std::vector<ValidatorIndex>& indices,
                             Result<Duty> (*decode)(const LargeValue&)) {
    HOLDFAST_TRY(const LargeJson json, LargeJson::parse(body));
    HOLDFAST_TRY(const bool optimistic, bool_field_or(json.root(), "execution_optimistic", false));
    HOLDFAST_TRY(refuse_optimistic(optimistic));
    Duties duties;
    duties.epoch = epoch;
    HOLDFAST_TRY(duties.dependent_root, bytes_field<Root>(json.root(), "dependent_root"));
    HOLDFAST_TRY(const std::vector<LargeValue> data, array_field(json.root(), "data", indices.size()));
    HOLDFAST_TRY(duties.duties,
                 decode_requested<Duty>(data, indices, decode, [](const Duty& duty) { return duty.validator_index; }));
    return duties;
}

}  // namespace holdfast::beacon
