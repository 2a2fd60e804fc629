#include "instance/program/listeners.hpp"

#include <utility>

#include "shared/base/log.hpp"
#include "shared/net/endpoint.hpp"
#include "shared/net/listener_limits.hpp"
#include "shared/net/loopback_guard.hpp"

namespace holdfast::instance {

namespace {

constexpr std::size_t kRefusedMax = 1000;
constexpr std::size_t kKeystoresBytesMax = 64U << 20U;
constexpr std::size_t kKeymanagerConnectionsMax = 64;

}  // namespace

Listeners::Listeners(Executor executor, Clock& clock, const Settings& settings, ListenerSources sources)
    : executor_{std::move(executor)}, clock_{clock}, settings_{settings}, sources_{std::move(sources)} {}

Result<void> Listeners::open() {
    HOLDFAST_TRY(open_plain());
    HOLDFAST_TRY(open_control());
    HOLDFAST_TRY(open_keymanager());
    return open_socket();
}

Result<void> Listeners::reload_tls() {
    for (const auto& server : servers_) {
        HOLDFAST_TRY(server->reload_tls());
    }
    return success();
}

Task<void> Listeners::close(SteadyTime deadline) {
    for (const auto& server : servers_) co_await server->stop(deadline);
}

net::HttpServer& Listeners::add(net::HttpServerOptions options, net::HttpHandler handler) {
    servers_.push_back(std::make_unique<net::HttpServer>(executor_, clock_, std::move(options), std::move(handler)));
    return *servers_.back();
}

// For the addresses at which the secondary may poll.
net::HttpServer& Listeners::add_polled(net::HttpServerOptions options, net::HttpHandler handler) {
    options.on_closed = [this](const std::string& peer) {
        const auto polls = polls_.extract(peer);
        if (polls && polls.mapped() > 1 && sources_.on_poller_gone) sources_.on_poller_gone();
    };
    return add(std::move(options), [this, handler = std::move(handler)](net::ServerRequest request) {
        if (request.path == "/healthz") ++polls_[request.peer];
        return handler(std::move(request));
    });
}

Result<void> Listeners::open_plain() {
    HOLDFAST_TRY(const net::Endpoint address, net::parse_endpoint(settings_.listen));
    const auto listener = healthcheck::Listener::kStatus;
    return add_polled(sources_.router.server_options(listener), net::guard_loopback(address, sources_.router.handler(listener)))
        .listen(address.address, address.port);
}

Result<void> Listeners::open_control() {
    if (settings_.control_listen.empty()) return success();
    HOLDFAST_TRY(const net::Endpoint address, net::parse_endpoint(settings_.control_listen));
    const bool tls = settings_.cluster->tls();
    const auto listener = tls ? healthcheck::Listener::kTlsControl : healthcheck::Listener::kPlainControl;
    net::HttpServerOptions options = sources_.router.server_options(listener);
    if (tls) {
        options.tls = settings_.tls_files();
        options.peer_certificates = sources_.peer_certificates;
        options.on_refused = [this](const std::string& peer, const std::string& why) { on_refused(peer, why); };
    }
    net::HttpHandler handler = sources_.router.handler(listener);
    if (!tls) handler = net::guard_loopback(address, std::move(handler));
    return add_polled(std::move(options), std::move(handler)).listen(address.address, address.port);
}

// Whoever is refused comes again, perhaps twice a second.
void Listeners::on_refused(const std::string& peer, const std::string& why) {
    const std::string host = peer.substr(0, peer.rfind(':'));
    if (refused_.size() >= kRefusedMax && !refused_.contains(host)) return;
    if (refused_[host].on_failure(why, clock_.steady())) log_warn("Refused a connection from {}: {}", host, why);
}

// Tools send all keystores of a machine at once, some of them in chunks.
Result<void> Listeners::open_keymanager() {
    if (settings_.keymanager_listen.empty()) return success();
    HOLDFAST_TRY(const net::Endpoint address, net::parse_endpoint(settings_.keymanager_listen));
    net::HttpServerOptions options;
    options.body_bytes_max = kKeystoresBytesMax;
    options.body_bytes_max_of = [small = net::small_body_options().body_bytes_max](std::string_view path) {
        constexpr std::size_t kBuilderConfigBytesMax = 2U << 20U;  // 64 entries of the largest size
        if (path.ends_with("/builder_config")) return kBuilderConfigBytesMax;
        return path.starts_with("/eth/v1/validator/") ? small : kKeystoresBytesMax;
    };
    options.unsized_body_bytes_max = kKeystoresBytesMax;
    options.unfinished_bodies_bytes_max = 4 * kKeystoresBytesMax;
    options.connections_max = kKeymanagerConnectionsMax;
    return add(std::move(options), sources_.keymanager).listen(address.address, address.port);
}

Result<void> Listeners::open_socket() {
    const std::string path = settings_.control_socket_path();
    if (path.empty()) return success();
    const auto listener = healthcheck::Listener::kSocket;
    return add(sources_.router.server_options(listener), sources_.router.handler(listener)).listen_unix(path);
}

}  // namespace holdfast::instance
