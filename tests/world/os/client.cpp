// The simulated HTTP client. Its errors and its use of connections follow shared/net/http_client_curl.cpp.
#include <algorithm>
#include <cerrno>
#include <utility>

#include "shared/base/base64.hpp"
#include "shared/base/file.hpp"
#include "shared/base/text.hpp"
#include "shared/net/certificates.hpp"
#include "shared/net/failures.hpp"
#include "shared/net/url.hpp"
#include "tests/shared/net/flatten.hpp"
#include "tests/world/os/network_impl.hpp"
#include "tests/world/os/system.hpp"

namespace holdfast::world {

namespace {

// TCP and TLS 1.3.
constexpr int kHandshakeRoundTrips = 2;
// As for an https URL.
constexpr int kConnectTimeouts = 3;

// What the server reads. Returns the URL's scheme and authority.
std::string make_server_request(net::HttpRequest request, const std::string& user_agent, net::ServerRequest& received) {
    const std::size_t authority = request.url.find("://") + 3;
    const std::size_t target = std::min(request.url.find_first_of("/?#", authority), request.url.size());
    std::string origin = request.url.substr(0, target);
    const std::size_t at = origin.rfind('@');
    for (net::Header& header : request.headers) header.name = lower(header.name);
    const auto add = [&request](const char* name, std::string value) {
        if (!net::find_header(request.headers, name)) request.headers.push_back({name, std::move(value)});
    };
    add("host", origin.substr(at == std::string::npos ? authority : at + 1));
    add("user-agent", user_agent);
    add("accept", "*/*");
    if (at != std::string::npos) {
        add("authorization", "Basic " + to_base64(net::percent_decode(origin.substr(authority, at - authority)).value_or("")));
    }
    request.url.erase(0, target);
    if (!request.url.starts_with('/')) request.url.insert(0, "/");
    const std::size_t query = request.url.find('?');
    received.path = net::percent_decode(std::string_view{request.url}.substr(0, query)).value_or("");
    if (query != std::string::npos) received.query = request.url.substr(query + 1);
    net::flatten(request);
    received.message = std::move(request);
    return origin;
}

// Outlives its client while requests are under way.
class Pool : public std::enable_shared_from_this<Pool> {
public:
    Pool(Network::Impl& network, std::shared_ptr<Loop> loop, net::HttpClientOptions options)
        : network_{network}, loop_{std::move(loop)}, options_{std::move(options)} {}

    // Without `on_data`, the response must be complete by the deadline. With it, the deadline is renewed by `patience` whenever
    // data arrives.
    Task<Result<net::HttpResponse>> transfer(net::HttpRequest request, Duration patience,
                                             std::function<bool(std::string_view)> on_data, std::shared_ptr<Pool> keep_alive);
    void close();

    [[nodiscard]] SteadyTime steady() const { return loop_->steady(); }

private:
    using Idle = std::list<std::shared_ptr<Connection>>;

    // A transfer that is aborted, by a timeout or a cancellation, closes its connection.
    struct Transfer {
        Pool& pool;
        std::shared_ptr<Exchange> exchange{std::make_shared<Exchange>()};
        Idle* idle{nullptr};
        bool keep_connection{false};

        ~Transfer() {
            pool.active_.remove(exchange);
            if (!exchange->outcome) exchange->outcome = failure(ErrorCode::kCancelled, "");
            if (exchange->connection && !keep_connection) pool.network_.close(exchange->connection);
        }
    };

    Network::Impl& network_;
    std::shared_ptr<Loop> loop_;
    net::HttpClientOptions options_;
    std::map<std::string, Idle> idle_;  // by origin
    std::list<std::shared_ptr<Exchange>> active_;
    bool closed_{false};

    [[nodiscard]] Time now() const { return network_.system.now(); }
    Result<void> begin(net::HttpRequest request, Transfer& transfer);
    Result<void> connect(const std::string& origin, Connection& connection);
    Result<std::string> common_name();
    void on_timeout(Transfer& transfer, bool is_get, Time begun);
};

// NOLINTNEXTLINE(performance-unnecessary-value-param)
Task<Result<net::HttpResponse>> Pool::transfer(net::HttpRequest request, Duration patience,
                                               std::function<bool(std::string_view)> on_data,
                                               std::shared_ptr<Pool> /*keep_alive*/) {
    const net::HttpRequest shown{request.method, request.url, {}, {}};
    if (closed_) co_return net::request_failure(shown, ErrorCode::kCancelled, "the client was closed");
    if (patience <= Duration::zero()) {
        co_return net::request_failure(shown, ErrorCode::kTimeout, "the deadline passed before the request was sent");
    }
    const Time begun = now();
    Transfer transfer{*this};
    Exchange& exchange = *transfer.exchange;
    if (const Result<void> sent = begin(std::move(request), transfer); !sent) {
        co_return net::request_failure(shown, sent.error().code, sent.error().message);
    }
    for (SteadyTime deadline = steady() + patience; !exchange.outcome;) {
        const bool in_time = co_await exchange.changed.wait_until(*loop_, deadline);
        if (!on_data && exchange.response && exchange.response->body.size() > options_.response_bytes_max) {
            co_return net::request_failure(shown, ErrorCode::kMalformed, net::larger_than(options_.response_bytes_max));
        }
        if (on_data && exchange.response && exchange.response->status >= 300) {
            const int status = exchange.response->status;
            Error error = net::request_failure(shown, status / 100 == 4 ? ErrorCode::kRefused : ErrorCode::kUnavailable,
                                               "responded with status " + std::to_string(status));
            error.http_status = status;
            co_return error;
        }
        if (on_data && exchange.response && !exchange.response->body.empty()) {
            if (!on_data(std::exchange(exchange.response->body, {}))) co_return *exchange.response;
            deadline = steady() + patience;
        } else if (!in_time && !exchange.outcome) {
            if (on_data) co_return net::request_failure(shown, ErrorCode::kTimeout, net::no_data_within(patience));
            on_timeout(transfer, shown.method == "GET", begun);
            co_return net::request_failure(shown, ErrorCode::kTimeout, net::no_response_within(patience));
        }
    }
    if (!*exchange.outcome)
        co_return net::request_failure(shown, exchange.outcome->error().code, exchange.outcome->error().message);
    transfer.keep_connection = !closed_;
    exchange.connection->last_used = now();
    if (!closed_) transfer.idle->push_back(exchange.connection);
    co_return std::move(*exchange.response);
}

Result<void> Pool::begin(net::HttpRequest request, Transfer& transfer) {
    HOLDFAST_TRY(net::check_url(request.url));
    const std::shared_ptr<Exchange>& exchange = transfer.exchange;
    active_.push_back(exchange);
    const std::string origin = make_server_request(std::move(request), options_.user_agent, exchange->request);
    Idle& idle = idle_[origin];
    transfer.idle = &idle;
    std::erase_if(idle, [](const auto& connection) { return connection->closed; });
    const bool handshake = idle.empty();
    if (handshake) {
        Machine& own = loop_->process().machine();
        Machine* destination = options_.unix_socket.empty() ? network_.system.network().machine_of(origin, own) : &own;
        if (destination == nullptr) return failure(ErrorCode::kUnavailable, "Could not resolve host: " + net::host_of(origin));
        exchange->connection = std::make_shared<Connection>(Connection{loop_, destination});
    } else {
        exchange->connection = std::move(idle.front());
        idle.pop_front();
    }
    Connection& connection = *exchange->connection;
    connection.exchange = exchange;
    if (handshake) {
        const Duration round_trip = 2 * network_.one_way(connection);
        if (const Result<void> connected = connect(origin, connection); !connected) {
            loop_->post(network_.connected(connection) ? round_trip : kConnectTimeouts * options_.connect_timeout,
                        [exchange, connected] { exchange->finish(connected); });
            return success();
        }
        connection.ready = now() + kHandshakeRoundTrips * round_trip;
        network_.connections.push_back(exchange->connection);
    }
    exchange->request.peer = connection.peer;
    exchange->request.common_name = connection.common_name;
    if (const std::optional<Duration> delay = network_.transit(connection, true)) {
        connection.server->receive(exchange, *delay + (handshake ? connection.ready - now() : Duration{}), handshake);
    }
    return success();
}

Result<void> Pool::connect(const std::string& origin, Connection& connection) {
    if (!network_.connected(connection)) {
        return failure(ErrorCode::kUnavailable, net::no_connection_within(kConnectTimeouts * options_.connect_timeout));
    }
    const Error refused = failure(ErrorCode::kNobodyThere, net::no_connection(ECONNREFUSED));
    if (!options_.unix_socket.empty()) {
        const auto found = network_.listeners.find({0, 0, options_.unix_socket});
        if (found == network_.listeners.end()) return refused;
        connection.server = found->second;
        connection.peer = net::kUnixPeer;
        return success();
    }
    std::string address = net::host_of(origin);
    if (address == "localhost") address = "127.0.0.1";
    if (!address.starts_with("127.") && address != "::1") address = connection.destination->address;
    std::shared_ptr<SimulatedServer> server = network_.find_listener(*connection.destination, net::port_of(origin), address);
    if (!server) return refused;
    const std::optional<net::TlsFiles>& tls = server->options().tls;
    if (tls.has_value() != origin.starts_with("https")) return failure(ErrorCode::kUnavailable, "only one side uses TLS");
    if (tls && !tls->ca_file.empty()) {
        HOLDFAST_TRY(connection.common_name, common_name());
    }
    connection.peer = (address == connection.destination->address ? connection.source().address : "127.0.0.1") + ":" +
                      std::to_string(++network_.last_client_port);
    connection.server = std::move(server);
    return success();
}

Result<std::string> Pool::common_name() {
    const Result<std::string> pem = read_file(options_.tls.certificate_file, 1U << 20U);
    if (!pem) return failure(ErrorCode::kUnavailable, "the server requires a client certificate");
    std::string& name = network_.common_names[pem.value()];
    if (!name.empty()) return name;
    const Result<net::CertificateFace> certificate = net::look_at_certificate(pem.value());
    if (!certificate) return failure(ErrorCode::kUnavailable, certificate.error().message);
    return name = certificate.value().common_name;
}

// A GET that is still opening its connection finishes and leaves it in the pool. Silence on a reused connection closes those
// that have been idle since.
void Pool::on_timeout(Transfer& transfer, bool is_get, Time begun) {
    const std::shared_ptr<Connection> connection = transfer.exchange->connection;
    if (!connection->server) return;
    if (is_get && now() < connection->ready) {
        transfer.keep_connection = true;
        loop_->post(connection->ready + 2 * network_.one_way(*connection) - now(),
                    [self = shared_from_this(), idle = transfer.idle, connection] {
                        self->closed_ ? self->network_.close(connection) : idle->push_back(connection);
                    });
    } else if (connection->ready <= begun) {
        for (const std::shared_ptr<Connection>& idle : *transfer.idle) {
            if (idle->last_used <= begun) network_.close(idle);
        }
    }
}

void Pool::close() {
    closed_ = true;
    for (const std::shared_ptr<Exchange>& exchange : active_)
        exchange->finish(failure(ErrorCode::kCancelled, "the client was closed"));
    for (auto& [origin, idle] : idle_) {
        for (const std::shared_ptr<Connection>& connection : std::exchange(idle, {})) network_.close(connection);
    }
}

Task<Result<void>> discard_response(Task<Result<net::HttpResponse>> transfer) {
    const Result<net::HttpResponse> response = co_await std::move(transfer);
    if (!response) co_return response.error();
    co_return success();
}

class SimulatedClient final : public net::HttpClient {
public:
    explicit SimulatedClient(std::shared_ptr<Pool> pool) : pool_{std::move(pool)} {}
    ~SimulatedClient() override { pool_->close(); }

    Task<Result<net::HttpResponse>> send(net::HttpRequest request, SteadyTime deadline) override {
        return pool_->transfer(std::move(request), deadline - pool_->steady(), nullptr, pool_);
    }
    Task<Result<void>> stream(net::HttpRequest request, Duration silence_max,
                              std::function<bool(std::string_view)> on_data) override {
        return discard_response(pool_->transfer(std::move(request), silence_max, std::move(on_data), pool_));
    }

private:
    std::shared_ptr<Pool> pool_;
};

}  // namespace

std::unique_ptr<net::HttpClient> make_simulated_client(Network::Impl& network, std::shared_ptr<Loop> loop,
                                                       const net::HttpClientOptions& options) {
    return std::make_unique<SimulatedClient>(std::make_shared<Pool>(network, std::move(loop), options));
}

}  // namespace holdfast::world
