// Goal: frames and packets survive a round trip, any modification of a frame is detected, and signatures of the ENR key are
// domain-separated.
#include "distributed/p2p/frame.hpp"

#include <gmock/gmock.h>

#include "tests/distributed/dealt.hpp"

namespace holdfast::distributed {
namespace {

using testing::HasSubstr;

struct Frames : testing::Test {
    DealtCluster cluster = deal(3, 2, 1);
    ethereum::Secp256k1PublicKey key = ethereum::secp256k1_public_key(cluster.nodes[1].enr_key.view());
    Frame frame;

    Frames() {
        frame.cluster = cluster.lock.lock_hash;
        frame.author = 1;
        frame.kind = FrameKind::kPriority;
        frame.boot = 7;
        frame.generation = 3;
        frame.number = 1;
        frame.sent = WallTime{std::chrono::seconds{1'800'000'000}};
        frame.body = "a body";
    }
    [[nodiscard]] std::string written() const { return write_frame(frame, cluster.nodes[1].enr_key.view()); }
};

TEST_F(Frames, RoundTrip) {
    const std::string bytes = written();
    const auto read = read_frame(bytes);
    ASSERT_TRUE(read) << read.error().message;
    frame.signature = read.value().signature;
    EXPECT_EQ(read.value(), frame);
    EXPECT_TRUE(is_signed_by(key, bytes, read.value()));
    EXPECT_EQ(write_frame(read.value()), bytes);
}

TEST_F(Frames, AnyChangedByte_InvalidatesTheSignature) {
    const std::string bytes = written();
    for (std::size_t i = 0; i < bytes.size(); ++i) {
        std::string changed = bytes;
        changed[i] = static_cast<char>(changed[i] ^ 1);
        const auto read = read_frame(changed);
        EXPECT_FALSE(read && is_signed_by(key, changed, read.value())) << i;
    }
}

TEST_F(Frames, TruncatedOrTooLong_IsMalformed) {
    const std::string bytes = written();
    for (std::size_t size = 0; size < bytes.size(); ++size) EXPECT_FALSE(read_frame(std::string_view{bytes}.substr(0, size)));
    EXPECT_FALSE(read_frame(bytes + "x"));
    // A body that only the other lane may carry.
    const std::string large(longest_body(Lane::kPriority) + 1, 'x');
    frame.body = large;
    EXPECT_THAT(read_frame(written()).error().message, HasSubstr("a body of more than"));
    frame.kind = FrameKind::kBulk;
    EXPECT_TRUE(read_frame(written()));
}

TEST_F(Frames, OtherFormat_IsReportedAsUnsupported) {
    std::string bytes = written();
    bytes[0] = static_cast<char>(kFrameFormat - 1);
    EXPECT_THAT(read_frame(bytes).error().message, HasSubstr("unsupported frame format"));
}

TEST_F(Frames, Packets_RoundTrip) {
    const std::string bytes = written();
    std::string packets;
    append_packet(packets, {}, bytes);
    append_packet(packets, std::vector<std::uint16_t>{0, 2}, bytes);
    const auto read = read_packets(packets);
    ASSERT_TRUE(read) << read.error().message;
    EXPECT_EQ(read.value(), (std::vector<Packet>{{{}, bytes}, {{0, 2}, bytes}}));
    std::string disorder;
    append_packet(disorder, std::vector<std::uint16_t>{2, 0}, bytes);
    EXPECT_THAT(read_packets(disorder).error().message, HasSubstr("not ascending"));
    std::string flood;
    for (int i = 0; i <= 20'000; ++i) append_packet(flood, {}, "");
    EXPECT_THAT(read_packets(flood).error().message, HasSubstr("frames in one request"));
}

TEST_F(Frames, Heartbeat_RoundTripsAndRejectsControlCharacters) {
    const Heartbeat heartbeat{"1.2.3", {0, 2}, {5}, 3};
    EXPECT_EQ(read_heartbeat(write_heartbeat(heartbeat)).value(), heartbeat);
    EXPECT_FALSE(read_heartbeat(write_heartbeat({"\x1b[2J", {}, {}})));
}

TEST_F(Frames, Signature_IsBoundToPurposeAndCluster) {
    const std::vector<std::uint8_t> bytes{1, 2, 3};
    const Root& lock = cluster.lock.lock_hash;
    const NodeSignature signature =
        sign_for_purpose(cluster.nodes[1].enr_key.view(), SignaturePurpose::kQbftMessage, lock, bytes);
    EXPECT_TRUE(verify_for_purpose(key, SignaturePurpose::kQbftMessage, lock, bytes, signature));
    EXPECT_FALSE(verify_for_purpose(key, SignaturePurpose::kCertificate, lock, bytes, signature));
    EXPECT_FALSE(verify_for_purpose(key, SignaturePurpose::kQbftMessage, Root{{1}}, bytes, signature));
}

TEST(Extension, NodeStatus_HasAFixedLayoutThatHeartbeatReadersReject) {
    const NodeStatus status{{.obstacles = 0x000a, .joining = true, .duties_failing = true}, {0, 2}, {2}};
    // As sent by a release without NodeConfiguration.
    const std::string bytes{"\xff\x01\x0a\x00\x03\x02\x00\x00\x00\x02\x00\x01\x00\x02\x00", 15};
    EXPECT_EQ(write_node_status(status), bytes + std::string(20, '\0'));
    EXPECT_FALSE(read_heartbeat(bytes));
    EXPECT_FALSE(read_poll_request(bytes));
    EXPECT_EQ(read_node_status(bytes).value(), status);
    NodeStatus with_count = status;
    with_count.configuration = {0x0102, 3, 4};
    EXPECT_EQ(write_node_status(with_count), (bytes + std::string{"\x02\x01\0\0\x03\0\0\0\0\0\0\0\x04\0\0\0\0\0\0\0", 20}));
    const std::string released = write_node_status(with_count);  // as sent by 0.3.0
    EXPECT_EQ(read_node_status(released).value(), with_count);
    with_count.registrations = 5;
    const std::string without_builders = released + std::string{"\x05\0\0\0\0\0\0\0", 8};  // as sent by 0.5.0
    EXPECT_EQ(read_node_status(without_builders).value(), with_count);
    with_count.configuration.builders = 6;
    EXPECT_EQ(write_node_status(with_count), (without_builders + std::string{"\x06\0\0\0\0\0\0\0", 8}));
    EXPECT_EQ(read_node_status(write_node_status(with_count) + "fields of a later release").value(), with_count);
    for (std::size_t size = 0; size < bytes.size(); ++size) EXPECT_FALSE(read_node_status(bytes.substr(0, size))) << size;
}

TEST(Extension, RegistrationsPage_HasAFixedLayoutThatOtherReadersReject) {
    const std::string bytes{"\xff\x03\x02\0\0\0[]", 8};
    EXPECT_EQ(write_registrations_page("[]"), bytes);
    EXPECT_EQ(read_registrations_page(bytes + "later fields").value(), "[]");
    EXPECT_FALSE(read_registrations_page(bytes.substr(0, 7)));
    EXPECT_FALSE(read_heartbeat(bytes));
    EXPECT_FALSE(read_node_status(bytes));
}

TEST(Extension, NodeStatus_KeepsItsHashesWithoutValidators) {
    const NodeStatus status{{}, {}, {}, {0, 3, 4}};
    EXPECT_EQ(read_node_status(write_node_status(status)).value(), status);
}

TEST(Extension, ChainGap_IsNoObstacleForReleasedPeers) {
    NodeStatus status;
    status.readiness.add(Obstacle::kChain);
    EXPECT_EQ(write_node_status(status).substr(2, 2), std::string(2, '\0'));
    EXPECT_EQ(read_node_status(write_node_status(status)).value(), status);
}

TEST(Extension, UnknownObstacle_StillMeansNotReady) {
    const Readiness read = read_node_status(write_node_status({{.obstacles = 0x4000}, {}, {}})).value().readiness;
    EXPECT_FALSE(read.can_sign());
    EXPECT_FALSE(read.describe().empty());
}

TEST(Extension, ObstacleOfSingleValidators_LeavesTheNodeALeader) {
    for (const Obstacle obstacle : {Obstacle::kHalts, Obstacle::kMissingShares, Obstacle::kRecords}) {
        Readiness sent;
        sent.add(obstacle);
        Readiness read = read_node_status(write_node_status({sent, {}, {}})).value().readiness;
        EXPECT_FALSE(read.can_sign());
        EXPECT_TRUE(read.can_lead());
        read.add(Obstacle::kProtectors);
        EXPECT_FALSE(read.can_lead());
    }
}

TEST(Extension, PollRequest_HasAFixedLayout) {
    std::string bytes = write_poll_request({Lane::kBulk, 0x0102});
    EXPECT_EQ(bytes, (std::string{"\xff\x02\x01\x02\x01\x00\x00\x00\x00\x00\x00", 11}));
    EXPECT_EQ(read_poll_request(bytes).value(), (PollRequest{Lane::kBulk, 0x0102}));
    bytes[2] = 2;
    EXPECT_FALSE(read_poll_request(bytes));
}

}  // namespace
}  // namespace holdfast::distributed
