// HTTP without sockets: what a simulated Environment supplies to make_http_client() and HttpServer.
#pragma once

#include <cstdint>
#include <memory>
#include <string>

#include "shared/net/http_client.hpp"
#include "shared/net/http_server.hpp"

namespace holdfast::net {

// The implementation of an HttpServer, which describes the methods.
class Server {
public:
    virtual ~Server() = default;

    virtual Result<void> listen(const std::string& address, std::uint16_t port) = 0;
    virtual Result<void> listen_unix(const std::string& path) = 0;
    [[nodiscard]] virtual std::uint16_t port() const = 0;
    virtual Result<void> reload_tls() = 0;
    virtual Task<void> stop(SteadyTime deadline) = 0;
    // Ends everything at once. The clock is not used afterwards.
    virtual void close() = 0;
};

class Network {
public:
    virtual ~Network() = default;

    [[nodiscard]] virtual std::unique_ptr<HttpClient> make_client(const Executor& executor,
                                                                  const HttpClientOptions& options) = 0;
    [[nodiscard]] virtual std::shared_ptr<Server> make_server(const Executor& executor, HttpServerOptions options,
                                                              HttpHandler handler) = 0;
};

}  // namespace holdfast::net
