// Goal: valid shares are identified even without a cluster lock, and a Byzantine node cannot block them.
#include "stakewise/relayer/claims.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "tests/stakewise/relayer/cluster.hpp"

namespace holdfast::relayer {
namespace {

using testing::ElementsAre;
using testing::IsEmpty;

const Root kRoot = stakewise::exit_signing_root(hoodi(), ValidatorIndex{100});

std::vector<std::uint64_t> nodes_of(const std::vector<ethereum::SignatureShare>& shares) {
    std::vector<std::uint64_t> nodes;
    nodes.reserve(shares.size());
    for (const auto& share : shares) nodes.push_back(share.index);
    std::ranges::sort(nodes);
    return nodes;
}

TEST(RelayerClaims, AcceptedOnceAThresholdReportsThem) {
    const TestValidator one = test_validator(1);
    const ShareSet& valid = one.known.shares;
    ShareSet forged = valid;
    forged[3].key = test_validator(2).known.key;
    Claims claims;
    claims.add(one.known.key, forged, 4, {});
    for (const std::uint64_t node : {1U, 1U, 2U}) {
        claims.add(one.known.key, valid, node, {{one.known.key, ValidatorIndex{100}, {}, one.sign(node, kRoot), {}}});
        EXPECT_FALSE(claims.settle(one.known.key, 3));
    }
    EXPECT_TRUE(claims.has(one.known.key, valid));
    claims.add(one.known.key, valid, 3, {});
    const auto agreed = claims.settle(one.known.key, 3);
    ASSERT_TRUE(agreed);
    EXPECT_EQ(agreed->set[3].key, valid[3].key);
    EXPECT_EQ(agreed->signatures.size(), 2U);
    EXPECT_THAT(agreed->others, ElementsAre(4));
    EXPECT_FALSE(claims.has(one.known.key, valid));
}

TEST(RelayerClaims, ForgedSetsDoNotEvictTheValidOne) {
    const TestValidator one = test_validator(1);
    Claims claims;
    claims.add(one.known.key, one.known.shares, 1, {});
    claims.add(one.known.key, one.known.shares, 2, {});
    for (std::uint8_t i = 0; i < 200; ++i) claims.add(one.known.key, {{4, PublicKey{{i}}}}, 4, {});
    claims.add(one.known.key, one.known.shares, 3, {});
    EXPECT_TRUE(claims.settle(one.known.key, 3));
}

TEST(RelayerUnverifiedShares, FindsTheSubsetThatCombines) {
    const TestValidator one = test_validator(1);
    const PublicKey& key = one.known.key;
    const auto valid = [&one](std::size_t node) { return one.sign(node, kRoot); };
    ethereum::SignatureShare forged = valid(1);
    forged.index = 3;  // impersonates another node
    EXPECT_THAT(find_valid(key, kRoot, 3, {forged, valid(1), valid(2)}), IsEmpty());
    EXPECT_THAT(nodes_of(find_valid(key, kRoot, 3, {forged, valid(1), valid(2), valid(4)})), ElementsAre(1, 2, 4));
    EXPECT_THAT(nodes_of(find_valid(key, kRoot, 3, {forged, valid(1), valid(2), valid(4), valid(3)})), ElementsAre(1, 2, 3, 4));
    EXPECT_THAT(find_valid(key, kRoot, 3, {{1, Signature{}}, {2, Signature{}}, {3, Signature{}}}), IsEmpty());
}

}  // namespace
}  // namespace holdfast::relayer
