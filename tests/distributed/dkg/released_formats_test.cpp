// Goal: signatures, hashes and encodings stay those of release 46d078f, so that clusters with mixed versions work and stored
// files open. Method: fixed inputs, and the SHA-256 of each output as that release produces it. Never update these values.
#include <gtest/gtest.h>

#include <deque>

#include "distributed/dkg/encrypted_shares.hpp"
#include "distributed/p2p/frame.hpp"
#include "distributed/peer_messages.hpp"
#include "distributed/reshare/stop_receipt.hpp"
#include "shared/ethereum/hash.hpp"
#include "tests/distributed/dealt.hpp"
#include "tests/distributed/dkg/participants.hpp"

namespace holdfast::distributed {
namespace {

template <class Bytes>
std::string digest(const Bytes& bytes) {
    const std::vector<std::uint8_t> copy(bytes.begin(), bytes.end());
    return to_hex(ethereum::sha256(copy)).substr(2, 32);
}

struct ReleasedFormats : testing::Test {
    const Participants all{4, 3, 2};
    const Root cluster{{0xc1}};
};

TEST_F(ReleasedFormats, PeerMessageWithItsDomainSeparator) {
    const std::string heartbeat = write_heartbeat({"0.1.0", {0, 2}, {3}, 3});
    EXPECT_EQ(digest(heartbeat), "f8a3c19a7740d738f55c685aad45d01c");
    const Frame frame{cluster, 1, 2, FrameKind::kPriority, 7, 3, 9, WallTime{std::chrono::seconds{1'800'000'000}}, "body", {}};
    const std::string bytes = write_frame(frame, all.enr_keys[1].view());
    EXPECT_EQ(digest(bytes), "175f50d73ad69996e6604f955d2b945d");
    std::string packets;
    append_packet(packets, std::vector<std::uint16_t>{0, 3}, bytes);
    EXPECT_EQ(digest(packets), "5a71f420cf71ba6c609eb7cb2e0696f7");
}

TEST_F(ReleasedFormats, SignaturesOfEachPurposeWithTheirDomainSeparator) {
    std::string signatures;
    for (const SignaturePurpose thing :
         {SignaturePurpose::kQbftMessage, SignaturePurpose::kCertificate, SignaturePurpose::kStopped,
          SignaturePurpose::kIdentity, SignaturePurpose::kCeremony}) {
        signatures += to_hex(sign_for_purpose(all.enr_keys[0].view(), thing, cluster, Octets{1, 2, 3}));
    }
    EXPECT_EQ(digest(signatures), "d4639eb05391743925d4fc256dd317cf");
}

TEST_F(ReleasedFormats, ConsensusMessagesOfEachKind) {
    std::string encoded;
    for (const ConsensusKind duty :
         {ConsensusKind::kAttestation, ConsensusKind::kBlock, ConsensusKind::kAggregate, ConsensusKind::kContribution,
          ConsensusKind::kPayloadAttestation, ConsensusKind::kLateAttestation}) {
        const ConsensusId id{duty, Slot{40}};
        const QbftMessage prepare{QbftType::kPrepare, id, 0, 1, Root{{7}}, 0, {1, 2, 3}, {}};
        const QbftMessage commit{QbftType::kCommit, id, 1, 1, Root{{7}}, 0, {4}, {}};
        const QbftMessage change{QbftType::kRoundChange, id, 2, 2, Root{{7}}, 1, {5}, {prepare}};
        const QbftMessage proposal{QbftType::kProposal, id, 3, 2, Root{{7}}, 0, {6}, {change}};
        const QbftMessage decided{QbftType::kDecided, id, 3, 1, Root{{7}}, 0, {7}, {commit}};
        encoded += digest(encode(ConsensusMessage{proposal, {5, 6}})) + digest(encode(ConsensusMessage{decided, {}}));
        encoded += digest(signed_part(change)) + std::to_string(leader_of(id, 1, 7));
        encoded += digest(encode(ValueRequest{id, Root{{7}}})) + digest(encode(ValueMessage{id, {1, 2}}));
        encoded += digest(encode(ContentsMessage{id, Root{{7}}, {3}}));
    }
    EXPECT_EQ(digest(encoded), "47455df28d48b217920b455671fae445");
}

TEST_F(ReleasedFormats, PartialSignatures) {
    const PartialSignatures::Signed once{{Root{{8}}, Slot{41}, ConsensusKind::kAttestation},
                                         {{0, Signature{{1}}}, {9, Signature{{2}}}}};
    const PartialSignatures::Signed other{{Root{{9}}, Slot{41}, {}}, {{3, Signature{{3}}}}};
    EXPECT_EQ(digest(encode(PartialSignatures{true, {once, other}})), "a6e87f3fcc2a31c9fb5867419ea43bfe");
}

TEST_F(ReleasedFormats, PlanTextAndHash) {
    EXPECT_EQ(digest(render_plan(all.plan)), "1ff3eb2cb5fc6f1e1d67195dc0d3f315");
    EXPECT_EQ(to_hex(plan_hash(all.plan)), "0x742e250040cd2f7d29efd5c4689ee46863fe538b64a5e34cfda825af1904820b");
    CeremonyPlan reshare = all.plan;
    reshare.old_lock = cluster;
    reshare.cluster.addresses.clear();
    EXPECT_EQ(to_hex(plan_hash(reshare)), "0x957b0de09eefd3b230e4ce42d35d1a24c30d32f132aa9a4004ef263cb2c2b9d9");
}

TEST_F(ReleasedFormats, EncryptedSharesWithTheirDomainSeparator) {
    EXPECT_EQ(digest(encrypt_shares(all.plan.nodes[0].exchange, cluster, all.ceremony_keys)),
              "0e00c81e9421c315958e686bc39a77ee");
}

// Deals contain the proof of knowledge and the encrypted shares, each with a domain separator of its own.
TEST_F(ReleasedFormats, EveryMessageOfACeremonyAndItsLock) {
    std::deque<TestNode> nodes;
    for (std::size_t i = 0; i < 4; ++i) nodes.emplace_back(all, i);
    for (int round = 0; round < 6; ++round) {
        for (TestNode& node : nodes) node.write();
        for (TestNode& from : nodes) {
            for (TestNode& to : nodes) deliver_all(from, to);
        }
    }
    const Ceremony& ceremony = nodes[0].ceremony();
    ASSERT_TRUE(ceremony.is_done());
    const CeremonyPacket packet{plan_hash(all.plan), 0, ceremony.store().ids(), ceremony.store().missing_in({})};
    EXPECT_EQ(packet.messages.size(), 16U);
    EXPECT_EQ(digest(write_ceremony_packet(packet)), "93b66b36836de6491c514dbed407f3a2");
    EXPECT_EQ(digest(render_lock(*ceremony.lock())), "96f9585a9aff102b961199da578d8f28");
    EXPECT_EQ(digest(render_nodes(ceremony.nodes())), "5a0994d4fa72280aeadf980458b93ae1");
}

TEST_F(ReleasedFormats, StopReceipt) {
    const DealtCluster dealt = deal(4, 3, 2);
    StopReceipt stopped{2, std::vector<protection::ValidatorRecord>(2)};
    stopped.watermarks[0].attestation = protection::AttestationMark{Epoch{9}, Epoch{10}, Root{}};
    stopped.watermarks[0].block = protection::BlockMark{Slot{321}, Root{}};
    EXPECT_EQ(digest(write_stop_receipt(stopped, dealt.lock, Root{{0x5a}}, dealt.nodes[2].enr_key.view())),
              "3203e0cd7f9fed5987557a4ebd1dcf1e");
}

}  // namespace
}  // namespace holdfast::distributed
