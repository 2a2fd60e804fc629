// Goal: nodes complete a ceremony over HTTP; unknown senders and other plans are rejected.
#include "distributed/dkg/dkg_transport.hpp"

#include <gmock/gmock.h>

#include <boost/asio/ip/tcp.hpp>
#include <deque>

#include "tests/distributed/dkg/participants.hpp"
#include "tests/shared/net/net_fixture.hpp"

namespace holdfast::distributed {
namespace {

constexpr std::size_t kNodes = 3;

struct DkgTransports : net::NetTest {
    SystemRandom random;
    std::uint16_t first_port{free_ports()};
    const Participants all{kNodes, 2, 1, first_port};
    std::deque<Ceremony> ceremonies;
    std::deque<DkgTransport> transports;

    ~DkgTransports() override {
        for (DkgTransport& transport : transports) run(transport.stop());
    }
    // Returns the first of kNodes consecutive free ports.
    std::uint16_t free_ports() {
        using boost::asio::ip::tcp;
        while (true) {
            const auto first = static_cast<std::uint16_t>(20'000 + random.below(10'000));
            boost::system::error_code error;
            for (std::uint16_t i = 0; i < kNodes && !error; ++i) {
                tcp::acceptor probe{io, tcp::v4()};
                probe.bind({boost::asio::ip::make_address("127.0.0.1"), static_cast<std::uint16_t>(first + i)}, error);
            }
            if (!error) return first;
        }
    }
    DkgTransport& start(std::size_t node) {
        Ceremony& ceremony = ceremonies.emplace_back(all.plan, nullptr, node, all.secrets_of(node), random);
        DkgTransport& transport =
            transports.emplace_back(io.get_executor(), clock, all.plan, node, ceremony, net::TlsFiles{},
                                    [](const std::string& /*message*/) -> Result<void> { return success(); });
        const auto started = transport.start();
        EXPECT_TRUE(started) << started.error().message;
        return transport;
    }
    int status_of(const std::string& method, const std::string& path, std::string body) {
        if (!client) start_client();
        net::HttpRequest request;
        request.method = method;
        request.url = all.plan.nodes[0].link.urls.front() + path;
        request.body = std::move(body);
        const auto response = run(client->send(std::move(request), clock.steady() + net::kLong));
        return response ? response.value().status : 0;
    }
    [[nodiscard]] std::string packet(std::uint16_t from) const {
        return write_ceremony_packet({plan_hash(all.plan), from, {}, {}});
    }
};

TEST_F(DkgTransports, WithoutTls_WebPagesAreRefused) {
    start(0);
    start_client();
    const std::string address = all.plan.nodes[0].link.urls.front() + kCeremonyPath;
    EXPECT_EQ(send({"POST", address, {{"origin", "https://site.example"}}, packet(1)}).value().status, 403);
    EXPECT_EQ(send({"POST", address, {}, packet(1)}).value().status, 200);
}

TEST_F(DkgTransports, CompletedCeremony_AllNodesHaveTheSameLock) {
    for (std::size_t node = 0; node < kNodes; ++node) start(node);
    EXPECT_TRUE(run_until([this] {
        for (std::size_t i = 0; i < kNodes; ++i) {
            if (ceremonies[i].lock() == nullptr) return false;
            ceremonies[i].set_stored();
            transports[i].advance();
        }
        return std::ranges::all_of(transports, [](const DkgTransport& each) { return each.peers_in_sync(); }) &&
               std::ranges::all_of(ceremonies, [](const Ceremony& each) { return each.is_done(); });
    }));
    EXPECT_EQ(*ceremonies[0].lock(), *ceremonies[2].lock());
}

TEST_F(DkgTransports, NewKeysNeedTheNodesOwnPort) {
    start(0);
    Ceremony ceremony{all.plan, nullptr, 0, all.secrets_of(0), random};
    DkgTransport second{io.get_executor(), clock, all.plan, 0, ceremony, net::TlsFiles{}, {}};
    const auto started = second.start();
    ASSERT_FALSE(started);
    EXPECT_THAT(started.error().message, testing::HasSubstr("cannot listen"));
    run(second.stop());
}

TEST_F(DkgTransports, APeerLagsUntilItReportsEveryMessage) {
    const DkgTransport& transport = start(0);
    EXPECT_THAT(transport.lagging_peers(), testing::IsEmpty());
    EXPECT_EQ(status_of("POST", kCeremonyPath, packet(2)), 200);
    EXPECT_THAT(transport.lagging_peers(), testing::ElementsAre(2));
    const CeremonyPacket complete{plan_hash(all.plan), 2, ceremonies[0].store().ids(), {}};
    EXPECT_EQ(status_of("POST", kCeremonyPath, write_ceremony_packet(complete)), 200);
    EXPECT_THAT(transport.lagging_peers(), testing::IsEmpty());
}

TEST_F(DkgTransports, DelayedOlderPacket_DoesNotMakeAPeerLag) {
    const DkgTransport& transport = start(0);
    const CeremonyPacket complete{plan_hash(all.plan), 2, ceremonies[0].store().ids(), {}};
    EXPECT_EQ(status_of("POST", kCeremonyPath, write_ceremony_packet(complete)), 200);
    EXPECT_EQ(status_of("POST", kCeremonyPath, packet(2)), 200);
    EXPECT_THAT(transport.lagging_peers(), testing::IsEmpty());
}

TEST_F(DkgTransports, DelayedOlderPacket_DoesNotUndoAConfirmation) {
    const DkgTransport& transport = start(0);
    for (std::uint16_t peer = 1; peer < kNodes; ++peer) {
        EXPECT_FALSE(transport.peers_in_sync());
        const CeremonyPacket complete{plan_hash(all.plan), peer, ceremonies[0].store().ids(), {}};
        EXPECT_EQ(status_of("POST", kCeremonyPath, write_ceremony_packet(complete)), 200);
    }
    EXPECT_EQ(status_of("POST", kCeremonyPath, packet(2)), 200);
    EXPECT_TRUE(transport.peers_in_sync());
}

TEST(DkgFallbackPort, StaysInRange) {
    EXPECT_EQ(fallback_port(3610), 4610);
    EXPECT_EQ(fallback_port(64535), 65535);
    EXPECT_EQ(fallback_port(64536), 63536);
}

TEST_F(DkgTransports, InvalidRequests_AreRejected) {
    start(0);
    EXPECT_EQ(status_of("POST", kCeremonyPath, packet(1)), 200);
    EXPECT_EQ(status_of("POST", kCeremonyPath, packet(0)), 400);
    EXPECT_EQ(status_of("POST", kCeremonyPath, packet(9)), 400);
    EXPECT_EQ(status_of("POST", kCeremonyPath, "nonsense"), 400);
    EXPECT_EQ(status_of("GET", kCeremonyPath, ""), 405);
    EXPECT_EQ(status_of("GET", "/", ""), 404);
    EXPECT_EQ(status_of("POST", kCeremonyPath, write_ceremony_packet({Root{{1}}, 1, {}, {}})), 409);
}

TEST_F(DkgTransports, TooManyRequests_AreRateLimitedPerPeer) {
    start(0);
    int status = 200;
    for (int i = 0; i < 1000 && status == 200; ++i) status = status_of("POST", kCeremonyPath, packet(2));
    EXPECT_EQ(status, 429);
    EXPECT_EQ(status_of("POST", kCeremonyPath, packet(1)), 200);
}

TEST_F(DkgTransports, FullDisk_NothingIsSent) {
    Ceremony& ceremony = ceremonies.emplace_back(all.plan, nullptr, 0, all.secrets_of(0), random);
    DkgTransport& transport =
        transports.emplace_back(io.get_executor(), clock, all.plan, 0, ceremony, net::TlsFiles{},
                                [](const std::string&) -> Result<void> { return failure(ErrorCode::kIo, "the disk is full"); });
    ASSERT_TRUE(transport.start());
    EXPECT_TRUE(transport.storage_error());
    EXPECT_EQ(status_of("POST", kCeremonyPath, packet(1)), 503);
}

}  // namespace
}  // namespace holdfast::distributed
