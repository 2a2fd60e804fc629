// HTTP between simulated machines: round trips, partitions, and connections that are opened, reused and closed. A simulated
// process gets it from net::make_http_client() and net::HttpServer. With TLS, both sides must use it, and the server learns the
// name in the client's certificate; nothing is encrypted or verified.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "shared/net/http_client.hpp"
#include "shared/net/http_server.hpp"
#include "tests/world/os/process.hpp"

namespace holdfast::world {

class Network {
public:
    // May observe, change, repeat or withhold requests. Returns what the process is to use instead.
    using ClientTap = std::function<std::unique_ptr<net::HttpClient>(Process&, std::unique_ptr<net::HttpClient>)>;
    using ServerTap = std::function<net::HttpHandler(Process&, net::HttpHandler)>;
    // The extra time that one request or response takes; nothing if it is lost. A request may arrive after its client gave up.
    using Disturbance = std::function<std::optional<Duration>(const Machine& from, const Machine& to)>;

    explicit Network(System& system);
    Network(const Network&) = delete;
    Network& operator=(const Network&) = delete;
    ~Network();

    // The default is 1 ms, also within a machine.
    void set_round_trip(const Machine& a, const Machine& b, Duration round_trip);
    // All packets of the connections that `client` opens to `server` are lost without notice. Call it twice to cut both ways.
    void set_cut(const Machine& client, const Machine& server, bool cut);
    [[nodiscard]] bool connected(const Machine& client, const Machine& server) const;
    void set_disturbance(Disturbance disturbance);

    // For clients and servers that are created afterwards. The tap that is added first is nearest to the network.
    void tap_clients(ClientTap tap);
    void tap_servers(ServerTap tap);

    // Null if the URL's host does not resolve.
    [[nodiscard]] Machine* machine_of(std::string_view url, Machine& from) const;
    // The machine that a request came from, by its ServerRequest::peer; null for a Unix socket or the same machine's loopback.
    [[nodiscard]] Machine* machine_of_peer(std::string_view peer) const;
    // Those in which the process is the client or the server.
    [[nodiscard]] std::size_t open_connections(const Process& process) const;

    class Impl;
    [[nodiscard]] Impl& impl() const { return *impl_; }

private:
    std::unique_ptr<Impl> impl_;
};

// "http://127.1.3.1:5052"
[[nodiscard]] std::string url_of(const Machine& machine, std::uint16_t port);

}  // namespace holdfast::world
