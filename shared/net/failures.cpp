#include "shared/net/failures.hpp"

#include <algorithm>
#include <cerrno>
#include <cmath>
#include <system_error>

#include "shared/base/text.hpp"
#include "shared/net/url.hpp"

namespace holdfast::net {

namespace {

std::string ms(Duration duration) { return std::to_string(std::lround(to_ms(duration))) + " ms"; }

}  // namespace

bool has_line_end(std::string_view text) {
    return std::ranges::any_of(text, [](char c) { return c == '\r' || c == '\n' || c == '\0'; });
}

Error request_failure(const HttpRequest& request, ErrorCode code, std::string_view why) {
    return with_context(request.method + " " + redact_query(request.url), failure(code, std::string{why}));
}

std::string no_connection(int number) { return "no connection: " + lower(std::generic_category().message(number)); }

std::string no_connection_within(Duration allowed) { return "no connection within " + ms(allowed); }

std::string no_response_within(Duration allowed) { return "no response within " + ms(allowed); }

std::string no_data_within(Duration allowed) { return "no data received within " + ms(allowed); }

std::string larger_than(std::size_t bytes) { return "the response is larger than " + std::to_string(bytes) + " bytes"; }

ErrorCode no_connection_code(int number) {
    const bool nobody = number == ECONNREFUSED || number == ECONNRESET || number == ENOENT;
    return nobody ? ErrorCode::kNobodyThere : ErrorCode::kUnavailable;
}

}  // namespace holdfast::net
