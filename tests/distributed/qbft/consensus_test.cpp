// Goal: the nodes agree on one value whatever one of four sends. Method: their messages in virtual time.
#include "distributed/qbft/consensus.hpp"

#include <gtest/gtest.h>

#include <array>

#include "shared/base/task_group.hpp"
#include "shared/base/virtual_clock.hpp"
#include "shared/ethereum/hash.hpp"
#include "tests/distributed/test_transport.hpp"

namespace holdfast::distributed {
namespace {

using namespace std::chrono_literals;

struct QbftConsensusTest : testing::Test {
    const ConsensusId attestation{ConsensusKind::kAttestation, Slot{40}};
    const ConsensusId block{ConsensusKind::kBlock, Slot{40}};
    boost::asio::io_context io;
    VirtualTime time{io};
    VirtualClock clock{time};
    SeededRandom chance{1};
    TestNetwork network{4, clock, chance};
    std::vector<std::unique_ptr<Consensus>> nodes;
    TaskGroup group{io.get_executor()};

    QbftConsensusTest() {
        for (std::size_t i = 0; i < 4; ++i) {
            nodes.push_back(std::make_unique<Consensus>(clock, network.transport(i), ConsensusOptions{4, i, 12s}));
            network.transport(i).on_message([this, i](std::size_t author, Lane /*lane*/, std::span<const std::uint8_t> body) {
                nodes[i]->on_message(author, decode(body).value());
            });
            nodes[i]->begin_slot(attestation.slot, true);
        }
    }
    ~QbftConsensusTest() override {
        for (std::size_t i = 0; i < 4; ++i) network.transport(i).on_message({});
    }
    [[nodiscard]] Consensus::Subscription subscribe(std::size_t node) { return subscribe(node, attestation); }
    [[nodiscard]] Consensus::Subscription subscribe(std::size_t node, const ConsensusId& id) {
        return nodes[node]->subscribe(
            id, [](std::uint64_t /*round*/, const Octets& /*value*/) { return Validation::kGood; },
            [](const Octets& /*value*/) {});
    }
};

TEST_F(QbftConsensusTest, OneNodeSendsManyValues_TheOthersStillDecide) {
    for (std::uint8_t i = 0; i < 40; ++i)
        network.transport(3).send(Lane::kPriority, encode(ValueMessage{attestation, {i, 0}}), {});
    time.advance(100ms);

    const Consensus::Subscription first = subscribe(0);
    const Consensus::Subscription second = subscribe(1);
    const Consensus::Subscription third = subscribe(2);
    // Node 1 leads the first round; the other nodes have different candidates.
    for (std::uint8_t i = 0; i < 3; ++i) nodes[i]->propose(attestation, {i});
    time.advance(100ms);

    for (std::size_t i = 0; i < 3; ++i) EXPECT_EQ(nodes[i]->agreed(attestation), Octets{1}) << i;
}

// Node 2 leads the first round, and node 1 the fourth.
TEST_F(QbftConsensusTest, LeadersWithoutAValue_AreSkippedWithoutATimeout) {
    const auto subscribe_strictly = [this](std::size_t node) {
        return nodes[node]->subscribe(
            block,
            [](std::uint64_t /*round*/, const Octets& value) {
                return value == Octets{1} ? Validation::kGood : Validation::kBad;
            },
            [](const Octets& /*value*/) {});
    };
    const std::array subscriptions{subscribe_strictly(0), subscribe_strictly(1), subscribe_strictly(2), subscribe_strictly(3)};
    for (std::size_t i = 0; i < 4; ++i) nodes[i]->propose(block, i == 1 ? Octets{1} : Octets{});
    time.advance(500ms);

    for (std::size_t i = 0; i < 4; ++i) EXPECT_EQ(nodes[i]->agreed(block), Octets{1}) << i;
}

// Invalid contents that arrive first, from the node with the lowest index, must not hide the valid ones.
TEST_F(QbftConsensusTest, OneNodeSendsOtherContents_TheRightOnesAreFound) {
    const Octets valid{7, 7};
    const std::array subscriptions{subscribe(0, block), subscribe(1, block), subscribe(2, block), subscribe(3, block)};
    const Root agreed = ethereum::sha256(Octets{1});
    network.transport(0).send(Lane::kBulk, encode(ContentsMessage{block, agreed, {6, 6}}), {});
    time.advance(10ms);
    nodes[2]->propose(block, {1}, valid);
    time.advance(100ms);

    std::array<std::optional<Octets>, 4> found;
    const auto fetch_contents = [](Consensus& consensus, ConsensusId id, Octets wanted, SteadyTime until,
                                   std::optional<Octets>& to) -> Task<void> {
        Consensus::ContentsCheck is_valid = [wanted](const Octets& contents) { return contents == wanted; };
        to = co_await consensus.contents(id, std::move(is_valid), until);
    };
    for (std::size_t i = 0; i < 4; ++i)
        group.spawn("contents", fetch_contents(*nodes[i], block, valid, clock.steady() + 1s, found[i]));
    time.advance(2s);
    for (std::size_t i = 0; i < 4; ++i) EXPECT_EQ(found[i], valid) << i << ": the proposer must find them too";
}

// Otherwise one node could fill the others' memory with megabytes for each slot.
TEST_F(QbftConsensusTest, OversizedAndUndecidedValues_AreNotKept) {
    std::vector<std::size_t> responses;  // sizes
    network.transport(3).on_message([&responses](std::size_t /*author*/, Lane /*lane*/, std::span<const std::uint8_t> body) {
        const Result<PeerMessage> message = decode(body);
        if (const auto* value = std::get_if<ValueMessage>(&message.value())) responses.push_back(value->value.size());
    });
    const auto request_value = [&](const Octets& value) {
        network.transport(3).send(Lane::kPriority, encode(ValueRequest{attestation, ethereum::sha256(value)}), 0);
        time.advance(10ms);
    };
    const Octets small(100, 1);
    const Octets large(100'000, 2);
    for (const Octets& value : {small, large})
        network.transport(3).send(Lane::kPriority, encode(ValueMessage{attestation, value}), 0);
    time.advance(10ms);
    request_value(large);
    EXPECT_TRUE(responses.empty()) << "too long for an attestation";
    request_value(small);
    EXPECT_EQ(responses, (std::vector<std::size_t>{100}));
    nodes[0]->begin_slot(attestation.slot + 2, true);
    request_value(small);
    EXPECT_EQ(responses.size(), 1U) << "an undecided value must be dropped";
}

}  // namespace
}  // namespace holdfast::distributed
