// Goal: a node's first partial signature counts, a conflicting one is reported, and memory use is bounded.
#include "distributed/partial_signatures/store.hpp"

#include <gtest/gtest.h>

namespace holdfast::distributed {
namespace {

using Outcome = PartialSignatureStore::Outcome;

constexpr Root kMessage{{1}};
constexpr Root kOther{{2}};
const SharedMessage kAttestationMessage{kMessage, Slot{40}, ConsensusKind::kAttestation};
const SharedMessage kOtherAttestation{kOther, Slot{40}, ConsensusKind::kAttestation};

struct PartialSignatureStoreTest : testing::Test {
    PartialSignatureStore store{4, 2, 3, {}};
    PartialSignatureStoreTest() { store.begin_slot(Slot{40}); }

    Outcome add(std::size_t node, const SharedMessage& message = kAttestationMessage, std::size_t validator = 0) {
        return store.add(message, {node, validator, Signature{{static_cast<std::uint8_t>(node + 1)}}});
    }
};

TEST_F(PartialSignatureStoreTest, ThresholdIsSignalledOnceAndLaterSharesAreKept) {
    EXPECT_EQ(add(0), Outcome::kKept);
    EXPECT_EQ(add(2), Outcome::kKept);
    EXPECT_EQ(add(0), Outcome::kKnown);
    EXPECT_EQ(add(3), Outcome::kEnough);
    EXPECT_EQ(add(1), Outcome::kKept);
    const auto shares = store.take(kMessage, 0);
    ASSERT_EQ(shares.size(), 4U);
    EXPECT_EQ(shares[3].index, 4U);
    EXPECT_EQ(shares[3].signature, (Signature{{4}}));
    EXPECT_TRUE(store.take(kMessage, 1).empty());
    EXPECT_EQ(store.find(kMessage, 0, 2), (Signature{{3}}));
    EXPECT_FALSE(store.find(kMessage, 1, 2));
}

TEST_F(PartialSignatureStoreTest, SharesOfDifferentMessages_AreNotCountedTogether) {
    add(0);
    add(1, kOtherAttestation);
    EXPECT_EQ(add(2), Outcome::kKept);
    EXPECT_EQ(add(1), Outcome::kConflict);
    EXPECT_EQ(store.take(kMessage, 0).size(), 2U);
    EXPECT_EQ(add(3), Outcome::kEnough);
}

TEST_F(PartialSignatureStoreTest, UnslashableMessages_DoNotConflict) {
    EXPECT_EQ(add(1, {kMessage, Slot{40}, {}}), Outcome::kKept);
    EXPECT_EQ(add(1, {kOther, Slot{40}, {}}), Outcome::kKept);
}

TEST_F(PartialSignatureStoreTest, DroppedShare_MakesRoom) {
    add(0, kOtherAttestation);
    store.drop(kOtherAttestation, 0, 0);
    EXPECT_EQ(add(0), Outcome::kKept);
}

TEST_F(PartialSignatureStoreTest, OutOfRangeShares_AreNotKept) {
    EXPECT_EQ(add(4), Outcome::kImpossible);
    EXPECT_EQ(add(0, kAttestationMessage, 2), Outcome::kImpossible);
    EXPECT_EQ(add(0, {kMessage, Slot{105}, {}}), Outcome::kImpossible);
    EXPECT_EQ(add(0, {kMessage, Slot{37}, {}}), Outcome::kImpossible);
    EXPECT_EQ(add(0, {kMessage, Slot{7}, ConsensusKind::kAttestation}), Outcome::kImpossible);
    EXPECT_EQ(add(0, {kMessage, Slot{8}, ConsensusKind::kAttestation}), Outcome::kKept);
    store.begin_slot(Slot{41});
    EXPECT_TRUE(store.take(kMessage, 0).empty());
}

TEST_F(PartialSignatureStoreTest, OneNodeCannotFillTheMemory) {
    std::size_t kept = 0;
    for (std::uint64_t i = 0; i < 2 * PartialSignatureStore::kPerNode; ++i) {
        SharedMessage message{{}, Slot{40}, {}};
        for (std::size_t byte = 0; byte < 8; ++byte) message.root.bytes[byte] = static_cast<std::uint8_t>(i >> (8 * byte));
        if (add(0, message) == Outcome::kKept) ++kept;
    }
    EXPECT_EQ(kept, PartialSignatureStore::kPerNode + 2 * PartialSignatureStore::kPerValidator);
    EXPECT_EQ(add(1), Outcome::kKept);
    store.begin_slot(Slot{50});
    EXPECT_EQ(add(0, {kOther, Slot{50}, {}}), Outcome::kKept);
}

}  // namespace
}  // namespace holdfast::distributed
