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
    return failure(code, request.method + " " + redact_query(request.url) + ": " + std::string{why});
}

std::string failure_reason(std::string_view message) {
    const std::size_t url = message.find("://");
    const std::size_t end = url == std::string_view::npos ? url : message.find(": ", url);
    return std::string{end == std::string_view::npos ? message : message.substr(end + 2)};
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
