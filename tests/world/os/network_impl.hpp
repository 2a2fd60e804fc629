// What the simulated HTTP clients and servers share.
#pragma once

#include <list>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include "shared/base/notifier.hpp"
#include "shared/net/network.hpp"
#include "tests/world/os/loop.hpp"
#include "tests/world/os/network.hpp"

namespace holdfast::world {

struct Exchange;
class SimulatedServer;

struct Connection {
    std::shared_ptr<Loop> client;
    Machine* destination{nullptr};
    std::shared_ptr<SimulatedServer> server{};  // null: it was never established
    std::string peer{};
    std::string common_name{};
    Time ready{};  // when its handshake is done
    Time last_used{};
    bool serving{false};
    bool closed{false};
    std::weak_ptr<Exchange> exchange{};

    [[nodiscard]] Machine& source() const { return client->process().machine(); }
};

// One request and its response.
struct Exchange {
    std::shared_ptr<Connection> connection;
    net::ServerRequest request;
    // As far as the client has received them.
    std::optional<net::HttpResponse> response;
    std::optional<Result<void>> outcome;
    Notifier changed;

    void finish(Result<void> result);
};

class SimulatedServer final : public net::Server, public std::enable_shared_from_this<SimulatedServer> {
public:
    SimulatedServer(Network::Impl& network, std::shared_ptr<Loop> loop, net::HttpServerOptions options,
                    net::HttpHandler handler);

    Result<void> listen(const std::string& address, std::uint16_t port) override;
    Result<void> listen_unix(const std::string& path) override;
    [[nodiscard]] std::uint16_t port() const override { return port_; }
    Result<void> reload_tls() override;
    Task<void> stop(SteadyTime deadline) override;
    void close() override;

    [[nodiscard]] Process& process() const { return loop_->process(); }
    [[nodiscard]] const net::HttpServerOptions& options() const { return options_; }
    // The request, or the end of the connection, arrives after `delay`.
    void receive(const std::shared_ptr<Exchange>& exchange, Duration delay, bool handshake);
    void notice_closed(const std::string& peer, Duration delay);

private:
    class Writer;

    Network::Impl& network_;
    std::shared_ptr<Loop> loop_;
    net::HttpServerOptions options_;
    net::HttpHandler handler_;
    std::unique_ptr<TaskGroup> tasks_;  // null after close()
    Executor listening_;                // keeps the loop running, as a pending accept does
    std::uint16_t port_{0};
    std::string socket_path_;
    bool stopping_{false};
    Notifier served_;

    void start_listening(const std::tuple<std::size_t, std::uint16_t, std::string>& address);
    void stop_listening();
    Task<void> serve(std::shared_ptr<Exchange> exchange, std::shared_ptr<SimulatedServer> keep_alive);
};

class Network::Impl final : public net::Network {
public:
    // A machine's index, a port and an address; or 0, 0 and the path of a Unix socket.
    using Address = std::tuple<std::size_t, std::uint16_t, std::string>;

    explicit Impl(System& its_system) : system{its_system} {}

    std::unique_ptr<net::HttpClient> make_client(const Executor& executor, const net::HttpClientOptions& options) override;
    std::shared_ptr<net::Server> make_server(const Executor& executor, net::HttpServerOptions options,
                                             net::HttpHandler handler) override;

    [[nodiscard]] bool connected(const Connection& connection) const;
    [[nodiscard]] Duration one_way(const Connection& connection) const;
    // Of a request or a response; nothing if it is lost.
    [[nodiscard]] std::optional<Duration> transit(const Connection& connection, bool to_server) const;
    [[nodiscard]] std::shared_ptr<SimulatedServer> find_listener(const Machine& machine, std::uint16_t port,
                                                                 const std::string& address) const;
    // The server learns of it unless the link is cut, and so does a client that waits for a response.
    void close(const std::shared_ptr<Connection>& connection);
    // Closes the listeners and connections of a process that has ended.
    void disconnect(const Process& process);

    System& system;
    std::map<std::pair<std::size_t, std::size_t>, Duration> round_trips;
    std::set<std::pair<std::size_t, std::size_t>> cuts;
    Disturbance disturbance;
    std::vector<ClientTap> client_taps;
    std::vector<ServerTap> server_taps;
    std::map<Address, std::shared_ptr<SimulatedServer>> listeners;
    std::list<std::shared_ptr<Connection>> connections;  // the open ones
    std::map<std::string, std::string> common_names;     // by certificate
    std::uint16_t last_listening_port{40'000};
    std::uint64_t last_client_port{0};
};

[[nodiscard]] std::unique_ptr<net::HttpClient> make_simulated_client(Network::Impl& network, std::shared_ptr<Loop> loop,
                                                                     const net::HttpClientOptions& options);

}  // namespace holdfast::world
