#include "stakewise/relayer/body.hpp"

#include <utility>

#include "shared/base/json_tree.hpp"
#include "shared/base/parse_limits.hpp"
#include "shared/beacon/json_decode.hpp"

namespace holdfast::relayer {

namespace {

constexpr int kUnprocessable = 422;
constexpr Json::ArrayIndex kProblemsMax = 20;

}  // namespace

net::HttpResponse detail_response(int status, Json::Value detail) {
    Json::Value body;
    body["detail"] = std::move(detail);
    return net::make_response(status, "application/json", json_line(body));
}

Body::Body(std::string_view text) {
    constexpr std::size_t kValuesMax = std::size_t{20} * kElementsMax;
    if (count_json_values(text) > kValuesMax) {
        add_error({}, "the body has more than " + std::to_string(kValuesMax) + " JSON values");
        return;
    }
    Result<Json::Value> parsed = beacon::parse_json_object(text);
    if (parsed) {
        root_ = std::move(parsed).value();
    } else {
        add_error({}, "the body is not a JSON object");
    }
}

void Body::add_error(const Location& location, std::string_view message, const Json::Value& input) {
    if (problems_.size() >= kProblemsMax) return;
    Json::Value problem;
    problem["type"] = "value_error";
    problem["loc"].append("body");
    for (const Json::Value& step : location) problem["loc"].append(step);
    problem["msg"] = std::string{message};
    problem["input"] = input;
    problems_.append(std::move(problem));
}

Body::Location Body::with(Location location, const char* name) {
    location.emplace_back(name);
    return location;
}

std::uint64_t Body::number(const Json::Value& object, const char* name, const Location& location) {
    const Json::Value& value = object[name];
    if (value.isUInt64() && !value.isBool()) return value.asUInt64();
    add_error(with(location, name), "expected a number that is not negative", value);
    return 0;
}

const Json::Value& Body::list(const Json::Value& object, const char* name, const Location& location) {
    static const Json::Value kNone{Json::arrayValue};
    const Json::Value& value = object[name];
    if (value.isArray() && !value.empty() && value.size() <= kElementsMax) return value;
    add_error(with(location, name), "expected a list with 1 to " + std::to_string(kElementsMax) + " elements",
              value.isArray() && value.empty() ? value : Json::Value{});
    return kNone;
}

std::vector<Gwei> Body::amounts(const char* name) {
    std::vector<Gwei> amounts;
    const Json::Value& all = list(root_, name);
    for (Json::ArrayIndex i = 0; i < all.size(); ++i) {
        if (!all[i].isUInt64()) add_error({name, i}, "expected a number of Gwei", all[i]);
        amounts.emplace_back(all[i].isUInt64() ? all[i].asUInt64() : 0);
    }
    return amounts;
}

void Body::decode_bytes(const Json::Value& value, const Location& location, std::uint8_t* data, std::size_t size) {
    if (value.isString() && from_hex(value.asString(), data, size)) return;
    add_error(location, "expected " + std::to_string(size) + " bytes in hexadecimal");
}

net::HttpResponse Body::refusal() const { return detail_response(kUnprocessable, problems_); }

}  // namespace holdfast::relayer
