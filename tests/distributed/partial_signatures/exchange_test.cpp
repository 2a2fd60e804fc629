// Goal: any `threshold` nodes produce group signatures despite Byzantine, late or absent peers, and the signer uses only
// approved shares. Method: real signatures of a dealt cluster, in virtual time.
#include "distributed/partial_signatures/exchange.hpp"

#include <gmock/gmock.h>
#include <deque>

#include "distributed/node.hpp"
#include "distributed/partial_signatures/share_quorum.hpp"
#include "distributed/partial_signatures/threshold_signer.hpp"
#include "shared/base/task_group.hpp"
#include "shared/base/virtual_clock.hpp"
#include "shared/ethereum/signing_root.hpp"
#include "shared/signing/local_door.hpp"
#include "tests/distributed/dealt.hpp"
#include "tests/distributed/test_transport.hpp"
#include "tests/shared/protection/test_approvals.hpp"

namespace holdfast::distributed {
namespace {

using namespace std::chrono_literals;

const SharedMessage kMessage{Root{{7}}, Slot{40}, ConsensusKind::kAttestation};

struct ExchangeTest : testing::Test {
    boost::asio::io_context io;
    VirtualTime time{io};
    VirtualClock clock{time};
    SeededRandom chance{1};
    SystemRandom random;
    WorkerPool workers{0};
    DealtCluster cluster = deal(4, 3, 2);
    TestNetwork network{4, clock, chance};
    std::vector<std::unique_ptr<DistributedNode>> nodes;
    TaskGroup group{io.get_executor()};
    std::array<std::optional<std::vector<GroupSignature>>, 4> made;
    SharedMessage signed_now{kMessage};

    ExchangeTest() {
        for (std::size_t i = 0; i < 4; ++i) start(i);
    }
    void start(std::size_t node) {
        if (nodes.size() <= node) nodes.resize(node + 1);
        nodes[node].reset();
        nodes[node] =
            DistributedNode::create({clock, network.transport(node), workers, random, cluster.lock, node, 12s, 32}).value();
        nodes[node]->begin_slot(Slot{40}, true);
    }
    static Task<void> keep(PartialSignatureExchange& exchange, SharedMessage what, std::vector<PartialSignatures::Share> shares,
                           SteadyTime until, std::optional<std::vector<GroupSignature>>& to) {
        to = co_await exchange.complete(what, std::move(shares), until);
    }
    void sign(std::size_t node, bool wrong = false) {
        const ethereum::HashedMessage message{wrong ? Root{{8}} : signed_now.root};
        std::vector<PartialSignatures::Share> shares;
        for (std::uint32_t i = 0; i < 2; ++i) {
            shares.push_back({i, ethereum::bls_sign(cluster.nodes[node].shares[i].view(), message)});
        }
        group.spawn("sign", keep(nodes[node]->shares(), signed_now, std::move(shares), clock.steady() + 5s, made[node]));
    }
    void expect_group_signatures(std::size_t node) {
        ASSERT_TRUE(made[node]) << node;
        ASSERT_EQ(made[node]->size(), 2U) << node;
        for (const GroupSignature& one : *made[node]) {
            const auto key = ethereum::DecodedPublicKey::decode(cluster.lock.validators[one.validator].key);
            EXPECT_TRUE(ethereum::bls_verify(key.value(), ethereum::HashedMessage{signed_now.root}, one.signature));
        }
    }
};

TEST_F(ExchangeTest, ThreeOfFour_ProduceGroupSignatures) {
    network.stop(3);
    for (const std::size_t node : {0U, 1U, 2U}) sign(node);
    time.advance(100ms);
    for (const std::size_t node : {0U, 1U, 2U}) expect_group_signatures(node);
}

TEST_F(ExchangeTest, TwoOfFour_ProduceNoSignature) {
    sign(0);
    sign(1);
    time.advance(10s);
    EXPECT_TRUE(made[0]->empty());
    EXPECT_TRUE(made[1]->empty());
}

TEST_F(ExchangeTest, InvalidShares_AreDroppedAndOthersAreUsed) {
    sign(0, true);
    sign(1);
    sign(2);
    time.advance(100ms);
    EXPECT_FALSE(made[1]);
    sign(3);
    time.advance(1s);
    expect_group_signatures(1);
    expect_group_signatures(2);
    expect_group_signatures(3);
    EXPECT_GT(network.violations(0, Violation::kInvalidShares), 0U);
    EXPECT_EQ(network.violations(1, Violation::kInvalidShares), 0U);
}

TEST_F(ExchangeTest, AnotherMessageForTheSameDuty_IsBlamedForEachShare) {
    sign(0);
    time.advance(6s);
    EXPECT_EQ(network.violations(0, Violation::kEquivocation), 0U);
    start(0);  // a restart that loses its state
    signed_now.root = Root{{8}};
    sign(0);
    time.advance(50ms);
    EXPECT_EQ(network.violations(0, Violation::kEquivocation), 3U * 2U) << "by three nodes, for two validators";
    time.advance(6s);
}

TEST_F(ExchangeTest, MalformedMessage_IsAViolation) {
    network.transport(0).send(Lane::kPriority, {99, 1}, 1);
    time.advance(100ms);
    EXPECT_EQ(network.violations(0, Violation::kMalformed), 1U);
}

TEST_F(ExchangeTest, PreviouslyFaultyNode_IsUsedIfOthersDoNotSuffice) {
    for (const std::size_t node : {0U, 1U, 2U, 3U}) sign(node, node == 0);
    time.advance(1s);
    for (const std::size_t node : {1U, 2U, 3U}) expect_group_signatures(node);
    for (std::size_t node = 0; node < 4; ++node) nodes[node]->begin_slot(Slot{41}, true);
    network.stop(3);
    signed_now = {Root{{17}}, Slot{41}, ConsensusKind::kAttestation};
    for (const std::size_t node : {0U, 1U, 2U}) sign(node);
    time.advance(1s);
    for (const std::size_t node : {1U, 2U}) expect_group_signatures(node);
}

TEST_F(ExchangeTest, NodeThatWasAway_GetsWhatTheOthersHaveSigned) {
    network.stop(3);
    for (const std::size_t node : {0U, 1U, 2U}) sign(node);
    time.advance(1s);
    network.start(3);
    start(3);
    sign(3);
    time.advance(1s);
    expect_group_signatures(3);
}

// Each aggregate is a different message.
struct BatchedExchangeTest : ExchangeTest {
    static constexpr std::size_t kMessages = 40;
    std::array<std::size_t, 4> completed{};

    static Task<void> count(PartialSignatureExchange& exchange, SharedMessage message,
                            std::vector<PartialSignatures::Share> shares, SteadyTime until,
                            PartialSignatureExchange::Expected expected, std::size_t& to) {
        const std::vector<GroupSignature> made =
            co_await exchange.complete(message, std::move(shares), until, std::move(expected));
        for (const GroupSignature& one : made) {
            if (one.message == message.root) ++to;
        }
    }
    void sign_all(std::size_t node) {
        PartialSignatureExchange& exchange = nodes[node]->shares();
        std::vector<PartialSignatureExchange::Expected> expected(kMessages);
        for (PartialSignatureExchange::Expected& one : expected) one = exchange.expect();
        for (std::size_t i = 0; i < kMessages; ++i) {
            const SharedMessage message{Root{{9, static_cast<std::uint8_t>(i)}}, Slot{40}, {}};
            const std::uint32_t validator = i % 2;
            std::vector<PartialSignatures::Share> shares{
                {validator,
                 ethereum::bls_sign(cluster.nodes[node].shares[validator].view(), ethereum::HashedMessage{message.root})}};
            group.spawn("aggregate", count(exchange, message, std::move(shares), clock.steady() + 1s, std::move(expected[i]),
                                           completed[node]));
        }
    }
};

TEST_F(BatchedExchangeTest, ManySignatures_AreSentInOneMessage) {
    for (const std::size_t node : {0U, 1U, 2U}) sign_all(node);
    time.advance(100ms);
    EXPECT_EQ(network.delivered(), 9U);  // one message from each node to three peers
    for (const std::size_t node : {0U, 1U, 2U}) EXPECT_EQ(completed[node], kMessages);
}

TEST_F(BatchedExchangeTest, MissingExpectedSignature_DelaysTheBatchOnlyBriefly) {
    const PartialSignatureExchange::Expected never = nodes[0]->shares().expect();
    for (const std::size_t node : {0U, 1U, 2U}) sign_all(node);
    time.advance(1s);
    for (const std::size_t node : {0U, 1U, 2U}) EXPECT_EQ(completed[node], kMessages);
}

TEST_F(BatchedExchangeTest, NodeThatWasAway_RequestsAllInOneMessage) {
    network.stop(3);
    for (const std::size_t node : {0U, 1U, 2U}) sign_all(node);
    time.advance(500ms);
    network.start(3);
    const std::uint64_t before = network.delivered();
    sign_all(3);
    time.advance(500ms);
    EXPECT_EQ(completed[3], kMessages);
    EXPECT_EQ(network.delivered() - before, 9U);  // its broadcast, its request and the responses: three each
}

struct ThresholdSignerTest : ExchangeTest {
    std::vector<std::unique_ptr<signing::LocalDoor>> local;
    std::deque<signing::GuardedSigner> guarded;
    std::vector<std::unique_ptr<ThresholdSigner>> signers;
    std::array<std::optional<Result<std::vector<signing::SignedKey>>>, 4> given;

    ThresholdSignerTest() {
        for (std::size_t node = 0; node < 4; ++node) {
            signing::LoadedKeys loaded;
            for (std::size_t i = 0; i < 2; ++i) {
                loaded.vault.add(cluster.nodes[node].shares[i].view());
                loaded.keys.push_back(cluster.lock.validators[i].public_shares[node]);
            }
            local.push_back(std::make_unique<signing::LocalDoor>(std::move(loaded), workers));
            signers.push_back(
                std::make_unique<ThresholdSigner>(guarded.emplace_back(*local[node], [](const PublicKey&) { return true; }),
                                                  nodes[node]->keys(), nodes[node]->shares(), clock, 12s));
        }
    }
    static Task<void> take(Task<Result<std::vector<signing::SignedKey>>> task,
                           std::optional<Result<std::vector<signing::SignedKey>>>& to) {
        to.emplace(co_await std::move(task));
    }
};

TEST_F(ThresholdSignerTest, ApprovalOfAShare_SignsForItsValidator) {
    const PublicKey& validator = cluster.lock.validators[1].key;
    for (std::size_t node = 0; node < 3; ++node) {
        signing::Approval approval =
            protection::TestApprovals::make(kMessage.root, {cluster.lock.validators[1].public_shares[node]});
        approval.rename([&](const PublicKey& share) { return nodes[node]->keys().validator_key_of(share); });
        EXPECT_THAT(approval.names(), testing::ElementsAre(validator));
        group.spawn("sign", take(signers[node]->sign_approved(std::move(approval)), given[node]));
    }
    time.advance(1s);
    ASSERT_TRUE(given[0] && given[0]->has_value());
    ASSERT_EQ(given[0]->value().size(), 1U);
    EXPECT_EQ(given[0]->value().front().key, validator);
}

// The operators request the exit minutes apart.
TEST_F(ThresholdSignerTest, Exit_CompletesAtTheNodeThatReachesTheThreshold) {
    signing::Message exit;
    exit.kind = signing::MessageKind::kVoluntaryExit;
    exit.object_root = Root{{9}};
    exit.domain = ethereum::compute_domain(ethereum::kDomainVoluntaryExit, {}, {});
    for (std::size_t node = 0; node < 3; ++node) {
        const std::vector<PublicKey> keys{cluster.lock.validators[0].key};
        group.spawn("sign", take(signers[node]->sign(exit, keys, signing::Urgency::kAhead), given[node]));
        time.advance(5 * 60s);
        for (const auto& one : nodes) one->begin_slot(Slot{40 + 25 * (node + 1)}, true);
        ASSERT_TRUE(given[node]);
        EXPECT_EQ(given[node]->has_value(), node == 2);
    }
    EXPECT_NE(given[1]->error().message.find("have signed: node 0, node 1 (3 required)"), std::string::npos);
}

// Some validator clients request all selections of an epoch at its start, and accept all or none. Nodes that sign ahead must
// not wait so long for their peers that they never reach the epoch's last slots.
struct Selections : ThresholdSignerTest {
    void sign(ThresholdSigner& signer, std::uint64_t slot, signing::Urgency urgency, std::size_t node) {
        signing::Message message = selection(slot);
        std::vector<PublicKey> keys{cluster.lock.validators[0].key};
        given[node].reset();
        group.spawn("selection", take(signer.sign(std::move(message), std::move(keys), urgency), given[node]));
    }
    static signing::Message selection(std::uint64_t slot) {
        signing::Message message;
        message.kind = signing::MessageKind::kSelectionProof;
        message.object_root = Root{{static_cast<std::uint8_t>(slot)}};
        message.domain = ethereum::compute_domain(ethereum::kDomainSelectionProof, {}, {});
        message.slot = Slot{slot};
        return message;
    }
    static Task<void> sign_ahead(ThresholdSigner& signer, PublicKey key) {
        for (std::uint64_t slot = 41; slot < 41 + 32; ++slot) {
            signing::Message message = selection(slot);
            std::vector<PublicKey> keys{key};
            const auto made = co_await signer.sign(std::move(message), std::move(keys), signing::Urgency::kAhead);
            EXPECT_FALSE(made) << "unexpected third partial signature";
        }
    }
};

TEST_F(Selections, AnEpochOfSelections_ReachesThePeersWithinASlot) {
    const PublicKey& key = cluster.lock.validators[0].key;
    for (const std::size_t node : {0U, 1U}) group.spawn("ahead", sign_ahead(*signers[node], key));
    time.advance(12s);
    for (std::uint64_t slot = 41; slot < 41 + 32; ++slot) {
        sign(*signers[2], slot, signing::Urgency::kSoon, 2);
        time.advance(100ms);
        EXPECT_TRUE(given[2] && given[2]->has_value()) << slot;
    }
    time.advance(60s);
}

// The slots are so short that the first attempt ends before the responses arrive.
TEST_F(Selections, NodeThatWasAway_HasThemWhenItSignsAgain) {
    network.stop(3);
    for (const std::size_t node : {0U, 1U, 2U}) sign(*signers[node], 45, signing::Urgency::kAhead, node);
    time.advance(10s);
    network.start(3);
    ThresholdSigner signer{guarded.emplace_back(*local[3], [](const PublicKey&) { return true; }), nodes[3]->keys(),
                           nodes[3]->shares(), clock, 1s};
    for (const bool again : {false, true}) {
        sign(signer, 45, signing::Urgency::kAhead, 3);
        time.advance(100ms);
        ASSERT_TRUE(given[3]);
        EXPECT_EQ(given[3]->has_value(), again);
    }
}

TEST_F(Selections, SignedAheadAgain_AreAskedForAndNotSentAgain) {
    const PublicKey& key = cluster.lock.validators[0].key;
    group.spawn("ahead", sign_ahead(*signers[0], key));
    time.advance(12s);
    const std::uint64_t before = network.delivered();
    group.spawn("ahead", sign_ahead(*signers[0], key));
    time.advance(12s);
    EXPECT_LE(network.delivered() - before, 32U * 3U) << "one request to each peer";
}

// Renaming an approval does not extend it: only the approved key may sign.
TEST_F(ThresholdSignerTest, ApprovalOfAnotherKey_NamedAsAValidator_SignsNothing) {
    signing::Approval approval = protection::TestApprovals::make(kMessage.root, {PublicKey{{1}}});
    approval.rename([&](const PublicKey&) { return cluster.lock.validators[0].key; });
    group.spawn("sign", take(signers[0]->sign_approved(std::move(approval)), given[0]));
    time.advance(1s);
    ASSERT_TRUE(given[0]);
    EXPECT_FALSE(given[0]->has_value());
}

}  // namespace
}  // namespace holdfast::distributed
