#include "cli/setup/links/mapped_address.hpp"

#include <arpa/inet.h>

#include <array>
#include <cstdint>

#include "cli/request_loop.hpp"
#include "cli/setup/machine/local_address.hpp"
#include "shared/net/endpoint.hpp"
#include "shared/net/listener_limits.hpp"
#include "shared/net/url.hpp"
#include "shared/protection/admin/link_probe.hpp"

namespace holdfast::cli {

namespace {

net::Endpoint on_all_interfaces(const std::string& url) {
    return {!net::host_of(url).contains(':') ? "0.0.0.0" : "::", net::port_of(url)};
}

Task<net::Reply> record_arrival(bool& arrived) {
    arrived = true;
    co_return net::make_error(503, "this machine is being set up");
}

}  // namespace

bool is_public_address(const std::string& host) {
    std::array<std::uint8_t, 16> bytes{};
    if (::inet_pton(AF_INET6, host.c_str(), bytes.data()) == 1) return (bytes[0] & 0xE0U) == 0x20;
    if (::inet_pton(AF_INET, host.c_str(), bytes.data()) != 1) return false;
    switch (bytes[0]) {
        case 0:
        case 10:
        case 127: return false;
        case 100: return bytes[1] < 64 || bytes[1] > 127;
        case 169: return bytes[1] != 254;
        case 172: return bytes[1] < 16 || bytes[1] > 31;
        case 192: return bytes[1] != 168;
        default: return bytes[0] < 224;
    }
}

bool is_mapped_here(const std::string& url) {
    RequestLoop loop;
    bool arrived = false;
    net::HttpServer server{loop.executor(), loop.clock(), net::small_body_options(),
                           [&arrived](const net::ServerRequest&) { return record_arrival(arrived); }};
    const net::Endpoint endpoint = on_all_interfaces(url);
    if (!server.listen(endpoint.address, endpoint.port)) return false;
    net::HttpRequest request;
    request.url = "http://" + net::Endpoint{net::host_of(url), endpoint.port}.text() + "/";
    const auto response =
        run_task(loop, loop.http->send(std::move(request), loop.clock().steady() + protection::kLinkProbeTimeout));
    run_task(loop, server.stop(loop.clock().steady()));
    return response && arrived;
}

std::string usable_listen_address(const std::string& address) {
    const std::string url = "https://" + address;
    return may_be_local(url) ? address : on_all_interfaces(url).text();
}

}  // namespace holdfast::cli
