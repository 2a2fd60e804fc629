// Four DV nodes perform the validators' duties together, with the same data and aggregated signatures, even if one is dead,
// lagging or slow, and sign nothing below the threshold. Uses real signatures in virtual time; each node has its own beacon
// node and protectors.
#include <gtest/gtest.h>

#include "shared/distributed/node.hpp"
#include "shared/distributed/partial_signatures/share_quorum.hpp"
#include "shared/distributed/partial_signatures/threshold_signer.hpp"
#include "shared/signing/local_door.hpp"
#include "tests/shared/distributed/dealt.hpp"
#include "tests/shared/distributed/test_transport.hpp"
#include "tests/shared/validator/engine_fixture.hpp"

namespace holdfast::validator {
namespace {

using distributed::DealtCluster;
using distributed::DistributedNode;

constexpr std::size_t kNodes = 4;
constexpr std::size_t kValidators = 8;

struct NodeEnvironment {
    boost::asio::io_context& io;
    VirtualClock& clock;
    const FakeChain& chain;
    WorkerPool& workers;
    SystemRandom& random;
    distributed::TestNetwork& network;
    const DealtCluster& cluster;
};

signing::LoadedKeys shares_of(const DealtCluster& cluster, std::size_t node) {
    signing::LoadedKeys loaded;
    for (std::size_t i = 0; i < cluster.lock.validators.size(); ++i) {
        loaded.vault.add(cluster.nodes[node].shares[i].view());
        loaded.keys.push_back(cluster.lock.validators[i].public_shares[node]);
    }
    return loaded;
}

class Node {
public:
    FakeNode::Control control;
    FakeQuorum protectors;
    EngineStart start;
    std::vector<duties::SlotReport> reports;

    Node(const NodeEnvironment& parts, std::size_t me)
        : local_{shares_of(parts.cluster, me), parts.workers},
          member_{DistributedNode::create({parts.clock, parts.network.transport(me), parts.workers, parts.random,
                                           parts.cluster.lock, me, kSlotTime, FakeChain::kSlotsPerEpoch})
                      .value()},
          signer_{local_, member_->keys(), member_->shares(), parts.clock, kSlotTime},
          quorum_{protectors, member_->keys()},
          group_{parts.io.get_executor()} {
        std::vector<std::unique_ptr<beacon::BeaconNode>> list;
        list.push_back(std::make_unique<FakeNode>("http://node" + std::to_string(me), parts.chain, parts.clock, control));
        nodes_ = std::make_unique<beacon::BeaconNodes>(parts.io.get_executor(), parts.clock, beacon::BeaconNodesOptions{},
                                                       std::move(list));
        EngineOptions options;
        options.safety.doppelganger.enabled = false;
        options.covalidator = member_.get();
        EngineHooks hooks;
        hooks.on_report = [this](const duties::SlotReport& report) { reports.push_back(report); };
        engine_ = std::make_unique<Engine>(parts.io.get_executor(), parts.clock, *nodes_, signer_, quorum_, options,
                                           std::move(hooks));
        group_.spawn("engine", run_engine(*nodes_, *engine_, parts.clock, 1, false, start));
    }
    void request_stop() { engine_->request_stop(); }
    void stop() {
        group_.cancel();
        group_.spawn("stop", nodes_->stop());
    }
    [[nodiscard]] const Engine& engine() const { return *engine_; }

private:
    signing::LocalDoor local_;
    std::unique_ptr<DistributedNode> member_;
    distributed::ThresholdSigner signer_;
    distributed::ShareQuorum quorum_;
    std::unique_ptr<beacon::BeaconNodes> nodes_;
    std::unique_ptr<Engine> engine_;
    TaskGroup group_;
};

class ClusterEngineTest : public ::testing::Test {
protected:
    boost::asio::io_context io;
    VirtualTime time{io, WallTime{1'800'000'000s}};
    VirtualClock clock{time};
    FakeChain chain{WallTime{1'800'000'000s} - 16 * kSlotTime + 2s};  // slot 16 begins in 2 s
    WorkerPool workers{0};
    SystemRandom random;
    SeededRandom chance{1};
    DealtCluster cluster = distributed::deal(kNodes, 3, kValidators);
    distributed::TestNetwork network{kNodes, clock, chance};
    std::array<std::unique_ptr<Node>, kNodes> nodes;

    void begin() {
        for (const auto& validator : cluster.lock.validators) chain.keys.push_back(validator.key);
        chain.validators = kValidators;
        for (std::size_t i = 0; i < kNodes; ++i) start(i);
        time.advance(1s);
        for (const auto& node : nodes) ASSERT_TRUE(node->start.running) << node->start.error;
    }
    void start(std::size_t node) {
        nodes[node] = std::make_unique<Node>(NodeEnvironment{io, clock, chain, workers, random, network, cluster}, node);
    }
    void go_to(std::uint64_t slot) {
        time.advance(chain.genesis.time + kSlotTime * static_cast<std::int64_t>(slot) + 1ms - time.wall());
    }
    void TearDown() override {
        for (const auto& node : nodes) node->request_stop();
        time.advance(5 * kSlotTime);
        for (const auto& node : nodes) node->stop();
        time.advance(1s);
    }

    // The distinct attestations for slots in [first, end) that this node's beacon node received.
    [[nodiscard]] std::size_t attestations(std::size_t node, std::uint64_t first, std::uint64_t end) const {
        std::set<std::pair<std::uint64_t, std::uint64_t>> all;
        for (const FakeNode::Sent& sent : nodes[node]->control.sent) {
            if (sent.slot >= Slot{first} && sent.slot < Slot{end}) all.emplace(sent.validator.value, sent.slot.value);
        }
        return all.size();
    }
    void expect_right_heads() const {
        for (const auto& node : nodes) {
            for (const FakeNode::Sent& sent : node->control.sent) {
                EXPECT_EQ(sent.block, chain.block(chain.head_at(sent.slot))) << "slot " << sent.slot.value;
            }
        }
    }
};

TEST_F(ClusterEngineTest, AllNodesPublishEveryAggregatedAttestation) {
    begin();
    go_to(24);
    for (std::size_t node = 0; node < kNodes; ++node) EXPECT_EQ(attestations(node, 16, 24), kValidators) << "node " << node;
    expect_right_heads();
}

TEST_F(ClusterEngineTest, ParticipationCountsEachPeersPartialSignatures) {
    using distributed::CountedDuty;
    using distributed::SignatureCount;
    begin();
    network.stop(3);
    go_to(25);  // the counts of slots 16 to 23 are final
    EXPECT_EQ(network.participation(0, 1, CountedDuty::kAttestation), (SignatureCount{kValidators, kValidators}));
    EXPECT_EQ(network.participation(0, 3, CountedDuty::kAttestation), (SignatureCount{kValidators, 0}));
    EXPECT_EQ(network.participation(0, 0, CountedDuty::kAttestation), SignatureCount{});
}

TEST_F(ClusterEngineTest, NodeAnnouncesWhetherItCanSign) {
    begin();
    go_to(18);
    EXPECT_EQ(network.readiness(1), distributed::Readiness{});
    nodes[1]->control.down = true;
    go_to(22);
    EXPECT_TRUE(network.readiness(1).has(distributed::Obstacle::kBeaconNodes));
    EXPECT_TRUE(network.readiness(0).can_lead());
    nodes[1]->control.down = false;
    go_to(26);
    EXPECT_TRUE(network.readiness(1).can_lead());
}

TEST_F(ClusterEngineTest, ProtectorsSeeOnlyTheKeyShares) {
    begin();
    go_to(20);
    for (std::size_t node = 0; node < kNodes; ++node) {
        ASSERT_FALSE(nodes[node]->protectors.requests.empty());
        for (const auto& request : nodes[node]->protectors.requests) {
            for (const PublicKey& key : request.keys) {
                EXPECT_TRUE(std::ranges::any_of(cluster.lock.validators,
                                                [&](const auto& one) { return one.public_shares[node] == key; }));
            }
        }
    }
}

TEST_F(ClusterEngineTest, OneNodeDead_NothingIsMissed) {
    begin();
    go_to(18);
    network.stop(2);
    go_to(32);
    for (const std::size_t node : {0U, 1U, 3U}) EXPECT_EQ(attestations(node, 16, 32), 2 * kValidators) << "node " << node;
    EXPECT_EQ(attestations(2, 19, 32), 0U);
    expect_right_heads();
}

TEST_F(ClusterEngineTest, TwoNodesDead_NothingIsSigned_AndDutiesGoOnWhenOneIsBack) {
    begin();
    go_to(18);
    network.stop(2);
    network.stop(3);
    go_to(24);
    for (std::size_t node = 0; node < kNodes; ++node) EXPECT_EQ(attestations(node, 18, 24), 0U) << "node " << node;
    const std::vector<HealthCheck> checks = nodes[0]->engine().checks();
    const auto check = std::ranges::find(checks, "cluster_nodes", &HealthCheck::name);
    ASSERT_NE(check, checks.end());
    EXPECT_FALSE(check->ok);
    EXPECT_EQ(check->detail, "2 of 4 nodes can sign, 3 are needed; node 2: unresponsive; node 3: unresponsive");
    network.start(3);
    go_to(32);
    EXPECT_EQ(attestations(0, 25, 32), attestations(1, 25, 32));
    EXPECT_GE(attestations(0, 24, 32), kValidators - 1);
    expect_right_heads();
}

TEST_F(ClusterEngineTest, AttestationsMissedForLackOfPeers_AreSentLate) {
    begin();
    go_to(24);
    network.stop(2);
    network.stop(3);
    go_to(28);
    EXPECT_EQ(attestations(0, 24, 28), 0U);
    network.start(3);
    go_to(32);
    for (const std::size_t node : {0U, 1U, 3U}) EXPECT_EQ(attestations(node, 24, 32), kValidators) << "node " << node;
    expect_right_heads();
}

TEST_F(ClusterEngineTest, NodeThatMissedTheLastEpoch_ConfirmsItsCheckpointsAndSignsLate) {
    begin();
    go_to(24);
    network.stop(2);
    nodes[3]->control.down = true;
    go_to(31);
    network.stop(3);
    go_to(32);
    EXPECT_EQ(attestations(0, 24, 32), 0U);
    nodes[3]->control.down = false;
    network.start(3);
    go_to(40);
    EXPECT_GE(attestations(0, 24, 32), kValidators / 2) << "all but those that attested in the new epoch first";
}

TEST_F(ClusterEngineTest, OneNodeLags_AllAttestationsAreCorrect) {
    begin();
    nodes[1]->control.block_delay = 5s;
    nodes[2]->control.block_delay = 900ms;
    go_to(32);
    for (std::size_t node = 0; node < kNodes; ++node) EXPECT_EQ(attestations(node, 16, 32), 2 * kValidators) << "node " << node;
    expect_right_heads();
}

TEST_F(ClusterEngineTest, BeaconNodeOfOneNodeIsDown_ItSignsNoCheckpointsThatItCannotConfirm) {
    begin();
    go_to(24);
    nodes[1]->control.down = true;
    const std::size_t before = nodes[1]->protectors.requests.size();
    go_to(32);
    EXPECT_EQ(nodes[1]->protectors.requests.size(), before);
    EXPECT_EQ(attestations(2, 24, 32), kValidators);
}

TEST_F(ClusterEngineTest, OneNodeOnAFork_TheOthersAttest_AndItSignsNothing) {
    begin();
    go_to(24);
    nodes[1]->control.forked_source = true;
    nodes[1]->control.block_delay = 100ms;
    const std::size_t before = nodes[1]->protectors.requests.size();
    go_to(32);
    EXPECT_EQ(nodes[1]->protectors.requests.size(), before);
    EXPECT_EQ(attestations(0, 24, 32), kValidators);
    EXPECT_TRUE(nodes[1]->reports.back().gave_up.value().detail.starts_with("not signed: the peers decided on source 2"));
}

// A protector that recorded the fork's source would lock its node out afterwards.
TEST_F(ClusterEngineTest, HalfOfTheNodesOnAFork_NoProtectorRecordsItsSource_NotLateEither) {
    begin();
    go_to(24);
    for (const std::size_t node : {0U, 1U}) nodes[node]->control.forked_source = true;
    go_to(32);
    EXPECT_EQ(attestations(2, 24, 32), 0U);
    for (const std::size_t node : {0U, 1U}) nodes[node]->control.forked_source = false;
    go_to(40);
    EXPECT_EQ(attestations(2, 32, 40), kValidators);
    for (const auto& node : nodes) {
        for (const auto& request : node->protectors.requests) EXPECT_NE(request.data.source.root, FakeChain::root(0xF0, 0));
    }
}

TEST_F(ClusterEngineTest, FirstBlockOfAnEpochReachesHalfOfTheNodesLate_ItsSlotIsStillAttested) {
    begin();
    go_to(24);
    for (const std::size_t node : {0U, 1U}) nodes[node]->control.block_delay = 4200ms;
    go_to(26);
    EXPECT_EQ(attestations(2, 24, 25), 1U);
    EXPECT_EQ(attestations(2, 25, 26), 1U);
}

TEST_F(ClusterEngineTest, MissedBlock_TheOlderHeadIsVotedFor) {
    chain.missing_blocks = {18, 19, 20, 21};
    begin();
    go_to(24);
    EXPECT_EQ(attestations(0, 16, 24), kValidators);
    expect_right_heads();
}

TEST_F(ClusterEngineTest, SyncCommitteeMessages_NameTheHeadThatWasAgreedOn) {
    chain.sync_members = {1, 3};
    begin();
    nodes[1]->control.block_delay = 5s;  // its own messages would name another head
    go_to(20);
    for (const auto& node : nodes) ASSERT_GE(node->control.sync_messages.size(), 3U);
    EXPECT_EQ(nodes[1]->control.sync_messages.back(), nodes[0]->control.sync_messages.back());
}

}  // namespace
}  // namespace holdfast::validator
