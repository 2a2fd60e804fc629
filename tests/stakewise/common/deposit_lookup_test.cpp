// Goal: a key counts as unused only if a synced beacon node of the right chain says so.
#include "stakewise/common/deposit_lookup.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "shared/ethereum/bls.hpp"
#include "shared/ethereum/interop_keys.hpp"
#include "stakewise/common/signing.hpp"
#include "tests/stakewise/common/mock_chain.hpp"

namespace holdfast::stakewise {
namespace {

using testing::HasSubstr;

class DepositLookupTest : public MockChainTest {
protected:
    const PublicKey active{{1}};
    const PublicKey pending{{2}};
    const PublicKey unused{{3}};
    WorkerPool workers{0};
    DepositLookup lookup{beacon_addresses(mock, {"http://a", "http://b"}), clock, workers, mock.network};

    void SetUp() override {
        mock.deposit(active, mock.head - 5000);
        mock.deposit(pending, mock.head - 1);
    }
    Result<KeyStates> find_all() { return finish(lookup.find({active, pending, unused})); }
    [[nodiscard]] KeyStates expected() const { return {{active, KeyState::kValidator}, {pending, KeyState::kPending}}; }
};

TEST_F(DepositLookupTest, UnusableNodesAreSkippedAndNamed) {
    const std::map<std::string, std::function<void(MockNode&)>> faults{
        {"is syncing", [](MockNode& node) { node.syncing = true; }},
        {"is optimistic", [](MockNode& node) { node.optimistic = true; }},
        {"execution node is offline", [](MockNode& node) { node.el_offline = true; }},
        {"is stalled", [](MockNode& node) { node.lag = 6; }},
        {"is on hoodi, not on mainnet", [](MockNode& node) { node.other_chain = find_network("hoodi").value(); }},
    };
    for (const auto& [reason, inject] : faults) {
        SCOPED_TRACE(reason);
        for (const char* host : {"a", "b"}) {
            mock.nodes = {};
            inject(mock.nodes[host]);
            ++mock.head;
            EXPECT_EQ(find_all().value(), expected());
            EXPECT_EQ(mock.nodes[host].queue_requests, 0U);
        }
        inject(mock.nodes["a"]);
        EXPECT_FALSE(find_all());
        EXPECT_THAT(lookup.problem(), HasSubstr(reason));
    }
}

TEST_F(DepositLookupTest, ANodeSlightlyBehind_TheHigherHeadIsUsed) {
    mock.nodes["a"].lag = 2;
    EXPECT_EQ(find_all().value(), expected());
}

TEST_F(DepositLookupTest, EmptySlots_NodesStayUsable) {
    mock.nodes["a"].lag = mock.nodes["b"].lag = 3;
    EXPECT_TRUE(find_all());
}

TEST_F(DepositLookupTest, ADepositAppliedBetweenTheRequests_IsFound) {
    mock.after_beacon_list = [this] { mock.head += MockChain::kQueueBlocks; };
    EXPECT_EQ(state_of(find_all().value(), pending), KeyState::kValidator);
}

TEST_F(DepositLookupTest, TheQueueIsFetchedOncePerHead) {
    ASSERT_TRUE(find_all());
    EXPECT_EQ(find_all().value(), expected());
    EXPECT_EQ(mock.nodes["a"].queue_requests, 1U);
    mock.deposit(unused, ++mock.head);
    EXPECT_EQ(state_of(find_all().value(), unused), KeyState::kPending);
}

TEST_F(DepositLookupTest, WatchNoticesAStallAndTheRecovery) {
    TaskGroup group{io.get_executor()};
    EXPECT_NE(lookup.problem(), "");
    group.spawn("watch", lookup.watch({active}, {}));
    time.advance(std::chrono::seconds{1});
    EXPECT_EQ(lookup.problem(), "");
    mock.nodes["a"].lag = mock.nodes["b"].lag = 100;
    time.advance(std::chrono::seconds{12});
    EXPECT_THAT(lookup.problem(), HasSubstr("is stalled"));
    mock.nodes["b"].lag = 0;
    time.advance(std::chrono::seconds{12});
    EXPECT_EQ(lookup.problem(), "");
    group.cancel();
    time.advance(std::chrono::seconds{1});
}

TEST_F(DepositLookupTest, OwnedByAVault) {
    const Address vault{{0x5a}};
    const Root ordinary = withdrawal_credentials({vault, ValidatorType::kOrdinary, {}});
    const Root compounding = withdrawal_credentials({vault, ValidatorType::kCompounding, {}});
    const Root foreign = withdrawal_credentials({Address{{0x66}}, ValidatorType::kCompounding, {}});
    Root bls = ordinary;
    bls.bytes[0] = 0;
    std::set<PublicKey> keys{unused};
    const auto add = [&](std::uint8_t id, std::uint64_t age, const Root& credentials) {
        keys.insert(PublicKey{{id}});
        mock.deposit(PublicKey{{id}}, mock.head - age, credentials);
    };
    add(10, 5000, ordinary);
    add(11, 5000, compounding);
    add(11, 5, foreign);  // a top-up changes nothing
    add(12, 5, compounding);
    add(20, 5000, foreign);
    add(20, 5, compounding);
    add(21, 5000, bls);
    add(22, 6, foreign);
    add(22, 5, compounding);
    EXPECT_EQ(finish(lookup.owned_by(vault, keys)).value(), (std::set{PublicKey{{10}}, PublicKey{{11}}, PublicKey{{12}}}));
}

TEST_F(DepositLookupTest, NextIndexCountsEachNewKeyWithAValidDepositOnce) {
    const auto add_signed = [this](std::uint64_t number, bool valid) {
        const auto secret = ethereum::interop_secret(number);
        const PublicKey key = ethereum::derive_public_key(secret);
        const Root root = deposit_signing_root(mock.network, {key, Root{}, valid ? kDepositMin : kDepositMax});
        mock.deposit(key, mock.head);
        mock.deposits.back().signature = ethereum::bls_sign(secret, ethereum::HashedMessage{root});
    };
    mock.deposit(active, mock.head);
    add_signed(0, true);
    add_signed(0, true);
    add_signed(1, false);
    EXPECT_EQ(finish(lookup.next_index()).value(), ValidatorIndex{MockChain::kFirstIndex + 2});
    add_signed(1, true);
    EXPECT_EQ(finish(lookup.next_index()).value(), ValidatorIndex{MockChain::kFirstIndex + 3});
}

}  // namespace
}  // namespace holdfast::stakewise
