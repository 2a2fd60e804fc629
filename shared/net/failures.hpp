// Error messages for failed HTTP requests.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>

#include "shared/base/result.hpp"
#include "shared/base/time.hpp"
#include "shared/net/http.hpp"

namespace holdfast::net {

[[nodiscard]] bool has_line_end(std::string_view text);

// Protocol: the first quoted text in an error about a TLS file is its path. Protectors send that error as
// `certificate_problem`, and the CLI of 0.2.0 takes the path from it.
inline constexpr char kTlsFileQuote = '\'';

// "GET http://node:5052/eth/v1/node/version: why", without credentials and query. without_context() returns `why`.
[[nodiscard]] Error request_failure(const HttpRequest& request, ErrorCode code, std::string_view why);
// `number` is an errno value.
[[nodiscard]] std::string no_connection(int number);
[[nodiscard]] ErrorCode no_connection_code(int number);
[[nodiscard]] std::string no_connection_within(Duration allowed);
[[nodiscard]] std::string no_response_within(Duration allowed);
[[nodiscard]] std::string no_data_within(Duration allowed);
[[nodiscard]] std::string larger_than(std::size_t bytes);

}  // namespace holdfast::net
