// Where an instance is asked: plain HTTP without commands, and with commands on an address for operators and on a Unix socket.
// Served from the first moment on, so that a port in use stops the start early, and /livez answers while keys are decrypted.
#pragma once

#include <map>
#include <memory>
#include <string>
#include <vector>

#include "healthcheck/router.hpp"
#include "instance/config/settings.hpp"
#include "shared/base/log_throttle.hpp"
#include "shared/net/http_server.hpp"

namespace holdfast::instance {

struct ListenerSources {
    healthcheck::Router router;
    // The Keymanager API.
    net::HttpHandler keymanager{};
    // A connection that polled /healthz repeatedly has closed, as the secondary's does when its process ends. May be empty.
    std::function<void()> on_poller_gone{};
    // Lets the control address refuse replaced machines. May be null.
    std::shared_ptr<net::PeerCertificates> peer_certificates{};
};

class Listeners {
public:
    // `clock` and what the sources use must outlive close().
    Listeners(Executor executor, Clock& clock, const Settings& settings, ListenerSources sources);

    // kIo with a sentence if an address is in use or can't be had.
    Result<void> open();
    // The control address uses the certificate's files as they are now; a failure changes nothing.
    Result<void> reload_tls();
    // What was begun is finished until `deadline`.
    Task<void> close(SteadyTime deadline);

private:
    Executor executor_;
    Clock& clock_;
    const Settings& settings_;
    ListenerSources sources_;
    std::map<std::string, std::size_t> polls_;  // requests for /healthz, by open connection
    std::vector<std::unique_ptr<net::HttpServer>> servers_;
    std::map<std::string, LogThrottle> refused_;  // by address without port

    void on_refused(const std::string& peer, const std::string& why);

    net::HttpServer& add(net::HttpServerOptions options, net::HttpHandler handler);
    net::HttpServer& add_polled(net::HttpServerOptions options, net::HttpHandler handler);
    Result<void> open_plain();
    Result<void> open_control();
    Result<void> open_socket();
    Result<void> open_keymanager();
};

}  // namespace holdfast::instance
