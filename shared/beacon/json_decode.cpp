#include "shared/beacon/json_decode.hpp"

#include <algorithm>

#include "shared/base/json_tree.hpp"
#include "shared/base/parse_limits.hpp"

namespace holdfast::beacon {
namespace {

Error wrong(const char* name, std::string_view why) {
    return failure(ErrorCode::kMalformed, "field '" + std::string{name} + "' " + std::string{why});
}

// Null if there is none.
const Json::Value* find(const Json::Value& object, const char* name) {
    if (!object.isObject()) return nullptr;
    return object.find(name, name + std::char_traits<char>::length(name));
}

Result<const Json::Value*> member(const Json::Value& object, const char* name) {
    const Json::Value* value = find(object, name);
    if (value == nullptr) return wrong(name, "is missing");
    return value;
}

}  // namespace

Result<Json::Value> parse_json_object(std::string_view text) {
    if (count_json_values(text) > kTreeValuesMax) return failure(ErrorCode::kMalformed, "the response has too many values");
    Result<Json::Value> root = parse_json(text);
    if (!root) return failure(ErrorCode::kMalformed, "the response is not JSON");
    if (!root.value().isObject()) return failure(ErrorCode::kMalformed, "the response is not a JSON object");
    return root;
}

Result<const Json::Value*> object_field(const Json::Value& object, const char* name) {
    HOLDFAST_TRY(const Json::Value* value, member(object, name));
    if (!value->isObject()) return wrong(name, "is not an object");
    return value;
}

Result<const Json::Value*> array_field(const Json::Value& object, const char* name, std::size_t size_max) {
    HOLDFAST_TRY(const Json::Value* value, member(object, name));
    if (!value->isArray()) return wrong(name, "is not a list");
    if (value->size() > size_max) return wrong(name, "has more than " + std::to_string(size_max) + " elements");
    return value;
}

Result<std::string_view> string_field(const Json::Value& object, const char* name, std::size_t size_max) {
    HOLDFAST_TRY(const Json::Value* value, member(object, name));
    const char* begin = nullptr;
    const char* end = nullptr;
    if (!value->isString() || !value->getString(&begin, &end)) return wrong(name, "is not a string");
    const std::string_view text{begin, static_cast<std::size_t>(end - begin)};
    if (text.size() > size_max) return wrong(name, "is longer than " + std::to_string(size_max) + " bytes");
    return text;
}

Result<std::uint64_t> to_number(const char* name, std::string_view text) {
    const auto number = parse_decimal(text);
    if (!number) return wrong(name, "is not a decimal number in quotes");
    return number.value();
}

Result<Slot> to_slot(const char* name, std::string_view text) {
    constexpr std::uint64_t kSlotMax = std::uint64_t{1} << 48U;
    HOLDFAST_TRY(const std::uint64_t number, to_number(name, text));
    if (number > kSlotMax) return wrong(name, "is too large for a slot");
    return Slot{number};
}

Result<void> to_bytes(const char* name, std::string_view text, std::uint8_t* data, std::size_t size) {
    if (!text.starts_with("0x") || !from_hex(text, data, size)) {
        return wrong(name, "is not " + std::to_string(size) + " bytes in hexadecimal");
    }
    return success();
}

Result<std::uint64_t> number_field(const Json::Value& object, const char* name) {
    HOLDFAST_TRY(const std::string_view text, string_field(object, name, kDigitsMax));
    return to_number(name, text);
}

Result<Slot> slot_field(const Json::Value& object, const char* name) {
    HOLDFAST_TRY(const std::string_view text, string_field(object, name, kDigitsMax));
    return to_slot(name, text);
}

Result<bool> bool_field(const Json::Value& object, const char* name) {
    HOLDFAST_TRY(const Json::Value* value, member(object, name));
    if (!value->isBool()) return wrong(name, "is neither true nor false");
    return value->asBool();
}

Result<bool> bool_field_or(const Json::Value& object, const char* name, bool when_absent) {
    if (find(object, name) == nullptr) return when_absent;
    return bool_field(object, name);
}

Result<void> hex_field(const Json::Value& object, const char* name, std::uint8_t* data, std::size_t size) {
    HOLDFAST_TRY(const std::string_view text, string_field(object, name, 2 + 2 * size));
    return to_bytes(name, text, data, size);
}

}  // namespace holdfast::beacon
