#include "shared/net/browser_guard.hpp"

#include <algorithm>

#include "shared/base/text.hpp"

namespace holdfast::net {

namespace {

bool is_localhost(std::string_view host) { return equal_ignoring_case(host, "localhost"); }

bool is_ipv4_literal(std::string_view host) {
    return !host.empty() && host.find_first_not_of("0123456789.") == std::string_view::npos;
}

}  // namespace

bool is_from_web_page(const Headers& headers) {
    const auto site = find_header(headers, "sec-fetch-site");
    return find_header(headers, "origin") || (site && *site != "none");
}

std::optional<std::string_view> requested_host(const Headers& headers) {
    const std::optional<std::string_view> host = find_header(headers, "host");
    if (!host) return std::nullopt;
    const std::size_t bracket = host->starts_with('[') ? host->find(']') : 0;
    return host->substr(0, host->find(':', bracket));
}

bool is_safe_host(std::string_view host) { return host.starts_with('[') || is_ipv4_literal(host) || is_localhost(host); }

bool is_loopback_host(std::string_view host) {
    return host == "[::1]" || is_localhost(host) || (host.starts_with("127.") && is_ipv4_literal(host));
}

std::optional<HttpResponse> refuse_web_page(const Headers& headers) {
    const std::optional<std::string_view> host = requested_host(headers);
    if (!is_from_web_page(headers) && (!host || is_safe_host(*host))) return std::nullopt;
    return make_error(403,
                      "this listener has no authentication, so it rejects requests from web pages and host names other than "
                      "localhost or an IP address");
}

}  // namespace holdfast::net
