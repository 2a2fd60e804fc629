#include "shared/beacon/messages/large_json.hpp"

#include <string>

namespace holdfast::beacon {
namespace {

constexpr std::size_t kDepthMax = 32;

Error wrong_field(const char* name, std::string_view why) {
    return failure(ErrorCode::kMalformed, "field '" + std::string{name} + "' " + std::string{why});
}

// False if the field is missing.
bool find_member(const LargeValue& object, const char* name, simdjson::dom::element& member) {
    simdjson::dom::object members;
    return object.element.get(members) == simdjson::SUCCESS && members.at_key(name).get(member) == simdjson::SUCCESS;
}

// Reads the field as a T.
template <class T>
Result<T> typed_field(const LargeValue& object, const char* name, std::string_view why_not) {
    simdjson::dom::element member;
    if (!find_member(object, name, member)) return wrong_field(name, "is missing");
    T value{};
    if (member.get(value) != simdjson::SUCCESS) return wrong_field(name, why_not);
    return value;
}

Json::Value string_node(std::string_view text) {
    constexpr std::size_t kLongBytes = 1024;
    // simdjson terminates each string with NUL, and a StaticString ends at the first one.
    const bool borrow = text.size() >= kLongBytes && !text.contains('\0');
    return borrow ? Json::Value{Json::StaticString{text.data()}} : Json::Value{text.data(), text.data() + text.size()};
}

// False if an object has duplicate fields.
bool build_tree(simdjson::dom::element element, Json::Value& node) {
    using Type = simdjson::dom::element_type;
    switch (element.type()) {
        case Type::OBJECT: {
            node = Json::Value{Json::objectValue};
            const simdjson::dom::object members = element.get_object().value_unsafe();
            for (const simdjson::dom::key_value_pair member : members) {
                const Json::ArrayIndex before = node.size();
                Json::Value& child = node[std::string{member.key}];
                if (node.size() == before || !build_tree(member.value, child)) return false;
            }
            break;
        }
        case Type::ARRAY: {
            node = Json::Value{Json::arrayValue};
            const simdjson::dom::array children = element.get_array().value_unsafe();
            for (const simdjson::dom::element child : children) {
                if (!build_tree(child, node.append(Json::Value{}))) return false;
            }
            break;
        }
        case Type::STRING: node = string_node(element.get_string().value_unsafe()); break;
        case Type::INT64: node = Json::Int64{element.get_int64().value_unsafe()}; break;
        case Type::UINT64: node = Json::UInt64{element.get_uint64().value_unsafe()}; break;
        case Type::DOUBLE: node = element.get_double().value_unsafe(); break;
        case Type::BOOL: node = element.get_bool().value_unsafe(); break;
        case Type::NULL_VALUE: break;
    }
    return true;
}

}  // namespace

Result<LargeJson> LargeJson::parse(std::string_view text) { return parse_text(text, false); }

Result<LargeJson> LargeJson::parse_in_place(const std::string& text) {
    return parse_text(text, text.capacity() - text.size() >= simdjson::SIMDJSON_PADDING);
}

std::optional<Json::Value> LargeJson::tree() const {
    Json::Value node;
    if (!build_tree(root_.element, node)) return std::nullopt;
    return node;
}

Result<LargeJson> LargeJson::parse_text(std::string_view text, bool padded) {
    LargeJson json;
    json.parser_ = std::make_unique<simdjson::dom::parser>();
    const bool room = json.parser_->allocate(text.size(), kDepthMax) == simdjson::SUCCESS;
    const bool parsed =
        room && json.parser_->parse(text.data(), text.size(), !padded).get(json.root_.element) == simdjson::SUCCESS;
    if (!parsed) return failure(ErrorCode::kMalformed, "the response is not JSON");
    if (!json.root_.element.is_object()) return failure(ErrorCode::kMalformed, "the response is not a JSON object");
    return json;
}

Result<LargeValue> object_field(const LargeValue& object, const char* name) {
    LargeValue value;
    if (!find_member(object, name, value.element)) return wrong_field(name, "is missing");
    if (!value.element.is_object()) return wrong_field(name, "is not an object");
    return value;
}

Result<std::vector<LargeValue>> array_field(const LargeValue& object, const char* name, std::size_t size_max) {
    HOLDFAST_TRY(const auto array, typed_field<simdjson::dom::array>(object, name, "is not a list"));
    std::vector<LargeValue> elements;
    for (const simdjson::dom::element element : array) {
        if (elements.size() == size_max) {
            return wrong_field(name, "has more than " + std::to_string(size_max) + " elements");
        }
        elements.push_back({element});
    }
    return elements;
}

Result<std::uint64_t> number_field(const LargeValue& object, const char* name) {
    HOLDFAST_TRY(const std::string_view text, string_field(object, name, kDigitsMax));
    return to_number(name, text);
}

Result<Slot> slot_field(const LargeValue& object, const char* name) {
    HOLDFAST_TRY(const std::string_view text, string_field(object, name, kDigitsMax));
    return to_slot(name, text);
}

Result<bool> bool_field(const LargeValue& object, const char* name) {
    return typed_field<bool>(object, name, "is neither true nor false");
}

Result<bool> bool_field_or(const LargeValue& object, const char* name, bool when_absent) {
    simdjson::dom::element member;
    return find_member(object, name, member) ? bool_field(object, name) : Result<bool>{when_absent};
}

Result<std::string_view> string_field(const LargeValue& object, const char* name, std::size_t size_max) {
    HOLDFAST_TRY(const auto text, typed_field<std::string_view>(object, name, "is not a string"));
    if (text.size() > size_max) return wrong_field(name, "is longer than " + std::to_string(size_max) + " bytes");
    return text;
}

}  // namespace holdfast::beacon
