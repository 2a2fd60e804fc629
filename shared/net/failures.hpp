// What may go wrong with a request, in words.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>

#include "shared/base/result.hpp"
#include "shared/base/time.hpp"
#include "shared/net/http.hpp"

namespace holdfast::net {

[[nodiscard]] std::string lower(std::string_view text);
[[nodiscard]] bool has_line_end(std::string_view text);

// "GET http://node:5052/eth/v1/node/version: why", without credentials and query.
[[nodiscard]] Error request_failure(const HttpRequest& request, ErrorCode code, std::string_view why);
// `number`: of the system.
[[nodiscard]] std::string no_connection(int number);
[[nodiscard]] ErrorCode no_connection_code(int number);
[[nodiscard]] std::string no_connection_within(Duration allowed);
[[nodiscard]] std::string no_answer_within(Duration allowed);
[[nodiscard]] std::string nothing_within(Duration allowed);
[[nodiscard]] std::string larger_than(std::size_t bytes);

}  // namespace holdfast::net
