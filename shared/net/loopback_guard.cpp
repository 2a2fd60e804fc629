#include "shared/net/loopback_guard.hpp"

#include <utility>

#include "shared/net/browser_guard.hpp"

namespace holdfast::net {

namespace {

bool is_probe_path(std::string_view path) { return path == "/livez" || path == "/readyz" || path == "/activez"; }

Task<Reply> refuse_foreign_host() {
    co_return make_error(403,
                         "this listener is on loopback, so it accepts only localhost or an IP address as the host. A reverse "
                         "proxy must send `Host: localhost`");
}

}  // namespace

HttpHandler guard_loopback(const Endpoint& endpoint, HttpHandler handler) {
    if (!endpoint.is_loopback()) return handler;
    return [handler = std::move(handler)](ServerRequest request) {
        const std::optional<std::string_view> host = requested_host(request.message.headers);
        if (host && !is_safe_host(*host) && !is_probe_path(request.path)) return refuse_foreign_host();
        return handler(std::move(request));
    };
}

}  // namespace holdfast::net
