#include "shared/net/http_server.hpp"

#include <algorithm>
#include <boost/asio/as_tuple.hpp>
#include <boost/asio/dispatch.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <cctype>

#include "shared/base/environment.hpp"
#include "shared/base/task_group.hpp"
#include "shared/net/network.hpp"
#include "shared/net/server_connection.hpp"
#include "shared/net/server_tls.hpp"
#include "shared/net/unix_listener.hpp"
#include "shared/net/url.hpp"

namespace holdfast::net {
namespace asio = boost::asio;
using asio::ip::tcp;

namespace {

constexpr auto kToken = asio::as_tuple(asio::use_awaitable);
// After a failed accept (no file descriptors left, and none of ours to spare): until others have closed theirs.
constexpr Duration kAcceptPause = std::chrono::milliseconds{100};
// A client that asks one thing after another has the next request on its way when the server stops, and may not send it twice.
constexpr Duration kLastRequests = std::chrono::milliseconds{100};
constexpr std::string_view kBusy = "HTTP/1.1 503 Service Unavailable\r\ncontent-length: 0\r\nconnection: close\r\n\r\n";

std::string text_of(const tcp::endpoint& endpoint) {
    const std::string address = endpoint.address().to_string();
    const std::string port = std::to_string(endpoint.port());
    return endpoint.address().is_v6() ? "[" + address + "]:" + port : address + ":" + port;
}

std::string peer_of(const TcpSocket& socket) {
    boost::system::error_code error;
    const auto endpoint = socket.remote_endpoint(error);
    return error ? std::string{} : text_of(endpoint);
}

std::string peer_of(const UnixSocket& /*socket*/) { return std::string{kUnixPeer}; }

void prepare(TcpSocket& socket) {
    boost::system::error_code ignored;
    socket.set_option(tcp::no_delay{true}, ignored);
}

void prepare(UnixSocket& /*socket*/) {}

// Without waiting: a peer that does not take it is not worth more.
template <class Socket>
void refuse(Socket& socket) {
    boost::system::error_code ignored;
    socket.non_blocking(true, ignored);
    socket.write_some(asio::buffer(kBusy), ignored);
    socket.shutdown(Socket::shutdown_send, ignored);
    socket.close(ignored);
}

bool is_out_of_descriptors(const boost::system::error_code& error) {
    return error == asio::error::no_descriptors || error == boost::system::errc::too_many_files_open_in_system;
}

Task<void> run(std::unique_ptr<ServerConnection> connection) { co_await connection->run(); }

Error cannot_listen(const std::string& where, const boost::system::error_code& error) {
    std::string why = error.message();
    if (!why.empty()) why.front() = static_cast<char>(std::tolower(static_cast<unsigned char>(why.front())));
    return failure(ErrorCode::kIo, "cannot listen on " + where + ": " + why);
}

class SocketServer final : public Server, public std::enable_shared_from_this<SocketServer> {
public:
    SocketServer(Executor executor, Clock& clock, HttpServerOptions options, HttpHandler handler)
        : state_{std::make_shared<ServerState>(clock, std::move(options), std::move(handler))},
          acceptor_{executor},
          local_{executor},
          tasks_{std::make_shared<TaskGroup>(executor)} {}

    Result<void> listen(const std::string& address, std::uint16_t port) override;
    Result<void> listen_unix(const std::string& path) override;
    Result<void> reload_tls() override;
    [[nodiscard]] std::uint16_t port() const override;
    static Task<void> accept_tcp(std::shared_ptr<SocketServer> self) { return accept_all<TcpSocket>(self, self->acceptor_); }
    static Task<void> accept_unix(std::shared_ptr<SocketServer> self) {
        return accept_all<UnixSocket>(self, self->local_.acceptor());
    }
    static Task<void> stop(std::shared_ptr<SocketServer> self, SteadyTime deadline);
    Task<void> stop(SteadyTime deadline) override { return stop(shared_from_this(), deadline); }
    void close() override;

private:
    std::shared_ptr<ServerState> state_;
    tcp::acceptor acceptor_;
    UnixListener local_;
    std::shared_ptr<TaskGroup> tasks_;      // none after close()
    std::optional<WorkerPool> handshakes_;  // from the first TLS connection to close()

    boost::system::error_code bind(const tcp::endpoint& endpoint);
    template <class Socket, class Acceptor>
    static Task<void> accept_all(std::shared_ptr<SocketServer> self, Acceptor& acceptor);
    template <class Socket>
    void take(Socket socket);
    std::unique_ptr<ServerTransport> make_transport(TcpSocket socket);
    static std::unique_ptr<ServerTransport> make_transport(UnixSocket socket) {
        return make_plain_transport(std::move(socket));
    }
    void stop_accepting();
    void cut_all();
};

Result<void> SocketServer::listen(const std::string& address, std::uint16_t port) {
    boost::system::error_code error;
    const auto ip = asio::ip::make_address(address, error);
    if (error) return failure(ErrorCode::kInvalidArgument, "cannot listen on '" + address + "': not an IP address");
    HOLDFAST_TRY(reload_tls());
    const tcp::endpoint endpoint{ip, port};
    error = bind(endpoint);
    if (error) {
        boost::system::error_code ignored;
        acceptor_.close(ignored);
        return cannot_listen(text_of(endpoint), error);
    }
    tasks_->spawn("HTTP server", accept_tcp(shared_from_this()));
    return success();
}

Result<void> SocketServer::listen_unix(const std::string& path) {
    HOLDFAST_TRY(local_.open(path));
    tasks_->spawn("HTTP server on a Unix socket", accept_unix(shared_from_this()));
    return success();
}

Result<void> SocketServer::reload_tls() {
    if (!state_->options.tls) return success();
    HOLDFAST_TRY(state_->tls, make_tls_context(*state_->options.tls));
    for (ServerConnection* connection : state_->connections) connection->judge_anew();
    return success();
}

boost::system::error_code SocketServer::bind(const tcp::endpoint& endpoint) {
    boost::system::error_code error;
    acceptor_.open(endpoint.protocol(), error);
    if (!error) acceptor_.set_option(tcp::acceptor::reuse_address{true}, error);
    if (!error) acceptor_.bind(endpoint, error);
    if (!error) acceptor_.listen(tcp::acceptor::max_listen_connections, error);
    return error;
}

std::uint16_t SocketServer::port() const {
    boost::system::error_code error;
    const auto endpoint = acceptor_.local_endpoint(error);
    return error ? std::uint16_t{0} : endpoint.port();
}

// The acceptor is a part of `self`.
template <class Socket, class Acceptor>
Task<void> SocketServer::accept_all(std::shared_ptr<SocketServer> self, Acceptor& acceptor) {
    while (acceptor.is_open()) {
        Socket socket{acceptor.get_executor()};
        const auto [error] = co_await acceptor.async_accept(socket, kToken);
        if (!acceptor.is_open()) co_return;
        if (!error) {
            self->take(std::move(socket));
        } else if (!is_out_of_descriptors(error) || !self->state_->make_room()) {
            co_await sleep_for(self->state_->clock, kAcceptPause);
        }
    }
}

template <class Socket>
void SocketServer::take(Socket socket) {
    prepare(socket);
    if (state_->full() && !state_->make_room()) {
        refuse(socket);
        return;
    }
    std::string peer = peer_of(socket);
    auto connection = std::make_unique<ServerConnection>(state_, make_transport(std::move(socket)), std::move(peer));
    tasks_->spawn("HTTP connection", run(std::move(connection)));
}

std::unique_ptr<ServerTransport> SocketServer::make_transport(TcpSocket socket) {
    if (!state_->tls) return make_plain_transport(std::move(socket));
    if (!handshakes_) handshakes_.emplace(1);
    return make_tls_transport(std::move(socket), state_->tls, *handshakes_);
}

void SocketServer::stop_accepting() {
    boost::system::error_code ignored;
    acceptor_.close(ignored);
    local_.close();
}

void SocketServer::cut_all() {
    for (ServerConnection* connection : state_->connections) connection->cut();
}

Task<void> SocketServer::stop(std::shared_ptr<SocketServer> self, SteadyTime deadline) {
    const auto state = self->state_;
    state->stopping = true;
    self->stop_accepting();
    const SteadyTime now = state->clock.steady();
    const SteadyTime last_requests = std::min(deadline, now + kLastRequests);
    for (ServerConnection* connection : state->connections) {
        const bool once_more = last_requests > now && connection->may_ask_again(now - kLastRequests);
        state->last_requests = state->last_requests || once_more;
        if (!once_more) connection->cut_if_idle();
    }
    while (state->last_requests && !state->connections.empty()) {
        state->last_requests = co_await state->changed.wait_until(state->clock, last_requests);
    }
    state->last_requests = false;
    for (ServerConnection* connection : state->connections) connection->cut_if_idle();
    bool in_time = true;
    while (in_time && !state->connections.empty()) in_time = co_await state->changed.wait_until(state->clock, deadline);
    self->cut_all();
    if (self->tasks_) self->tasks_->cancel();
    while (!state->connections.empty()) co_await state->changed.wait();
}

void SocketServer::close() {
    state_->stopping = true;
    stop_accepting();
    cut_all();
    handshakes_.reset();
    // Asio defers a cancellation from outside the loop, and by then the task may be gone with the place where it is noted.
    if (tasks_) asio::dispatch(acceptor_.get_executor(), [tasks = std::move(tasks_)] { tasks->cancel(); });
    tasks_.reset();
}

}  // namespace

class HttpServer::Impl {
public:
    std::shared_ptr<Server> server;
};

HttpServer::HttpServer(Executor executor, Clock& clock, HttpServerOptions options, HttpHandler handler)
    : impl_{std::make_shared<Impl>()} {
    if (Network* network = current_environment().network()) {
        impl_->server = network->make_server(executor, std::move(options), std::move(handler));
    } else {
        impl_->server = std::make_shared<SocketServer>(std::move(executor), clock, std::move(options), std::move(handler));
    }
}

HttpServer::~HttpServer() { impl_->server->close(); }

Result<void> HttpServer::listen(const std::string& address, std::uint16_t port) { return impl_->server->listen(address, port); }

Result<void> HttpServer::listen_unix(const std::string& path) { return impl_->server->listen_unix(path); }

std::uint16_t HttpServer::port() const { return impl_->server->port(); }

Result<void> HttpServer::reload_tls() { return impl_->server->reload_tls(); }

Task<void> HttpServer::stop(SteadyTime deadline) { return impl_->server->stop(deadline); }

std::optional<std::string> ServerRequest::parameter(std::string_view name) const {
    std::string_view rest = query;
    while (!rest.empty()) {
        const std::string_view pair = rest.substr(0, rest.find('&'));
        rest.remove_prefix(std::min(pair.size() + 1, rest.size()));
        const auto equals = std::min(pair.find('='), pair.size());
        if (query_decode(pair.substr(0, equals)) == name) return query_decode(pair.substr(std::min(equals + 1, pair.size())));
    }
    return std::nullopt;
}

}  // namespace holdfast::net
