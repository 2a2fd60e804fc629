// Goal: a message reaches the peers once, also around a broken link, after a restart and at a node that accepts no connections;
// unresponsive and unready peers are suspected; a duplicate identity is noticed. Method: a whole cluster's transports on
// loopback, with a real clock.
#include "distributed/p2p/http_transport.hpp"

#include <gmock/gmock.h>

#include <boost/asio/ip/tcp.hpp>

#include "tests/distributed/dealt.hpp"
#include "tests/shared/net/net_fixture.hpp"

namespace holdfast::distributed {
namespace {

using namespace std::chrono_literals;
using testing::ElementsAre;
using testing::UnorderedElementsAre;

constexpr std::size_t kNodes = 4;

// Reserves a port by binding it without listening.
struct ReservedPort {
    boost::asio::ip::tcp::socket socket;
    explicit ReservedPort(boost::asio::io_context& io) : socket{io, boost::asio::ip::tcp::v4()} {
        socket.set_option(boost::asio::socket_base::reuse_address{true});
        socket.bind({boost::asio::ip::make_address("127.0.0.1"), 0});
    }
    [[nodiscard]] std::uint16_t number() const { return socket.local_endpoint().port(); }
};

// Responds like a release that does not send kFrameFormatHeader.
Task<net::Reply> respond_as_the_first_version(net::ServerRequest /*request*/) { co_return net::make_response(204, "", ""); }

struct TestPeer {
    Metrics metrics;
    std::unique_ptr<HttpTransport> transport;
    std::vector<std::string> received;  // "author body"
};

struct HttpTransports : net::NetTest {
    DealtCluster cluster = deal(kNodes, 3, 1);
    SystemRandom random;
    std::deque<ReservedPort> ports;
    std::deque<TestPeer> peers;

    HttpTransports() {
        for (std::size_t i = 0; i <= kNodes; ++i) ports.emplace_back(io);
    }
    ~HttpTransports() override {
        for (TestPeer& peer : peers) {
            if (peer.transport) run(peer.transport->stop());
        }
    }
    [[nodiscard]] TransportSettings settings(std::size_t node) const {
        TransportSettings made;
        made.cluster = cluster.lock.lock_hash;
        made.me = node;
        made.threshold = 3;
        for (std::size_t i = 0; i < kNodes; ++i) {
            made.keys.push_back(ethereum::secp256k1_public_key(cluster.nodes[i].enr_key.view()));
            made.nodes.push_back({i, {"http://127.0.0.1:" + std::to_string(ports[i].number())}, "", {}});
        }
        std::ranges::copy(cluster.nodes[node].enr_key.view(), made.enr_key.writable().begin());
        made.listen = {{"127.0.0.1", ports[node].number()}};
        made.version = "test " + std::to_string(node);
        return made;
    }
    TestPeer& start(TransportSettings with) {
        TestPeer& peer = peers.emplace_back();
        peer.transport = std::make_unique<HttpTransport>(io.get_executor(), clock, random, peer.metrics, std::move(with));
        const auto started = peer.transport->start();
        EXPECT_TRUE(started) << started.error().message;
        peer.transport->on_message([&peer](std::size_t author, Lane, std::span<const std::uint8_t> body) {
            peer.received.push_back(std::to_string(author) + " " + std::string{body.begin(), body.end()});
        });
        return peer;
    }
    void start_all() {
        for (std::size_t node = 0; node < kNodes; ++node) start(settings(node));
        EXPECT_TRUE(
            run_until([this] { return std::ranges::all_of(peers, [](const TestPeer& each) { return all_connected(each); }); }));
    }
    static bool all_connected(const TestPeer& peer) {
        return std::ranges::all_of(peer.transport->view().nodes,
                                   [](const NodeView& node) { return node.heard && node.reached && !node.version.empty(); });
    }
    [[nodiscard]] std::string closed_url() const { return "http://127.0.0.1:" + std::to_string(ports[kNodes].number()); }
    // The URLs of the nodes in `hidden` lead to a closed port.
    [[nodiscard]] TransportSettings settings_hiding(std::size_t node, const std::set<std::size_t>& hidden) const {
        TransportSettings with = settings(node);
        for (const std::size_t each : hidden) with.nodes[each].urls = {closed_url()};
        return with;
    }
    // A poll of node 0 by node 3, signed with the key of `signer`.
    net::HttpRequest poll_request(std::uint64_t number, std::uint64_t acknowledged = 0, std::size_t signer = 3,
                                  std::uint16_t to = 0) {
        const std::string wanted = write_poll_request({Lane::kBulk, acknowledged});
        const Frame frame{cluster.lock.lock_hash, 3, to, FrameKind::kHeartbeat, 77, 1, number, clock.now(), wanted, {}};
        return {"POST", url(kPollPath), {}, write_frame(frame, cluster.nodes[signer].enr_key.view())};
    }
    TestPeer& start_polled_node() {
        start_client();
        port = ports[0].number();
        return start(settings(0));
    }
    static std::vector<std::uint8_t> body(const std::string& text) { return {text.begin(), text.end()}; }
};

TEST_F(HttpTransports, ToAllAndToOne_OnceEach) {
    start_all();
    peers[0].transport->send(Lane::kPriority, body("to all"), std::nullopt);
    peers[0].transport->send(Lane::kBulk, std::vector<std::uint8_t>(5'000'000, 'x'), 2);
    EXPECT_TRUE(run_until(
        [this] { return !peers[1].received.empty() && peers[2].received.size() == 2 && !peers[3].received.empty(); }));
    turn_for(50ms);
    EXPECT_THAT(peers[1].received, ElementsAre("0 to all"));
    EXPECT_THAT(peers[3].received, ElementsAre("0 to all"));
    EXPECT_THAT(peers[2].received, UnorderedElementsAre("0 to all", testing::SizeIs(5'000'002)));
    EXPECT_TRUE(peers[0].received.empty());
}

TEST_F(HttpTransports, NodeBefore050_IsNamedAndIgnored_UntilItIsUpgraded) {
    TransportSettings old = settings(1);
    old.version = "0.4.0+8e54cab";
    start(settings(0));
    start(std::move(old));
    ASSERT_TRUE(run_until([this] { return !peers[0].transport->view().nodes[1].version.empty(); }));
    EXPECT_EQ(peers[0].transport->view().obstacle(1), "incompatible release");
    EXPECT_EQ(mismatch_of(peers[0].transport->view(), 1),
              "node 1 runs Holdfast 0.4.0+8e54cab, which this release refuses: upgrade it to 0.5.0 first");
    ASSERT_TRUE(run_until([this] { return peers[1].transport->view().nodes[0].reached; }));
    peers[1].transport->send(Lane::kPriority, body("old"), 0);
    turn_for(200ms);
    run(peers[1].transport->stop());
    peers[1].transport.reset();
    TransportSettings upgraded = settings(1);
    upgraded.version = "0.5.0+cd8e1f7";
    start(std::move(upgraded)).transport->send(Lane::kPriority, body("upgraded"), 0);
    ASSERT_TRUE(run_until([this] { return !peers[0].received.empty(); }));
    EXPECT_THAT(peers[0].received, ElementsAre("1 upgraded"));
}

TEST_F(HttpTransports, BrokenLink_PeersRelay) {
    for (std::size_t node = 0; node < kNodes; ++node) {
        TransportSettings with = settings(node);
        const std::string nowhere = "http://127.0.0.1:" + std::to_string(ports[kNodes].number());
        if (node == 0) with.nodes[1].urls = {nowhere};
        if (node == 1) with.nodes[0].urls = {nowhere};
        start(std::move(with));
    }
    EXPECT_TRUE(run_until([this] {
        return !peers[0].transport->view().nodes[1].reached && peers[0].transport->view().nodes[1].heard &&
               !peers[0].transport->view().nodes[1].version.empty();
    }));
    peers[0].transport->send(Lane::kPriority, body("a"), std::nullopt);
    peers[0].transport->send(Lane::kBulk, body("b"), 1);
    EXPECT_TRUE(run_until([this] { return peers[1].received.size() == 2; }));
    turn_for(1200ms);
    EXPECT_THAT(peers[1].received, UnorderedElementsAre("0 a", "0 b"));
    EXPECT_TRUE(peers[0].transport->suspects().empty());
}

TEST_F(HttpTransports, DeadNode_SuspectedAndGetsWhatItMissedWhenItIsBack) {
    start_all();
    run(peers[3].transport->stop());
    peers[3].transport.reset();
    EXPECT_TRUE(run_until([this] { return peers[0].transport->suspects() == std::set<std::size_t>{3}; }));
    peers[0].transport->send(Lane::kPriority, body("late"), 3);
    TestPeer& again = start(settings(3));
    EXPECT_TRUE(run_until([&] { return !again.received.empty() && peers[0].transport->suspects().empty(); }));
    EXPECT_THAT(again.received, ElementsAre("0 late"));
}

TEST_F(HttpTransports, DuplicateIdentity_IsReportedAndBothProcessesAreIgnored) {
    start_all();
    TransportSettings duplicate = settings(3);
    duplicate.listen.front().port = ports[kNodes].number();
    start(std::move(duplicate));
    EXPECT_TRUE(run_until([this] {
        return peers[0].transport->view().nodes[3].doubled && peers[3].transport->view().nodes[3].doubled &&
               peers[0].transport->suspects().contains(3);
    }));
    run(peers[4].transport->stop());
    peers[4].transport.reset();
    EXPECT_TRUE(
        run_until([this] { return peers[0].transport->suspects().empty() && !peers[3].transport->view().nodes[3].doubled; }));
}

TEST_F(HttpTransports, MalformedRequest_IsDiscardedAndCounted) {
    TestPeer& peer = start(settings(0));
    start_client();
    port = ports[0].number();
    net::HttpRequest request;
    request.method = "POST";
    request.url = url(kMessagesPath);
    request.body = "nonsense";
    EXPECT_EQ(send(request).value().status, 204);
    EXPECT_TRUE(run_until([&] { return peer.metrics.render().contains("holdfast_node_requests_refused_total 1"); }));
    EXPECT_EQ(get("/").value().status, 404);
    EXPECT_EQ(get(kMessagesPath).value().status, 405);
    EXPECT_EQ(parse_nodes_view(get(kNodesPath).value().body).value().threshold, 3U);
    request.headers = {{"origin", "https://site.example"}};
    EXPECT_EQ(send(request).value().status, 403);
    EXPECT_EQ(send({"GET", url(kNodesPath), {{"host", "rebound.example"}}, ""}).value().status, 403);
}

TEST_F(HttpTransports, PeerWithAnotherFrameFormat_IsReported) {
    start_server(&respond_as_the_first_version);
    TransportSettings with = settings(0);
    with.nodes[1].urls = {"http://127.0.0.1:" + std::to_string(port)};
    const TestPeer& peer = start(std::move(with));
    start(settings(2));
    EXPECT_TRUE(run_until([&] { return peer.transport->view().nodes[1].foreign && peer.transport->view().nodes[2].heard; }));
    EXPECT_FALSE(peer.transport->view().nodes[2].foreign);
}

TEST_F(HttpTransports, QbftSignature_IsVerifiableByOtherNodes) {
    TestPeer& one = start(settings(1));
    TestPeer& other = start(settings(2));
    const auto bytes = body("prepare");
    const auto signature = one.transport->sign(bytes);
    EXPECT_TRUE(other.transport->is_authentic(1, bytes, signature));
    EXPECT_FALSE(other.transport->is_authentic(2, bytes, signature));
    EXPECT_FALSE(other.transport->is_authentic(9, bytes, signature));
    EXPECT_FALSE(other.transport->is_authentic(1, body("other"), signature));
}

TEST_F(HttpTransports, OutboundOnlyNode_ReceivesBothLanesWithoutAnyRelay) {
    HttpTransport& open = *start(settings_hiding(0, {3})).transport;
    TestPeer& hidden = start(settings(3));
    ASSERT_TRUE(run_until([&] { return open.view().nodes[3].outbound_only && open.view().obstacle(3).empty(); }));
    constexpr std::size_t kMessages = 50;
    for (std::size_t i = 0; i < kMessages; ++i) open.send(Lane::kPriority, body(std::to_string(i)), std::nullopt);
    open.send(Lane::kBulk, std::vector<std::uint8_t>(5'000'000, 'x'), 3);
    EXPECT_TRUE(run_until([&] { return hidden.received.size() == kMessages + 1 && open.view().nodes[3].round_trip; }));
    EXPECT_THAT(hidden.received, testing::Contains(testing::SizeIs(5'000'002)));

    run(hidden.transport->stop());
    hidden.transport.reset();
    EXPECT_TRUE(run_until([&] { return !open.view().nodes[3].reached; }));
    open.send(Lane::kPriority, body("late"), 3);
    TestPeer& again = start(settings(3));
    EXPECT_TRUE(run_until([&] { return std::ranges::count(again.received, "0 late") == 1; }));
}

TEST_F(HttpTransports, TwoOutboundOnlyNodes_ReachEachOtherThroughAPeer) {
    for (const std::size_t node : {0U, 2U, 3U}) start(settings_hiding(node, {2, 3}));
    HttpTransport& two = *peers[1].transport;
    ASSERT_TRUE(run_until([&] { return two.view().signers() == 3 && peers[2].transport->view().signers() == 3; }));
    EXPECT_FALSE(two.view().nodes[3].reached);
    two.send(Lane::kPriority, body("a"), std::nullopt);
    two.send(Lane::kBulk, body("b"), 3);
    EXPECT_TRUE(run_until([this] { return peers[2].received.size() == 2; }));
    EXPECT_THAT(peers[2].received, UnorderedElementsAre("2 a", "2 b"));
}

TEST_F(HttpTransports, OutboundOnlyPair_BothProcessesReceive) {
    TransportSettings with = settings(0);
    with.nodes[3].urls = {closed_url(), closed_url()};
    HttpTransport& open = *start(std::move(with)).transport;
    start(settings(3));
    TransportSettings standby = settings(3);
    standby.listen.front().port = 0;
    start(std::move(standby)).transport->set_generation(0);
    ASSERT_TRUE(
        run_until([this] { return peers[1].transport->view().nodes[0].heard && peers[2].transport->view().nodes[0].heard; }));
    open.send(Lane::kPriority, body("a"), 3);
    EXPECT_TRUE(run_until([this] { return peers[1].received.size() == 1 && peers[2].received.size() == 1; }));
    // The standby counts its node, because the peer reports that the other process can sign.
    EXPECT_TRUE(run_until([this] { return peers[2].transport->view().obstacle(3).empty(); }));
}

TEST_F(HttpTransports, Poll_RequiresAFreshFrameOfThatNodeForThisNode) {
    HttpTransport& open = *start_polled_node().transport;
    open.send(Lane::kBulk, body("for node 3"), 3);
    EXPECT_EQ(send({"POST", url(kPollPath), {}, "nonsense"}).value().status, 400);
    EXPECT_EQ(send(poll_request(1, 0, 2)).value().status, 403);
    EXPECT_EQ(send(poll_request(1, 0, 3, 1)).value().status, 403);
    EXPECT_FALSE(open.view().nodes[3].reached);
    const net::HttpRequest valid = poll_request(1);
    EXPECT_THAT(send(valid).value().body, testing::HasSubstr("for node 3"));
    EXPECT_EQ(send(valid).value().status, 403);
}

TEST_F(HttpTransports, Poll_UnacknowledgedBatchIsSentAgain) {
    HttpTransport& open = *start_polled_node().transport;
    open.send(Lane::kBulk, body("first"), 3);
    const net::HttpResponse first = send(poll_request(1)).value();
    const std::uint64_t batch = parse_decimal(net::find_header(first.headers, kBatchHeader).value()).value();
    open.send(Lane::kBulk, body("second"), 3);
    EXPECT_THAT(send(poll_request(2, batch)).value().body, testing::HasSubstr("second"));
    ASSERT_TRUE(run_until([&] { return !open.view().nodes[3].reached; }));
    const std::string repeated = send(poll_request(3)).value().body;
    EXPECT_THAT(repeated, testing::HasSubstr("second"));
    EXPECT_THAT(repeated, testing::Not(testing::HasSubstr("first")));
}

TEST_F(HttpTransports, UnreadyPeer_IsSkippedAsLeaderAndDoesNotCount) {
    start_all();
    HttpTransport& observer = *peers[0].transport;
    Readiness unready;
    unready.add(Obstacle::kBeaconNodes);
    peers[1].transport->set_readiness(unready);
    peers[2].transport->set_readiness({.joining = true});
    peers[3].transport->set_generation(0);
    const std::map<std::size_t, std::string> expected{{1, "too few usable beacon nodes"}, {3, "not on duty"}};
    EXPECT_TRUE(run_until([&] { return observer.unavailable() == expected && observer.suspects().size() == 3; }));
    EXPECT_TRUE(run_until([this] { return peers[0].metrics.render().contains("can_sign{node=\"1\"} 0"); }));
    peers[1].transport->set_readiness({});
    EXPECT_TRUE(run_until([&] { return observer.suspects() == std::set<std::size_t>{2, 3}; }));
}

TEST_F(HttpTransports, BeforeAnyResponse_NoPeerIsClaimed) {
    const NodesView view = start(settings(0)).transport->view();
    EXPECT_EQ(view.signers(), 1U);
    EXPECT_TRUE(view.nodes[0].reaches.empty());
}

// As slow as TCP, TLS and a request at a round trip of 500 ms.
Task<net::Reply> respond_slowly(Clock& clock) {
    co_await sleep_for(clock, 1500ms);
    net::HttpResponse response = net::make_response(204, "", "");
    response.headers.push_back({kTimeHeader, std::to_string(clock.now().time_since_epoch().count())});
    co_return response;
}

TEST_F(HttpTransports, DistantPeer_IsReachedAndStaysSo) {
    start_server([this](const net::ServerRequest& /*request*/) { return respond_slowly(clock); });
    TransportSettings with = settings(0);
    with.nodes[1].urls = {"http://127.0.0.1:" + std::to_string(port)};
    const HttpTransport& transport = *start(std::move(with)).transport;
    ASSERT_TRUE(run_until([&] { return transport.view().nodes[1].reached; }));
    for (int i = 0; i < 20; ++i) {
        turn_for(100ms);
        ASSERT_TRUE(transport.view().nodes[1].reached);
    }
}

}  // namespace
}  // namespace holdfast::distributed
