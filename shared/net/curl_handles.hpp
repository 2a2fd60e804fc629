// The connection pool of a client. Each libcurl easy handle has a private connection cache, so one handle is one connection,
// and the pool decides which connections are reused or closed. Only for the sources of this folder that include curl.
#pragma once

#include <curl/curl.h>

#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "shared/net/client_tls.hpp"
#include "shared/net/http_client.hpp"

namespace holdfast::net {

// Scheme, credentials, host and port of a valid URL. Only requests with the same origin share connections.
[[nodiscard]] std::string_view pool_origin(std::string_view url);

// The host of a valid URL, if it must be looked up. Empty for an IP address, a Unix socket, and the names of localhost, which
// libcurl resolves without a name server.
[[nodiscard]] std::string name_to_resolve(std::string_view url, const HttpClientOptions& options);

// The limit for opening a connection: `connect_timeout` for each round trip. TCP takes one and TLS two. A host name gets
// another, because it may have several addresses.
[[nodiscard]] Duration connect_limit(std::string_view url, const HttpClientOptions& options);

// Makes the kernel close a TCP connection whose peer stopped acknowledging, whether it is idle, streaming or sending.
void detect_dead_peer(curl_socket_t socket, Duration connect_limit);

struct CurlHandle {
    struct Cleanup {
        void operator()(CURL* handle) const { curl_easy_cleanup(handle); }
    };
    struct CacheCleanup {
        void operator()(CURLSH* share) const { curl_share_cleanup(share); }
    };
    // Curl reads these for the lifetime of the handle. If null, it reads the files instead.
    std::shared_ptr<const TlsPemData> tls;
    std::string origin;
    std::unique_ptr<CURLSH, CacheCleanup> cache;  // must outlive `easy`
    std::unique_ptr<CURL, Cleanup> easy;
    curl_socket_t socket{CURL_SOCKET_BAD};  // of the connection that the last request left open
    SteadyTime idle_since{};
    int resends{0};  // requests that curl repeated because the server had closed the connection

    // Whether it has a connection that the server has not closed.
    [[nodiscard]] bool connected() const;
};

class CurlHandles {
public:
    explicit CurlHandles(HttpClientOptions options) : options_{std::move(options)} {}

    [[nodiscard]] bool has_idle(std::string_view url) const;
    // The most recently used connection to the origin of `url`, or a new handle. `tls`: the current result of ClientTls.
    [[nodiscard]] std::unique_ptr<CurlHandle> take(std::string_view url, std::shared_ptr<const TlsPemData> tls);
    // A handle that is not connected yet.
    [[nodiscard]] std::unique_ptr<CurlHandle> make(std::string_view url, std::shared_ptr<const TlsPemData> tls) const;
    // Keeps the connection of a successful request that has left the multi handle.
    void give_back(std::unique_ptr<CurlHandle> handle, SteadyTime now);
    // Closes the idle connections to `origin` that have carried no response after `since`.
    void close_idle(std::string_view origin, SteadyTime since);
    void close_all() { idle_.clear(); }

private:
    HttpClientOptions options_;
    std::map<std::string, std::vector<std::unique_ptr<CurlHandle>>, std::less<>> idle_;  // by origin, oldest first
    SteadyTime next_sweep_{};

    void sweep(SteadyTime now);
    void set_limits(const CurlHandle& handle) const;
    void set_tls(const CurlHandle& handle) const;
};

}  // namespace holdfast::net
