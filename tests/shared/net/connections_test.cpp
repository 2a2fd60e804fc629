// Goal: dead connections, changed addresses, slow resolvers and open streams cost the client as little as possible, with IP
// addresses and host names, with and without TLS. Method: our server on loopback, sockets that drop all packets, and a mock of
// getaddrinfo() for the name "peer.test".
#include <dlfcn.h>
#include <netdb.h>

#include <atomic>
#include <boost/asio/ip/tcp.hpp>
#include <filesystem>
#include <set>

#include "shared/base/notifier.hpp"
#include "tests/shared/net/tls_fixture.hpp"

namespace {

struct MockResolver {
    std::atomic<const char*> address{"127.0.0.1"};
    std::atomic<bool> blocked{false};
    std::atomic<int> running{0};
    std::atomic<int> error{0};
};

MockResolver& mock_resolver() {
    static MockResolver resolver;
    return resolver;
}

}  // namespace

// NOLINTNEXTLINE(readability-inconsistent-declaration-parameter-name): glibc's names are reserved
extern "C" int getaddrinfo(const char* name, const char* service, const addrinfo* hints, addrinfo** result) {
    const auto real = reinterpret_cast<decltype(&getaddrinfo)>(::dlsym(RTLD_NEXT, "getaddrinfo"));
    if (name == nullptr || std::string_view{name} != "peer.test") return real(name, service, hints, result);
    MockResolver& resolver = mock_resolver();
    ++resolver.running;
    resolver.blocked.wait(true);
    const int status = resolver.error != 0 ? resolver.error.load() : real(resolver.address, service, hints, result);
    --resolver.running;
    return status;
}

namespace holdfast::net {
namespace {

constexpr std::size_t kPoolSize = 16;

Task<Reply> respond_when_open(Notifier& changed, const bool& open, ServerRequest request) {
    while (!open) co_await changed.wait();
    co_return make_response(200, "text/plain", request.path);
}

Task<void> greet_and_idle(Clock& clock, StreamWriter& writer) {
    const bool sent = co_await writer.write("hello");
    if (sent) co_await sleep_for(clock, std::chrono::hours{1});
}

Task<Reply> idle_stream(Clock& clock) {
    StreamResponse response;
    response.head.status = 200;
    response.body = [&clock](StreamWriter& writer) { return greet_and_idle(clock, writer); };
    co_return response;
}

// Drops every packet that arrives on the accepted connections of `port`, as a router that lost its table would.
void drop_packets_of_open_connections(std::uint16_t port) {
    // Packets are sent with a lower TTL. Unlike a socket filter, this option needs no privileges on any kernel.
    const int minimum_ttl = 255;
    for (const auto& entry : std::filesystem::directory_iterator{"/proc/self/fd"}) {
        const int descriptor = std::stoi(entry.path().filename());
        sockaddr_in address{};
        socklen_t size = sizeof address;
        auto* generic = reinterpret_cast<sockaddr*>(&address);
        if (::getsockname(descriptor, generic, &size) != 0 || address.sin_family != AF_INET) continue;
        if (ntohs(address.sin_port) != port || ::getpeername(descriptor, generic, &size) != 0) continue;
        ASSERT_EQ(::setsockopt(descriptor, IPPROTO_IP, IP_MINTTL, &minimum_ttl, sizeof minimum_ttl), 0);
    }
}

struct ConnectionsFixture : TlsTest {
    std::string host{"peer.test"};
    std::set<std::string> peers;
    std::set<std::string> ignored_peers;
    bool gate_open{true};
    Notifier gate_changed;
    std::size_t streams_open{0};
    std::size_t streams_ended{0};

    ConnectionsFixture() {
        write_leaf("server", ca, {.hosts = "IP:127.0.0.1,DNS:localhost,DNS:peer.test"});
        mock_resolver().address = "127.0.0.1";
        mock_resolver().error = 0;
    }
    ~ConnectionsFixture() override {
        cancel(group);
        if (server) stop_server();
    }

    Task<Reply> handle(ServerRequest request) {
        peers.insert(request.peer);
        if (request.path == "/stream") return idle_stream(clock);
        if (ignored_peers.contains(request.peer)) return hang(clock)(request);
        return respond_when_open(gate_changed, gate_open, std::move(request));
    }
    void listen(const std::string& address = "127.0.0.1") {
        HttpServerOptions options;
        if (scheme == "https") options.tls = files("ca", "server");
        server.emplace(io.get_executor(), clock, options, [this](ServerRequest request) { return handle(std::move(request)); });
        ASSERT_TRUE(server->listen(address, port).has_value());
        port = server->port();
        if (!client) start_client_as("ca", "client");
    }
    [[nodiscard]] HttpRequest request(const std::string& path, const std::string& method = "GET") const {
        return {method, scheme + "://" + host + ":" + std::to_string(port) + path, {}, ""};
    }
    void set_gate(bool open) {
        gate_open = open;
        gate_changed.notify_all();
    }
    void fill_pool() {
        peers.clear();
        set_gate(false);
        std::vector<std::optional<Result<HttpResponse>>> results(kPoolSize);
        for (auto& result : results) group.spawn("call", store(client->send(request("/"), clock.steady() + kLong), result));
        EXPECT_TRUE(run_until([&] { return peers.size() == kPoolSize; }));
        set_gate(true);
        for (const auto& result : results) EXPECT_TRUE(run_until([&] { return result.has_value(); }) && result->has_value());
    }
    Task<void> follow_stream() {
        HttpRequest stream = request("/stream");
        std::function<bool(std::string_view)> on_data = [this](std::string_view) { return ++streams_open > 0; };
        const Result<void> ended = co_await client->stream(std::move(stream), std::chrono::hours{1}, std::move(on_data));
        if (!ended && ended.error().code == ErrorCode::kUnavailable) ++streams_ended;
    }
    void release_resolver() {
        mock_resolver().blocked = false;
        mock_resolver().blocked.notify_all();
        EXPECT_TRUE(run_until([] { return mock_resolver().running == 0; }));
    }
    // Closes the connections, and lets the known address become due for another lookup.
    void restart_server(const std::string& address = "127.0.0.1") {
        stop_server();
        listen(address);
        turn_for(milliseconds{1100});
    }
    void expect_success(HttpRequest message) {
        const auto response = send(std::move(message));
        EXPECT_TRUE(response.has_value()) << response.error().message;
    }
    void expect_failure(HttpRequest message, Duration allowed, ErrorCode code) {
        const auto response = send(std::move(message), allowed);
        ASSERT_FALSE(response.has_value());
        EXPECT_EQ(response.error().code, code) << response.error().message;
    }
};

struct ConnectionsTest : ConnectionsFixture, ::testing::WithParamInterface<std::tuple<std::string, std::string>> {
    ConnectionsTest() { std::tie(scheme, host) = GetParam(); }
};

INSTANTIATE_TEST_SUITE_P(Origins, ConnectionsTest,
                         ::testing::Combine(::testing::Values("http", "https"),
                                            ::testing::Values("127.0.0.1", "localhost", "peer.test")));

TEST_P(ConnectionsTest, ConnectionsAreReused) {
    listen();
    fill_pool();
    const std::set<std::string> first = peers;
    fill_pool();
    EXPECT_EQ(peers, first);
}

TEST_P(ConnectionsTest, SilentPool_CostsOneTimeout) {
    listen();
    fill_pool();
    ignored_peers = peers;
    expect_failure(request("/", "POST"), milliseconds{50}, ErrorCode::kTimeout);
    fill_pool();
}

TEST_P(ConnectionsTest, StoppedServer_IsNobodyThere_DespiteIdleConnections) {
    listen();
    fill_pool();
    server.reset();
    turn_for(milliseconds{10});
    expect_failure(request("/"), kLong, ErrorCode::kNobodyThere);
    listen();
    expect_success(request("/"));
}

TEST_P(ConnectionsTest, RepeatedServerRestarts_FailNoRequest) {
    for (int i = 0; i < 12; ++i) {
        listen();
        expect_success(request("/", "POST"));
        stop_server();
    }
}

TEST_P(ConnectionsTest, Streams_DoNotCountTowardsTheConnectionLimit) {
    listen();
    for (std::size_t i = 0; i <= kPoolSize; ++i) group.spawn("stream", follow_stream());
    EXPECT_TRUE(run_until([&] { return streams_open == kPoolSize + 1; }));
    fill_pool();
}

TEST_P(ConnectionsTest, FirstRequestTimesOut_ItsConnectionServesTheNext) {
    HttpClientOptions options;
    options.tls = files("ca", "client");
    options.connections_per_host_max = 1;
    start_client(options);
    listen();
    set_gate(false);
    expect_failure(request("/"), milliseconds{100}, ErrorCode::kTimeout);
    EXPECT_TRUE(run_until([&] { return !peers.empty(); }));
    set_gate(true);
    expect_success(request("/"));
    EXPECT_EQ(peers.size(), 1U);
}

TEST_F(ConnectionsFixture, ServerClosesOnEveryReuse_EveryRequestIsResent) {
    scheme = "http";
    start_server([this](ServerRequest message) {
        if (peers.insert(message.peer).second) return echo_path(std::move(message));
        return []() -> Task<Reply> { co_return DropConnection{}; }();
    });
    for (int i = 0; i < 20; ++i) expect_success(request("/", "POST"));
}

TEST_F(ConnectionsFixture, PacketsVanish_RequestIsResentAndStreamEnds) {
    listen();
    fill_pool();
    group.spawn("stream", follow_stream());
    ASSERT_TRUE(run_until([&] { return streams_open == 1; }));
    drop_packets_of_open_connections(port);
    expect_success(request("/", "POST"));
    EXPECT_TRUE(run_until([&] { return streams_ended == 1; }));
    fill_pool();
}

TEST_F(ConnectionsFixture, ChangedAddress_IsResolvedAgain) {
    listen();
    expect_success(request("/"));
    mock_resolver().address = "127.0.0.2";
    restart_server("127.0.0.2");
    expect_success(request("/"));
}

TEST_F(ConnectionsFixture, HangingResolver_TheLastKnownAddressIsUsed) {
    listen();
    expect_success(request("/"));
    mock_resolver().blocked = true;
    restart_server();
    expect_success(request("/"));
    group.spawn("stream", follow_stream());
    EXPECT_TRUE(run_until([&] { return streams_open == 1; }));
    EXPECT_EQ(mock_resolver().running, 1);
    release_resolver();
}

TEST_F(ConnectionsFixture, SlowLookup_OutlivesItsRequest_AndServesTheNext) {
    listen();
    mock_resolver().blocked = true;
    expect_failure(request("/", "POST"), milliseconds{50}, ErrorCode::kTimeout);
    EXPECT_TRUE(run_until([] { return mock_resolver().running == 1; }));
    release_resolver();
    mock_resolver().blocked = true;
    expect_success(request("/", "POST"));
    release_resolver();
}

TEST_F(ConnectionsFixture, AnAddressOutlastsFailingNameServers_ButNotTheRemovalOfItsName) {
    listen();
    expect_success(request("/"));
    mock_resolver().error = EAI_AGAIN;
    restart_server();
    expect_success(request("/"));
    mock_resolver().error = EAI_NONAME;
    restart_server();
    expect_failure(request("/"), kLong, ErrorCode::kUnavailable);
}

TEST_F(ConnectionsFixture, HangingResolver_DoesNotBlockTheLoop) {
    listen();
    MockResolver& resolver = mock_resolver();
    resolver.blocked = true;
    expect_failure(request("/", "POST"), milliseconds{50}, ErrorCode::kTimeout);
    EXPECT_TRUE(run_until([&] { return resolver.running == 1; }));
    EXPECT_TRUE(get("/").has_value());
    client.reset();
    resolver.blocked = false;
    resolver.blocked.notify_all();
    EXPECT_TRUE(run_until([&] { return resolver.running == 0; }));
}

TEST_F(ConnectionsFixture, ConnectTimeout_AppliesToEachRoundTrip) {
    const boost::asio::ip::tcp::acceptor silent{io, {boost::asio::ip::address_v4::loopback(), 0}};
    port = silent.local_endpoint().port();
    HttpClientOptions options;
    options.tls = files("ca", "client");
    options.connect_timeout = milliseconds{50};
    start_client(options);
    const auto response = send(request("/"));
    ASSERT_FALSE(response.has_value());
    EXPECT_EQ(response.error().code, ErrorCode::kUnavailable);
    EXPECT_TRUE(response.error().message.ends_with("no connection within 200 ms")) << response.error().message;
}

TEST_F(ConnectionsFixture, QueuedRequestTimesOut_LaterOnesStillRun) {
    HttpClientOptions options;
    options.tls = files("ca", "client");
    options.connections_per_host_max = 1;
    start_client(options);
    listen();
    set_gate(false);
    std::optional<Result<HttpResponse>> first;
    group.spawn("first", store(client->send(request("/"), clock.steady() + kLong), first));
    ASSERT_TRUE(run_until([&] { return !peers.empty(); }));
    expect_failure(request("/"), milliseconds{20}, ErrorCode::kTimeout);
    set_gate(true);
    expect_success(request("/"));
    EXPECT_TRUE(first && first->has_value());
    EXPECT_EQ(peers.size(), 1U);
}

TEST_F(ConnectionsFixture, LongResponseHeader_FailsAtMostItsOwnRequest) {
    scheme = "http";
    start_server([](ServerRequest message) -> Task<Reply> {
        HttpResponse response = make_response(200, "text/plain", "");
        response.headers.push_back(Header{"x-long", std::string(std::stoul(message.path.substr(1)), 'a')});
        co_return response;
    });
    const auto response = get("/70000");
    ASSERT_TRUE(response.has_value()) << response.error().message;
    EXPECT_EQ(find_header(response.value().headers, "x-long").value_or("").size(), 70'000U);
    expect_failure(request("/200000"), kLong, ErrorCode::kMalformed);
    expect_success(request("/1"));
}

}  // namespace
}  // namespace holdfast::net
