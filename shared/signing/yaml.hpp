// Parses YAML, as validator clients write it, into JSON values.
#pragma once

#include <json/value.h>

#include <string_view>
#include <vector>

#include "shared/base/result.hpp"

namespace holdfast::signing {

// Returns all documents. Every scalar is a string, except that null, ~ and empty values are null. getOffsetStart() gives a
// value's line, and getOffsetLimit() identifies it in the text, so an alias has that of its anchor. The number of values and
// their size are limited, with aliases expanded, before any is built. kMalformed includes the line. `format` names the format
// in syntax errors, since JSON is read by the same parser.
[[nodiscard]] Result<std::vector<Json::Value>> parse_yaml(std::string_view text, const char* format = "YAML");

[[nodiscard]] inline bool has_anchor(const Json::Value& value) { return value.hasComment(Json::commentBefore); }

}  // namespace holdfast::signing
