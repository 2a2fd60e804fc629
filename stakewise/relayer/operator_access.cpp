#include "stakewise/relayer/operator_access.hpp"

#include <algorithm>
#include <array>
#include <string_view>

#include "shared/net/browser_guard.hpp"
#include "stakewise/relayer/body.hpp"
#include "stakewise/relayer/token.hpp"

namespace holdfast::relayer {

namespace {

bool shows_a_proxy(const net::Headers& headers) {
    constexpr std::array<std::string_view, 4> kProxyHeaders{"forwarded", "x-forwarded-for", "x-real-ip", "via"};
    return std::ranges::any_of(kProxyHeaders, [&headers](auto name) { return net::find_header(headers, name).has_value(); });
}

}  // namespace

std::optional<net::HttpResponse> refuse_operator(const OperatorAccess& access, Listener listener, const net::Headers& headers,
                                                 WallTime now) {
    if (!access.secret.empty()) {
        const Result<void> checked = check_token(net::find_header(headers, "authorization").value_or(""), access.secret, now);
        if (checked) return std::nullopt;
        net::HttpResponse response = detail_response(401, checked.error().message);
        response.headers.push_back({"www-authenticate", "Bearer"});
        return response;
    }
    if (listener == Listener::kSidecars) {
        return detail_response(
            403,
            "operator calls need a token on this port. Set the operator's RELAYER_ENDPOINT to the relayer's "
            "--operator-listen address (default http://127.0.0.1:8003), or give the relayer --operator-token "
            "and the operator (5.1 or newer) the same secret as RELAYER_JWT_SECRET");
    }
    if (net::is_from_web_page(headers))
        return detail_response(403, "without --operator-token, web pages cannot use this listener");
    if (access.remote) return std::nullopt;
    if (shows_a_proxy(headers) || !net::is_loopback_host(net::requested_host(headers).value_or(""))) {
        return detail_response(403,
                               "without --operator-token, this listener serves only direct requests to 127.0.0.1 or localhost; "
                               "do not put a proxy in front of it");
    }
    if (!net::find_header(headers, "content-type").value_or("").starts_with("application/json"))
        return detail_response(403, "the content type must be application/json");
    return std::nullopt;
}

}  // namespace holdfast::relayer
