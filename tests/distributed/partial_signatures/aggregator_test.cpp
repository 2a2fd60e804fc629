// Goal: only valid group signatures are returned, and exactly the nodes with invalid partial signatures are identified.
#include "distributed/partial_signatures/aggregator.hpp"

#include <gtest/gtest.h>

#include "tests/distributed/dealt.hpp"

namespace holdfast::distributed {
namespace {

constexpr Root kMessage{{7}};

struct AggregatorTest : testing::Test {
    DealtCluster cluster = deal(4, 3, 3);
    ThresholdAggregator aggregator = ThresholdAggregator::create(cluster.lock).value();
    SeededRandom random{5};

    // The partial signatures of these nodes, in this order.
    [[nodiscard]] std::vector<Gathered> gather(const std::vector<std::size_t>& nodes, const Root& root = kMessage) const {
        const ethereum::HashedMessage message{root};
        std::vector<Gathered> all(3);
        for (std::size_t validator = 0; validator < all.size(); ++validator) {
            all[validator].message = root;
            all[validator].validator = validator;
            for (const std::size_t node : nodes)
                all[validator].shares.push_back(
                    {node + 1, ethereum::bls_sign(cluster.nodes[node].shares[validator].view(), message)});
        }
        return all;
    }
    void expect_group_signatures(const Aggregated& result, std::size_t count) const {
        ASSERT_EQ(result.group_signatures.size(), count);
        for (const GroupSignature& one : result.group_signatures)
            EXPECT_TRUE(ethereum::bls_verify(cluster.lock.validators[one.validator].key, one.message, one.signature));
    }
};

TEST_F(AggregatorTest, AnyThreshold_GivesEverySignature) {
    for (const std::vector<std::size_t>& nodes : {std::vector<std::size_t>{0, 1, 2}, {3, 0, 2}, {0, 1, 2, 3}}) {
        const Aggregated result = aggregator.combine(gather(nodes), random);
        expect_group_signatures(result, 3);
        EXPECT_TRUE(result.invalid.empty());
    }
    EXPECT_TRUE(aggregator.combine(gather({0, 1}), random).group_signatures.empty());
}

TEST_F(AggregatorTest, InvalidShare_IsFoundAndReplaced) {
    auto gathered = gather({0, 1, 2, 3});
    gathered[1].shares[0].signature = gathered[0].shares[0].signature;  // of another validator
    gathered[2].shares[2].signature = Signature{};                      // not a signature
    const Aggregated result = aggregator.combine(gathered, random);
    expect_group_signatures(result, 3);
    ASSERT_EQ(result.invalid.size(), 2U);
    EXPECT_EQ(result.invalid[0].validator + result.invalid[1].validator, 3U);
    EXPECT_EQ(result.invalid[0].node + result.invalid[1].node, 2U);
}

TEST_F(AggregatorTest, SeveralMessagesTogether_EachHasItsOwnCulprit) {
    std::vector<Gathered> all = gather({0, 1, 2, 3});
    std::vector<Gathered> others = gather({0, 1, 2, 3}, Root{{8}});
    others[2].shares[1].signature = all[2].shares[1].signature;  // of the first message
    all.insert(all.end(), others.begin(), others.end());
    const Aggregated result = aggregator.combine(all, random);
    expect_group_signatures(result, 6);
    ASSERT_EQ(result.invalid.size(), 1U);
    EXPECT_EQ(result.invalid[0].message, (Root{{8}}));
    EXPECT_EQ(result.invalid[0].validator, 2U);
    EXPECT_EQ(result.invalid[0].node, 1U);
}

TEST_F(AggregatorTest, TooFewValidShares_GiveNoSignature) {
    auto gathered = gather({0, 1, 3});
    gathered[1].shares[2].signature = gathered[1].shares[0].signature;
    const Aggregated result = aggregator.combine(gathered, random);
    expect_group_signatures(result, 2);
    ASSERT_EQ(result.invalid.size(), 1U);
    EXPECT_EQ(result.invalid[0].validator, 1U);
    EXPECT_EQ(result.invalid[0].node, 3U);
}

}  // namespace
}  // namespace holdfast::distributed
