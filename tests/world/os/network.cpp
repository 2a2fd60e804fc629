#include "tests/world/os/network.hpp"

#include <algorithm>
#include <utility>

#include "shared/net/url.hpp"
#include "tests/world/os/network_impl.hpp"
#include "tests/world/os/process_impl.hpp"
#include "tests/world/os/system.hpp"

namespace holdfast::world {

void Exchange::finish(Result<void> result) {
    if (!outcome) outcome = std::move(result);
    changed.notify_all();
}

std::unique_ptr<net::HttpClient> Network::Impl::make_client(const Executor& executor, const net::HttpClientOptions& options) {
    std::unique_ptr<net::HttpClient> client =
        make_simulated_client(*this, System::current()->impl().loop_of(executor), options);
    for (const ClientTap& tap : client_taps) client = tap(*System::current(), std::move(client));
    return client;
}

std::shared_ptr<net::Server> Network::Impl::make_server(const Executor& executor, net::HttpServerOptions options,
                                                        net::HttpHandler handler) {
    for (const ServerTap& tap : server_taps) handler = tap(*System::current(), std::move(handler));
    return std::make_shared<SimulatedServer>(*this, System::current()->impl().loop_of(executor), std::move(options),
                                             std::move(handler));
}

bool Network::Impl::connected(const Connection& connection) const {
    return !cuts.contains({connection.source().index, connection.destination->index});
}

Duration Network::Impl::one_way(const Connection& connection) const {
    const auto found = round_trips.find({connection.source().index, connection.destination->index});
    return (found != round_trips.end() ? found->second : Duration{std::chrono::milliseconds{1}}) / 2;
}

std::optional<Duration> Network::Impl::transit(const Connection& connection, bool to_server) const {
    if (!connected(connection)) return std::nullopt;
    if (!disturbance) return one_way(connection);
    const std::optional<Duration> extra = to_server ? disturbance(connection.source(), *connection.destination)
                                                    : disturbance(*connection.destination, connection.source());
    if (!extra) return std::nullopt;
    return one_way(connection) + *extra;
}

std::shared_ptr<SimulatedServer> Network::Impl::find_listener(const Machine& machine, std::uint16_t port,
                                                              const std::string& address) const {
    for (const char* candidate : {address.c_str(), "0.0.0.0", "::"}) {
        const auto found = listeners.find({machine.index, port, candidate});
        if (found != listeners.end()) return found->second;
    }
    return nullptr;
}

void Network::Impl::close(const std::shared_ptr<Connection>& connection) {
    if (std::exchange(connection->closed, true) || !connection->server) return;
    if (connected(*connection)) {
        connection->server->notice_closed(connection->peer, one_way(*connection));
        if (const std::shared_ptr<Exchange> exchange = connection->exchange.lock(); exchange && !exchange->outcome) {
            connection->client->post(one_way(*connection), [exchange] {
                exchange->finish(failure(ErrorCode::kUnavailable, "the connection was reset"));
            });
        }
    }
    connections.remove(connection);
}

void Network::Impl::disconnect(const Process& process) {
    std::erase_if(listeners, [&](const auto& listener) { return &listener.second->process() == &process; });
    for (const std::shared_ptr<Connection>& connection : std::list{connections}) {
        if (&connection->client->process() == &process || &connection->server->process() == &process) close(connection);
    }
}

Network::Network(System& system) : impl_{std::make_unique<Impl>(system)} {}

Network::~Network() = default;

void Network::set_round_trip(const Machine& a, const Machine& b, Duration round_trip) {
    impl_->round_trips[{a.index, b.index}] = round_trip;
    impl_->round_trips[{b.index, a.index}] = round_trip;
}

void Network::set_cut(const Machine& client, const Machine& server, bool cut) {
    if (cut) {
        impl_->cuts.emplace(client.index, server.index);
    } else {
        impl_->cuts.erase({client.index, server.index});
    }
}

bool Network::connected(const Machine& client, const Machine& server) const {
    return !impl_->cuts.contains({client.index, server.index});
}

void Network::set_disturbance(Disturbance disturbance) { impl_->disturbance = std::move(disturbance); }

void Network::tap_clients(ClientTap tap) { impl_->client_taps.push_back(std::move(tap)); }

void Network::tap_servers(ServerTap tap) { impl_->server_taps.push_back(std::move(tap)); }

Machine* Network::machine_of(std::string_view url, Machine& from) const {
    const std::string host = net::host_of(url);
    const std::string_view name = std::string_view{host}.substr(0, host.find('.'));
    for (Machine& machine : impl_->system.machines()) {
        if (machine.address == host || machine.name == name) return &machine;
    }
    return host.starts_with("127.") || host == "localhost" || host == "::1" ? &from : nullptr;
}

Machine* Network::machine_of_peer(std::string_view peer) const {
    for (Machine& machine : impl_->system.machines()) {
        if (machine.address == peer.substr(0, peer.rfind(':'))) return &machine;
    }
    return nullptr;
}

std::size_t Network::open_connections(const Process& process) const {
    return static_cast<std::size_t>(std::ranges::count_if(impl_->connections, [&](const auto& connection) {
        return &connection->client->process() == &process || &connection->server->process() == &process;
    }));
}

std::string url_of(const Machine& machine, std::uint16_t port) {
    return "http://" + machine.address + ":" + std::to_string(port);
}

}  // namespace holdfast::world
