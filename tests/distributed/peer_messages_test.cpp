// Goal: peer messages survive a round trip, and a QBFT signature covers every field that it must.
#include "distributed/peer_messages.hpp"

#include <gtest/gtest.h>

#include "distributed/transport.hpp"

namespace holdfast::distributed {
namespace {

constexpr ConsensusId kInstance{ConsensusKind::kBlock, Slot{40}};

QbftMessage qbft_message(QbftType kind, std::size_t author, std::vector<QbftMessage> justification = {}) {
    QbftMessage made{kind, kInstance, author, 2, Root{{7}}, 1};
    made.signature = {1, 2, 3};
    made.justification = std::move(justification);
    return made;
}

void expect_same(const PeerMessage& message) {
    const auto again = decode(encode(message));
    ASSERT_TRUE(again) << again.error().message;
    EXPECT_EQ(again.value(), message);
}

TEST(PeerMessages, AllKindsRoundTrip) {
    const QbftMessage change =
        qbft_message(QbftType::kRoundChange, 3, {qbft_message(QbftType::kPrepare, 0), qbft_message(QbftType::kPrepare, 1)});
    expect_same(ConsensusMessage{qbft_message(QbftType::kProposal, 1, {change, change}), {5, 6}});
    expect_same(ValueRequest{kInstance, Root{{7}}});
    expect_same(ValueMessage{kInstance, {1, 2}});
    expect_same(ContentsMessage{kInstance, Root{{7}}, {3}});
    const PartialSignatures::Signed attestation{{Root{{8}}, Slot{41}, ConsensusKind::kAttestation},
                                                {{0, Signature{{1}}}, {9, Signature{{2}}}}};
    const PartialSignatures::Signed aggregate{{Root{{9}}, Slot{41}, {}}, {{3, Signature{{3}}}}};
    expect_same(PartialSignatures{true, {attestation, aggregate}});
    expect_same(PartialSignatures{false, {}});
}

TEST(PeerMessages, TruncatedOrTooDeep_AreRejected) {
    Octets cut = encode(ConsensusMessage{qbft_message(QbftType::kPrepare, 1), {}});
    cut.pop_back();
    EXPECT_FALSE(decode(cut));
    QbftMessage deep = qbft_message(QbftType::kPrepare, 1);
    for (int i = 0; i < 3; ++i) deep = qbft_message(QbftType::kRoundChange, 1, {deep});
    EXPECT_FALSE(decode(encode(ConsensusMessage{deep, {}})));
    EXPECT_FALSE(decode({}));
}

TEST(PeerMessages, LargestBatch_FitsIntoAFrame) {
    PartialSignatures most{true, std::vector<PartialSignatures::Signed>(kSharesPerMessage)};
    for (PartialSignatures::Signed& one : most.all) one.shares.resize(1);
    EXPECT_LE(encode(most).size(), longest_body(Lane::kPriority));
    expect_same(most);
    most.all.back().shares.resize(2);
    EXPECT_FALSE(decode(encode(most)));
}

TEST(PeerMessages, SignedPart_DiffersWithEveryField) {
    const QbftMessage one = qbft_message(QbftType::kPrepare, 1);
    std::vector<QbftMessage> others(7, one);
    others[0].kind = QbftType::kCommit;
    others[1].instance.slot = Slot{41};
    others[2].instance.kind = ConsensusKind::kAttestation;
    others[3].author = 2;
    others[4].round = 3;
    others[5].value = Root{{8}};
    others[6].prepared_round = 0;
    for (const QbftMessage& other : others) EXPECT_NE(signed_part(other), signed_part(one));
}

}  // namespace
}  // namespace holdfast::distributed
