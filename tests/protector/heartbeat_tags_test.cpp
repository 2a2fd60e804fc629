// Short heartbeats tell as much as complete ones. Runs a real protector and the instances' side of it in one process.
#include <gtest/gtest.h>

#include <map>
#include <memory>
#include <string>

#include "shared/base/virtual_clock.hpp"
#include "shared/protection/quorum_member.hpp"
#include "tests/protector/node_fixture.hpp"

namespace holdfast::protector {
namespace {

using protection::Beat;
using protection::Heard;
using std::chrono::milliseconds;

struct HeartbeatTagsTest : NodesTest {
    boost::asio::io_context unused;
    VirtualTime time{unused};
    VirtualClock protector_clock{time};
    InProcessHttp primary_http{hosts, "instance/primary"};
    InProcessHttp secondary_http{hosts, "instance/secondary"};
    std::unique_ptr<protection::QuorumMember> primary;
    std::unique_ptr<protection::QuorumMember> secondary;
    std::uint64_t request_id{0};
    int last_status{0};
    std::string dropped_headers{"none"};  // by a proxy, from responses: the start of their names

    void SetUp() override {
        use_cluster(1, 1);
        cluster = make_cluster({cluster.members[0].url}, 1, protector_clock.now() - std::chrono::seconds{12 * kSlot});
        nodes_clock = &protector_clock;
        start_protector(StoreOptions::Start::kInit);
        primary = make_member(primary_http);
        secondary = make_member(secondary_http);
    }
    void TearDown() override { stop("p1"); }

    std::unique_ptr<protection::QuorumMember> make_member(net::HttpClient& http) {
        return std::make_unique<protection::QuorumMember>(cluster.members[0], cluster.id(),
                                                          cluster.chain.genesis_validators_root, http, clock, nullptr);
    }
    void start_protector(StoreOptions::Start how) {
        start("p1", how);
        hosts[cluster.members[0].url] = [this](net::ServerRequest request) { return forward(std::move(request)); };
    }
    Task<net::Reply> forward(net::ServerRequest request) {
        net::Reply reply = co_await nodes.at("p1")->service.answer(std::move(request));
        auto& response = std::get<net::HttpResponse>(reply);
        last_status = response.status;
        std::erase_if(response.headers, [this](const net::Header& header) { return header.name.starts_with(dropped_headers); });
        co_return reply;
    }
    Result<protection::HeartbeatAnswer> send(protection::QuorumMember& from, const Beat& beat = {}) {
        const protection::RequestHead head{cluster.id(), "", 0, cluster.chain.genesis_validators_root, ++request_id};
        return run(from.beat(head, beat, {}, SteadyTime::max()));
    }
    // What the response to the secondary's heartbeat says of the primary.
    std::optional<Heard> heard_of_primary() {
        const Result<protection::HeartbeatAnswer> response = send(*secondary);
        EXPECT_TRUE(response) << (response ? "" : response.error().message);
        for (const Heard& heard : response ? response.value().heard : std::vector<Heard>{}) {
            if (heard.beat.instance == "primary") return heard;
        }
        return std::nullopt;
    }
    void settle() {
        for (int i = 0; i < 3; ++i) {
            ASSERT_TRUE(send(*primary));
            time.advance(milliseconds{100});
            ASSERT_TRUE(send(*secondary));
            time.advance(milliseconds{100});
        }
        ASSERT_EQ(last_status, 204);
    }
};

TEST_F(HeartbeatTagsTest, ASilentInstanceAgesInUnchangedResponses) {
    settle();
    time.advance(milliseconds{5000});
    EXPECT_EQ(heard_of_primary().value_or(Heard{}).age, milliseconds{5200});
    EXPECT_EQ(last_status, 204);
}

TEST_F(HeartbeatTagsTest, AShortHeartbeatCountsAsANewOne) {
    settle();
    time.advance(milliseconds{5000});
    ASSERT_TRUE(send(*primary));
    EXPECT_EQ(last_status, 204);
    time.advance(milliseconds{7});
    EXPECT_EQ(heard_of_primary().value_or(Heard{}).age, milliseconds{7});
}

TEST_F(HeartbeatTagsTest, AChangeArrivesWithTheNextHeartbeats) {
    settle();
    const protection::ChainHead head{Slot{kSlot}, Root{{7}}};
    ASSERT_TRUE(send(*primary, {.on_duty = true, .head = head, .split = {.hold = "held"}}));
    const Heard heard = heard_of_primary().value_or(Heard{});
    EXPECT_TRUE(heard.beat.on_duty);
    EXPECT_EQ(heard.beat.head, head);
    EXPECT_EQ(heard.beat.split.hold, "held");
}

TEST_F(HeartbeatTagsTest, ARestartedProtectorReportsNoEarlierHeartbeat) {
    settle();
    stop("p1");
    start_protector(StoreOptions::Start::kExisting);
    EXPECT_FALSE(heard_of_primary().has_value());
}

TEST_F(HeartbeatTagsTest, AResponseWithoutItsAgesIsAFailure) {
    settle();
    dropped_headers = protection::kAgesHeader;
    EXPECT_FALSE(send(*secondary));
}

TEST_F(HeartbeatTagsTest, BehindAProxyThatDropsOurHeaders_HeartbeatsStayComplete) {
    dropped_headers = "holdfast-";
    ASSERT_TRUE(send(*primary));
    for (const int age : {100, 200, 300}) {
        time.advance(milliseconds{100});
        EXPECT_EQ(heard_of_primary().value_or(Heard{}).age, milliseconds{age});
    }
}

TEST_F(HeartbeatTagsTest, AgesMustMatchTheList) {
    const protection::HeartbeatAnswer two{{"p1", 0, {}, {}},
                                          {{{"primary"}, milliseconds{3}}, {{"secondary"}, milliseconds{40}}}};
    const std::string text = render_without_ages(two);
    EXPECT_EQ(render(protection::parse_with_ages(text, render_ages(two)).value()), render(two));
    for (const char* ages : {"", "3", "3,40,5", "3,", "3,-1", "3,x", "3,18446744073709551615"})
        EXPECT_FALSE(protection::parse_with_ages(text, ages)) << ages;
}

}  // namespace
}  // namespace holdfast::protector
