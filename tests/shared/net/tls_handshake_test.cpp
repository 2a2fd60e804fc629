// Goal: a slow TLS handshake does not block the I/O thread, and its connection can be closed at any time. Method: a real client
// connects while the only worker thread is held.
#include <future>

#include "shared/net/server_tls.hpp"
#include "tests/shared/net/tls_fixture.hpp"

namespace holdfast::net {
namespace {

using boost::asio::ip::tcp;

struct TlsHandshakeTest : TlsTest {
    tcp::acceptor acceptor{io, {boost::asio::ip::address_v4::loopback(), 0}};
    std::unique_ptr<ServerTransport> transport;
    std::optional<Result<HttpResponse>> response;
    std::optional<bool> opened;
    WorkerPool workers{1};
    std::promise<void> release;

    void SetUp() override {
        workers.start([released = release.get_future().share()] { released.wait(); });
        port = acceptor.local_endpoint().port();
        start_client_as("ca", "client");
        group.spawn("client", store(client->send({"GET", url("/"), {}, {}}, clock.steady() + kLong), response));
        TcpSocket socket{io};
        acceptor.non_blocking(true);
        ASSERT_TRUE(run_until([&] {
            boost::system::error_code ignored;
            if (!socket.is_open()) acceptor.accept(socket, ignored);
            return socket.is_open() && socket.available() > 0;
        }));
        transport = make_tls_transport(std::move(socket), make_tls_context(files("ca", "server")).value(), workers);
        group.spawn("server", store(transport->open(), opened));
        turn_for(milliseconds{200});
    }
};

TEST_F(TlsHandshakeTest, RunsOnTheWorker) {
    EXPECT_EQ(opened, std::nullopt);
    release.set_value();
    ASSERT_TRUE(run_until([&] { return opened.has_value(); }));
    EXPECT_EQ(opened, true);
    EXPECT_EQ(transport->common_name(), "client");
}

TEST_F(TlsHandshakeTest, AQueuedConnectionClosesWithoutWaitingForTheWorker) {
    transport->cut();
    EXPECT_TRUE(run_until([&] { return response.has_value(); }));
    release.set_value();
    ASSERT_TRUE(run_until([&] { return opened.has_value(); }));
    EXPECT_EQ(opened, false);
    EXPECT_EQ(transport->refusal(), "");
}

TEST_F(TlsTest, ADestroyedServerReportsNoMoreFailedHandshakes) {
    start_tls_server("ca");
    start_client_as("ca", "foreign");
    std::vector<std::optional<Result<HttpResponse>>> responses(20);
    for (auto& response : responses) {
        group.spawn("client", store(client->send({"GET", url("/"), {}, {}}, clock.steady() + kLong), response));
    }
    ASSERT_TRUE(run_until([&] { return !refused.empty(); }));
    server.reset();
    const std::size_t before = refused.size();
    ASSERT_TRUE(run_until([&] { return group.size() == 0; }));
    EXPECT_EQ(refused.size(), before);
}

}  // namespace
}  // namespace holdfast::net
