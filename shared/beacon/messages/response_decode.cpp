#include "shared/beacon/messages/response_decode.hpp"

#include <algorithm>
#include <limits>

#include "shared/base/parse_limits.hpp"
#include "shared/beacon/http_link.hpp"
#include "shared/beacon/messages/large_json.hpp"
#include "shared/beacon/ssz_json.hpp"

namespace holdfast::beacon {

using ethereum::schema::Object;

namespace {

constexpr std::string_view kOptimisticMessage = "the node is optimistic: its execution client has not verified its head";

}  // namespace

std::string printable(std::string_view text) {
    constexpr std::size_t kTextMax = 200;
    std::string result{text.substr(0, kTextMax)};
    std::ranges::replace_if(
        result, [](char c) { return c < 0x20 || c > 0x7e; }, ' ');
    return result;
}

Result<void> refuse_optimistic(const Json::Value& root) {
    HOLDFAST_TRY(const bool optimistic, bool_field_or(root, "execution_optimistic", false));
    return refuse_optimistic(optimistic);
}

Result<void> refuse_optimistic(bool optimistic) {
    if (optimistic) return failure(ErrorCode::kUnavailable, ErrorCause::kOptimistic, std::string{kOptimisticMessage});
    return success();
}

bool is_optimistic(const Error& error) { return error.cause == ErrorCause::kOptimistic; }

Error at_element(std::size_t i, Error error) { return with_context("element " + std::to_string(i), std::move(error)); }

Error malformed(std::string what) { return failure(ErrorCode::kMalformed, std::move(what)); }

Refusals decode_refusals(std::string_view body) {
    constexpr std::size_t kFailuresMax = 1U << 20U;
    const auto root = parse_json_object(body);
    if (!root) return {};
    const auto failures = array_field(root.value(), "failures", kFailuresMax);
    if (!failures) return {};
    Refusals refusals;
    for (const Json::Value& one : *failures.value()) {
        if (!one.isObject()) return {};
        const Json::Value& index = one["index"];
        const auto text = parse_decimal(index.isString() ? index.asString() : "");
        if (!text && !index.isUInt64()) return {};
        const auto message = string_field(one, "message", std::numeric_limits<std::size_t>::max());
        refusals.push_back({text ? text.value() : index.asUInt64(), message ? printable(message.value()) : "rejected"});
    }
    return refusals;
}

std::string describe_error(std::string_view body) {
    constexpr std::size_t kBodyMax = 1U << 20U;
    if (body.size() > kBodyMax) return printable(body);
    const auto root = parse_json_object(body);
    if (!root) return printable(body);
    const auto message = string_field(root.value(), "message", std::numeric_limits<std::size_t>::max());
    std::string text = message ? printable(message.value()) : printable(body);
    const auto failures = array_field(root.value(), "failures", std::numeric_limits<std::size_t>::max());
    if (!failures || failures.value()->empty()) return text;
    text += " (" + std::to_string(failures.value()->size()) + " rejected";
    const auto first = string_field((*failures.value())[0], "message", std::numeric_limits<std::size_t>::max());
    if (first) text += ", first error: " + printable(first.value());
    return text + ")";
}

ResponseReader::ResponseReader(const net::HttpResponse& response) : response_{&response}, ssz_{is_ssz(response)} {}

// jsoncpp takes several times as long as simdjson for a block's megabytes of hex, so it only sees a body that simdjson rejects,
// and then decides the outcome.
Result<Json::Value> ResponseReader::parse_body() {
    const std::string& body = response_->body;
    if (count_json_values(body) > kTreeValuesMax) return parse_json_object(body);
    Result<LargeJson> parsed = LargeJson::parse_in_place(body);
    if (!parsed) return parse_json_object(body);
    parsed_ = std::make_shared<const LargeJson>(std::move(parsed).value());
    std::optional<Json::Value> tree = parsed_->tree();
    if (!tree) return parse_json_object(body);
    return std::move(*tree);
}

Result<ResponseReader> ResponseReader::read(const net::HttpResponse& response) {
    ResponseReader reader{response};
    if (reader.ssz_) return reader;
    HOLDFAST_TRY(reader.root_, reader.parse_body());
    HOLDFAST_TRY(refuse_optimistic(reader.root_));
    return reader;
}

Result<Object> ResponseReader::object(ethereum::schema::TypePtr type) const {
    if (ssz_) {
        // With iterators of another character type, the vector would copy byte by byte.
        const auto* begin = reinterpret_cast<const std::uint8_t*>(response_->body.data());
        return Object::make(std::move(type), ethereum::ssz::Bytes(begin, begin + response_->body.size()));
    }
    HOLDFAST_TRY(const Json::Value* data, object_field(root_, "data"));
    Result<ethereum::ssz::Bytes> bytes = encode_json(*type, *data, response_->body.size() / 2);
    if (!bytes) return with_context("data", std::move(bytes).error());
    return Object{std::move(type), std::move(bytes).value()};
}

Result<std::optional<std::string_view>> ResponseReader::text(const char* member, const char* header) const {
    constexpr std::size_t kTextMax = 200;
    if (!ssz_ && root_.isMember(member)) {
        HOLDFAST_TRY(const std::string_view reported, string_field(root_, member, kTextMax));
        return std::optional{reported};
    }
    return net::find_header(response_->headers, header);
}

Result<bool> ResponseReader::flag(const char* member, const char* header) const {
    if (!ssz_ && root_.isMember(member)) return bool_field(root_, member);
    const auto reported = net::find_header(response_->headers, header);
    if (!reported || *reported == "false") return false;
    if (*reported == "true") return true;
    return malformed("header '" + std::string{header} + "' is neither true nor false");
}

Result<ethereum::ForkName> ResponseReader::fork(const ethereum::TypeTable& types) const {
    HOLDFAST_TRY(const std::optional<std::string_view> reported, text("version", "eth-consensus-version"));
    if (!reported) return malformed("the response does not specify a fork");
    const std::optional<ethereum::ForkName> fork = types.fork_called(*reported);
    if (!fork) return malformed("unknown fork '" + printable(*reported) + "'");
    return *fork;
}

Result<Wei> ResponseReader::value(const char* member, const char* header) const {
    HOLDFAST_TRY(const std::optional<std::string_view> reported, text(member, header));
    Wei wei = 0;
    for (const char digit : reported.value_or("")) {
        if (digit < '0' || digit > '9') return malformed("field '" + std::string{member} + "' is not a decimal number");
        const auto last = static_cast<unsigned>(digit - '0');
        if (wei > (~Wei{0} - last) / 10) return malformed("field '" + std::string{member} + "' is too large");
        wei = wei * 10 + last;
    }
    return wei;
}

Result<void> expect_slot(const ethereum::schema::Part& found, Slot slot) {
    if (found.as_uint() == slot.value) return success();
    return malformed("the response is for slot " + std::to_string(found.as_uint()) + " instead of " + to_string(slot));
}

}  // namespace holdfast::beacon
