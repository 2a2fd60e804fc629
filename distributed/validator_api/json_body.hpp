// The JSON body of a validator client's request. It is parsed on the duty loop, so its size as a tree is checked first.
#pragma once

#include <cstddef>
#include <string>

#include "shared/base/json_tree.hpp"
#include "shared/base/parse_limits.hpp"
#include "shared/net/http_server.hpp"

namespace holdfast::validator_api {

// The largest bodies are an epoch's selections: four values for each validator.
inline constexpr std::size_t kJsonValuesMax = 500'000;

[[nodiscard]] inline Result<Json::Value> parse_json_body(const net::ServerRequest& request) {
    if (count_json_values(request.message.body) <= kJsonValuesMax) return parse_json(request.message.body);
    return failure(ErrorCode::kMalformed, "the body has more than " + std::to_string(kJsonValuesMax) + " JSON values");
}

}  // namespace holdfast::validator_api
