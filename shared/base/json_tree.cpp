#include "shared/base/json_tree.hpp"

#include <json/reader.h>
#include <json/writer.h>

#include <exception>
#include <memory>
#include <new>
#include <optional>

#include "shared/base/parse_limits.hpp"
#include "shared/base/types.hpp"

namespace holdfast {
namespace {

std::unique_ptr<Json::CharReader> make_reader(bool is_strict) {
    constexpr int kDepthMax = 32;
    Json::CharReaderBuilder builder;
    if (is_strict) Json::CharReaderBuilder::strictMode(&builder.settings_);
    builder["collectComments"] = false;
    builder["stackLimit"] = kDepthMax;
    builder["strictRoot"] = false;  // Nimbus stores a bare number in a file
    return std::unique_ptr<Json::CharReader>{builder.newCharReader()};
}

// Converts "* Line 3, Column 5\n  Syntax error: ...\n" to "line 3: Syntax error: ...".
std::string first_syntax_error(const std::string& errors) {
    const std::size_t line = errors.find("Line ");
    const std::size_t end = errors.find('\n');
    if (line == std::string::npos || end == std::string::npos) return "syntax error";
    const std::string number = errors.substr(line + 5, errors.find(',', line) - line - 5);
    const std::size_t from = errors.find_first_not_of(' ', end + 1);
    const std::string what = from == std::string::npos ? "" : errors.substr(from, errors.find('\n', from) - from);
    return "line " + number + ": " + what;
}

Result<Json::Value> parse_with(Json::CharReader& reader, std::string_view text) {
    // A value takes up to 200 bytes in the tree.
    constexpr std::size_t kValuesMax = 2'000'000;
    if (text.size() > kValuesMax && count_json_values(text) > kValuesMax) {
        return failure(ErrorCode::kMalformed, "the JSON has more than " + std::to_string(kValuesMax) + " values");
    }
    std::string errors;
    try {
        Json::Value value;
        if (reader.parse(text.data(), text.data() + text.size(), &value, &errors)) return value;
    } catch (const std::bad_alloc&) {
        return failure(ErrorCode::kMalformed, "not enough memory to parse the JSON");
    } catch (const std::exception&) {
        return failure(ErrorCode::kMalformed, "invalid JSON: nested too deeply");
    }
    return failure(ErrorCode::kMalformed, "invalid JSON: " + first_syntax_error(errors));
}

std::optional<std::uint64_t> whole_number(const Json::Value& value) {
    if (value.isUInt64()) return value.asUInt64();
    const Result<std::uint64_t> number = parse_decimal(text_of(value));
    return number ? std::optional{number.value()} : std::nullopt;
}

}  // namespace

// One reader per thread: constructing it takes longer than parsing a small document.
Result<Json::Value> parse_json(std::string_view text) {
    thread_local const std::unique_ptr<Json::CharReader> kReader = make_reader(true);
    return parse_with(*kReader, text);
}

Result<Json::Value> parse_lenient_json(std::string_view text) {
    thread_local const std::unique_ptr<Json::CharReader> kReader = make_reader(false);
    return parse_with(*kReader, text);
}

Result<Json::Value> parse_object(std::string_view text) {
    Result<Json::Value> value = parse_json(text);
    if (value && value.value().isObject()) return value;
    return failure(ErrorCode::kMalformed, "expected a JSON object");
}

Result<std::string> required_text(const Json::Value& object, const char* name) {
    const Json::Value& member = part(object, name);
    if (member.isString()) return member.asString();
    return failure(ErrorCode::kMalformed, std::string{name} + ": expected a string");
}

Result<std::uint64_t> required_number(const Json::Value& object, const char* name) {
    const std::optional<std::uint64_t> number = whole_number(part(object, name));
    if (number) return *number;
    return failure(ErrorCode::kMalformed, std::string{name} + ": expected a whole number");
}

const Json::Value& part(const Json::Value& value, const char* name) {
    return value.isObject() ? value[name] : Json::Value::nullSingleton();
}

const Json::Value& items(const Json::Value& value) {
    static const Json::Value kNone{Json::arrayValue};
    return value.isArray() ? value : kNone;
}

std::string text_of(const Json::Value& value) { return value.isString() || value.isNumeric() ? value.asString() : ""; }

std::string text_in(const Json::Value& value, const char* name) { return text_of(part(value, name)); }

std::uint64_t number_in(const Json::Value& value, const char* name) { return whole_number(part(value, name)).value_or(0); }

bool bool_in(const Json::Value& value, const char* name) {
    const Json::Value& member = part(value, name);
    return member.isBool() && member.asBool();
}

std::string json_line(const Json::Value& value) {
    Json::StreamWriterBuilder builder;
    builder["indentation"] = "";
    builder["emitUTF8"] = true;
    return Json::writeString(builder, value);
}

std::string json_lines(const Json::Value& value) { return Json::writeString(Json::StreamWriterBuilder{}, value); }

}  // namespace holdfast
