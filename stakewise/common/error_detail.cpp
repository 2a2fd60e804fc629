#include "stakewise/common/error_detail.hpp"

#include <json/value.h>

#include "shared/beacon/json_decode.hpp"

namespace holdfast::stakewise {

namespace {

// Such as "body.shares.0".
std::string dotted_location(const Json::Value& location) {
    std::string text;
    for (const Json::Value& step : location) {
        if (step.isString() || step.isUInt64()) text += (text.empty() ? "" : ".") + step.asString();
    }
    return text;
}

}  // namespace

std::string describe_error_detail(std::string_view body) {
    constexpr const char* kNoReason = "no reason in a known format";
    const Result<Json::Value> parsed = beacon::parse_json_object(body);
    if (!parsed) return kNoReason;
    const Json::Value& detail = parsed.value()["detail"];
    if (detail.isString()) return detail.asString();
    std::string text;
    for (const Json::Value& problem : detail) {
        if (!problem.isObject() || !problem["msg"].isString()) continue;
        const std::string field = dotted_location(problem["loc"]);
        text += (text.empty() ? "" : "; ") + field + (field.empty() ? "" : ": ") + problem["msg"].asString();
    }
    return text.empty() ? kNoReason : text;
}

}  // namespace holdfast::stakewise
