// Keeps web pages from reading a loopback listener without authentication, which they could do by pointing their own host name
// at it (DNS rebinding).
#pragma once

#include "shared/net/endpoint.hpp"
#include "shared/net/http_server.hpp"

namespace holdfast::net {

// If `endpoint` is on loopback, the result responds with 403 to a Host other than localhost or an IP address. /livez, /readyz
// and /activez name no validator, and stay open to the health checks of proxies.
[[nodiscard]] HttpHandler guard_loopback(const Endpoint& endpoint, HttpHandler handler);

}  // namespace holdfast::net
