// The simulated HTTP server.
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <utility>

#include "shared/net/certificates.hpp"
#include "tests/world/os/network_impl.hpp"
#include "tests/world/os/system.hpp"

namespace holdfast::world {

namespace {

bool is_any_address(const std::string& address) { return address == "0.0.0.0" || address == "::"; }

}  // namespace

// What is written while the link is cut is lost.
class SimulatedServer::Writer final : public net::StreamWriter {
public:
    Writer(Network::Impl& network, std::shared_ptr<Exchange> exchange) : network_{network}, exchange_{std::move(exchange)} {}

    Task<bool> write(std::string data) override {
        send([data = std::move(data)](Exchange& exchange) {
            if (exchange.response) exchange.response->body += data;
        });
        co_return !exchange_->connection->closed;
    }

    void send(std::function<void(Exchange&)> change) {
        const Connection& connection = *exchange_->connection;
        if (connection.closed || !network_.connected(connection)) return;
        connection.client->post(network_.one_way(connection), [exchange = exchange_, change = std::move(change)] {
            change(*exchange);
            exchange->changed.notify_all();
        });
    }

private:
    Network::Impl& network_;
    std::shared_ptr<Exchange> exchange_;
};

SimulatedServer::SimulatedServer(Network::Impl& network, std::shared_ptr<Loop> loop, net::HttpServerOptions options,
                                 net::HttpHandler handler)
    : network_{network},
      loop_{std::move(loop)},
      options_{std::move(options)},
      handler_{std::move(handler)},
      tasks_{std::make_unique<TaskGroup>(loop_->io()->get_executor())} {}

Result<void> SimulatedServer::listen(const std::string& address, std::uint16_t port) {
    HOLDFAST_TRY(reload_tls());
    const std::size_t machine = process().machine().index;
    if (!process().machine().has_address && address == process().machine().address) {
        return failure(ErrorCode::kIo,
                       "cannot listen on " + address + ":" + std::to_string(port) + ": cannot assign requested address");
    }
    if (port == 0) port = ++network_.last_listening_port;
    const bool used = std::ranges::any_of(network_.listeners, [&](const auto& listener) {
        const auto& [its_machine, its_port, its_address] = listener.first;
        return its_machine == machine && its_port == port &&
               (its_address == address || is_any_address(its_address) || is_any_address(address));
    });
    if (used)
        return failure(ErrorCode::kIo, "cannot listen on " + address + ":" + std::to_string(port) + ": address already in use");
    start_listening({machine, port, address});
    port_ = port;
    return success();
}

// The file is real, because commands look for it.
Result<void> SimulatedServer::listen_unix(const std::string& path) {
    const std::string cannot = "cannot listen on the Unix socket " + path + ": ";
    if (network_.listeners.contains({0, 0, path}))
        return failure(ErrorCode::kIo, cannot + "another process is listening on it");
    std::error_code error;
    if (std::filesystem::is_socket(path, error)) ::unlink(path.c_str());
    if (::mknod(path.c_str(), S_IFSOCK | S_IRUSR | S_IWUSR, 0) != 0) {
        return failure(ErrorCode::kIo, cannot + std::generic_category().message(errno));
    }
    start_listening({0, 0, path});
    socket_path_ = path;
    return success();
}

Result<void> SimulatedServer::reload_tls() {
    if (!options_.tls) return success();
    const Result<WallTime> expiry = net::certificate_expiry(options_.tls->certificate_file);
    if (!expiry) return failure(ErrorCode::kInvalidArgument, expiry.error().message);
    return success();
}

void SimulatedServer::start_listening(const Network::Impl::Address& address) {
    network_.listeners[address] = shared_from_this();
    listening_ = boost::asio::require(loop_->io()->get_executor(), boost::asio::execution::outstanding_work_t::tracked);
}

void SimulatedServer::stop_listening() {
    listening_ = {};
    stopping_ = true;
    port_ = 0;
    std::erase_if(network_.listeners, [this](const auto& listener) { return listener.second.get() == this; });
    if (!socket_path_.empty()) ::unlink(std::exchange(socket_path_, {}).c_str());
}

Task<void> SimulatedServer::stop(SteadyTime deadline) {
    const std::shared_ptr<SimulatedServer> self = shared_from_this();
    stop_listening();
    for (bool in_time = true;;) {
        bool serving = false;
        for (const std::shared_ptr<Connection>& connection : std::list{network_.connections}) {
            if (connection->server != self) continue;
            if (connection->serving && in_time) {
                serving = true;
            } else {
                network_.close(connection);
            }
        }
        if (!serving) break;
        in_time = co_await served_.wait_until(*loop_, deadline);
    }
    if (!tasks_) co_return;
    tasks_->cancel();
    co_await tasks_->join();
}

void SimulatedServer::close() {
    stop_listening();
    for (const std::shared_ptr<Connection>& connection : std::list{network_.connections}) {
        if (connection->server.get() == this) network_.close(connection);
    }
    tasks_.reset();
}

void SimulatedServer::receive(const std::shared_ptr<Exchange>& exchange, Duration delay, bool handshake) {
    loop_->post(delay, [self = shared_from_this(), exchange, handshake] {
        // A client that gave up during the handshake has sent nothing.
        if (self->stopping_ || (handshake && exchange->connection->closed)) return;
        exchange->connection->serving = true;
        self->tasks_->spawn("request", self->serve(exchange, self));
    });
}

void SimulatedServer::notice_closed(const std::string& peer, Duration delay) {
    if (stopping_ || !options_.on_closed) return;
    loop_->post(delay, [self = shared_from_this(), peer] {
        if (!self->stopping_) self->options_.on_closed(peer);
    });
}

// NOLINTNEXTLINE(performance-unnecessary-value-param)
Task<void> SimulatedServer::serve(std::shared_ptr<Exchange> exchange, std::shared_ptr<SimulatedServer> /*keep_alive*/) {
    const std::shared_ptr<Connection> connection = exchange->connection;
    net::ServerRequest& request = exchange->request;
    const bool head_only = request.message.method == "HEAD";
    const std::size_t bytes_max =
        options_.body_bytes_max_of ? options_.body_bytes_max_of(request.path) : options_.body_bytes_max;
    net::Reply reply;
    if (request.message.body.size() > bytes_max) {
        reply = net::make_error(413, "the request body is larger than " + std::to_string(bytes_max) + " bytes");
    } else {
        reply = co_await handler_(std::move(request));
    }
    if (auto* stream = std::get_if<net::StreamResponse>(&reply)) {
        Writer writer{network_, exchange};
        writer.send([head = stream->head](Exchange& received) { received.response = head; });
        if (!head_only) co_await stream->body(writer);
        writer.send([](Exchange& received) {
            received.response ? received.finish(success())
                              : received.finish(failure(ErrorCode::kMalformed, "no response header"));
        });
    } else if (auto* response = std::get_if<net::HttpResponse>(&reply)) {
        const std::optional<Duration> delay = network_.transit(*connection, false);
        if (head_only) response->body.clear();
        if (delay && !connection->closed) {
            connection->client->post(*delay, [exchange, sent = std::move(*response)]() mutable {
                exchange->response = std::move(sent);
                exchange->finish(success());
            });
        }
    } else {
        network_.close(connection);
    }
    connection->serving = false;
    served_.notify_all();
}

}  // namespace holdfast::world
