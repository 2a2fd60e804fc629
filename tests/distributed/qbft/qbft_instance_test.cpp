// Goal: the effect of individual QBFT messages. tests/simulation/qbft covers the properties of whole clusters.
#include "distributed/qbft/qbft_instance.hpp"

#include <gtest/gtest.h>

#include "distributed/peer_messages.hpp"

namespace holdfast::distributed {
namespace {

using namespace std::chrono_literals;

constexpr Root kValue{{1}};
constexpr Root kOther{{2}};
// Node 0 leads round 1, node 1 round 2, ...
constexpr ConsensusId kConsensusId{ConsensusKind::kAttestation, Slot{3}};

std::vector<std::uint8_t> sign_as(std::size_t author) { return {static_cast<std::uint8_t>(author)}; }

struct QbftInstanceTest : testing::Test {
    SteadyTime now{};
    QbftInstance node = make(3);

    static QbftInstance make(std::size_t me, bool participates = true) {
        QbftSettings settings{kConsensusId, 4, me, 3, 1, 500ms, 250ms, participates};
        settings.sign = [me](const QbftMessage&) { return sign_as(me); };
        settings.is_authentic = [](const QbftMessage& qbft_message) {
            return qbft_message.signature == sign_as(qbft_message.author);
        };
        return QbftInstance{std::move(settings)};
    }
    static QbftMessage qbft_message(QbftType kind, std::size_t author, std::uint64_t round, const Root& value) {
        return {.kind = kind,
                .instance = kConsensusId,
                .author = author,
                .round = round,
                .value = value,
                .signature = sign_as(author)};
    }
    static std::vector<QbftMessage> quorum(QbftType kind, std::uint64_t round, const Root& value) {
        std::vector<QbftMessage> all;
        for (const std::size_t author : {0U, 1U, 2U}) all.push_back(qbft_message(kind, author, round, value));
        return all;
    }
    // A proposal for round 2 in which one round change proves that a quorum prepared `prepared` in round 1.
    static QbftMessage proposal_after(const Root& prepared, const Root& proposed) {
        QbftMessage proposal = qbft_message(QbftType::kProposal, 1, 2, proposed);
        proposal.justification = quorum(QbftType::kRoundChange, 2, Root{});
        QbftMessage& proof = proposal.justification[1];
        proof.value = prepared;
        proof.prepared_round = 1;
        proof.justification = quorum(QbftType::kPrepare, 1, prepared);
        return proposal;
    }
    static std::vector<QbftMessage> sent_messages(const QbftActions& actions) {
        std::vector<QbftMessage> qbft_messages;
        for (const auto& action : actions) {
            if (const auto* sent = std::get_if<SendQbftMessage>(&action)) qbft_messages.push_back(sent->qbft_message);
        }
        return qbft_messages;
    }
};

TEST_F(QbftInstanceTest, FromProposalToDecision) {
    const auto asked = node.on_message(qbft_message(QbftType::kProposal, 0, 1, kValue), now);
    ASSERT_EQ(asked.size(), 1U);
    const auto prepared = sent_messages(node.on_checked(std::get<CheckValue>(asked[0]), Validation::kGood, now));
    ASSERT_EQ(prepared.size(), 1U);
    EXPECT_EQ(prepared[0].kind, QbftType::kPrepare);
    EXPECT_TRUE(sent_messages(node.on_message(qbft_message(QbftType::kPrepare, 0, 1, kValue), now)).empty());
    const auto committed = sent_messages(node.on_message(qbft_message(QbftType::kPrepare, 1, 1, kValue), now));
    ASSERT_EQ(committed.size(), 1U);
    EXPECT_EQ(committed[0].kind, QbftType::kCommit);
    node.on_message(qbft_message(QbftType::kCommit, 0, 1, kValue), now);
    EXPECT_FALSE(node.decided());
    node.on_message(qbft_message(QbftType::kCommit, 2, 1, kValue), now);
    EXPECT_EQ(node.decided(), kValue);
}

TEST_F(QbftInstanceTest, ProposalAgainstThePreparedValue_IsIgnored) {
    EXPECT_TRUE(node.on_message(proposal_after(kValue, kOther), now).empty());
    EXPECT_EQ(node.round(), 1U);
    EXPECT_EQ(node.on_message(proposal_after(kValue, kValue), now).size(), 1U);
    EXPECT_EQ(node.round(), 2U);
}

TEST_F(QbftInstanceTest, ProposalOfANonLeader_IsIgnored) {
    EXPECT_TRUE(node.on_message(qbft_message(QbftType::kProposal, 1, 1, kValue), now).empty());
    QbftMessage proposal = proposal_after(kValue, kValue);
    proposal.author = 2;
    proposal.signature = sign_as(2);
    EXPECT_TRUE(node.on_message(proposal, now).empty());
}

// Otherwise a Byzantine node could claim that any value was prepared.
TEST_F(QbftInstanceTest, UnjustifiedRoundChange_IsIgnored) {
    QbftMessage proposal = proposal_after(kOther, kOther);
    proposal.justification[1].justification[2] = proposal.justification[1].justification[0];  // one node twice
    EXPECT_TRUE(node.on_message(proposal, now).empty());
    proposal = proposal_after(kOther, kOther);
    proposal.justification[1].prepared_round = 2;
    EXPECT_TRUE(node.on_message(proposal, now).empty());
}

TEST_F(QbftInstanceTest, SecondProposalOfARound_Ignored) {
    EXPECT_EQ(node.on_message(qbft_message(QbftType::kProposal, 0, 1, kValue), now).size(), 1U);
    EXPECT_TRUE(node.on_message(qbft_message(QbftType::kProposal, 0, 1, kOther), now).empty());
    EXPECT_TRUE(node.on_checked({1, kOther}, Validation::kGood, now).empty());
}

TEST_F(QbftInstanceTest, RefusedValue_ChangesTheRoundAtOnce) {
    node.on_message(qbft_message(QbftType::kProposal, 0, 1, kValue), now);
    const auto changed = sent_messages(node.on_checked({1, kValue}, Validation::kBad, now));
    ASSERT_EQ(changed.size(), 1U);
    EXPECT_EQ(changed[0].kind, QbftType::kRoundChange);
    EXPECT_EQ(changed[0].round, 2U);
}

// A frame can hold thousands of justifications, and verification is slow: a Byzantine peer must not exhaust our CPU time.
TEST_F(QbftInstanceTest, RepeatedJustifications_AreNotVerified) {
    std::size_t verifications = 0;
    QbftSettings settings{kConsensusId, 4, 3, 3, 1, 500ms, 250ms};
    settings.sign = [](const QbftMessage&) { return sign_as(3); };
    settings.is_authentic = [&verifications](const QbftMessage& qbft_message) {
        return ++verifications > 0 && qbft_message.signature == sign_as(qbft_message.author);
    };
    QbftInstance watched{std::move(settings)};
    QbftMessage many = qbft_message(QbftType::kProposal, 1, 2, kValue);
    many.justification.assign(256, qbft_message(QbftType::kRoundChange, 1, 2, Root{}));
    EXPECT_TRUE(watched.on_message(many, now).empty());
    many.justification.resize(4);
    EXPECT_TRUE(watched.on_message(many, now).empty());
    EXPECT_EQ(verifications, 2U) << "only the two outer signatures are verified";
    // Duplicates are not verified again either.
    const QbftMessage prepare = qbft_message(QbftType::kPrepare, 1, 1, kValue);
    for (int i = 0; i < 100; ++i) watched.on_message(prepare, now);
    EXPECT_EQ(verifications, 3U);
}

// For example a head that our beacon nodes do not know: a single peer could have invented it.
TEST_F(QbftInstanceTest, UnknownValue_IsPreparedAfterAnHonestNodeHas) {
    node.on_message(qbft_message(QbftType::kProposal, 0, 1, kValue), now);
    EXPECT_TRUE(sent_messages(node.on_checked({1, kValue}, Validation::kIfPeersAccept, now)).empty());
    EXPECT_TRUE(sent_messages(node.on_message(qbft_message(QbftType::kPrepare, 0, 1, kValue), now)).empty());
    EXPECT_FALSE(sent_messages(node.on_message(qbft_message(QbftType::kPrepare, 1, 1, kValue), now)).empty());
}

// Two nodes of three are a quorum, so one node on a fork must not take another along.
TEST_F(QbftInstanceTest, OfThreeNodes_OneIsFollowedOnlyIfTheThirdIsGone) {
    for (const bool third_is_gone : {false, true}) {
        QbftSettings settings{kConsensusId, 3, 0, 2, 0, 500ms, 250ms};
        settings.sign = [](const QbftMessage&) { return sign_as(0); };
        settings.is_authentic = [](const QbftMessage&) { return true; };
        QbftInstance follower{std::move(settings)};
        if (third_is_gone) follower.on_suspects({2}, now);
        follower.on_message(qbft_message(QbftType::kProposal, 1, 1, kValue), now);
        follower.on_checked({1, kValue}, Validation::kIfPeersAccept, now);
        EXPECT_EQ(sent_messages(follower.on_message(qbft_message(QbftType::kPrepare, 1, 1, kValue), now)).empty(),
                  !third_is_gone);
        follower.on_candidate(kOther, now);
        const QbftMessage change = qbft_message(QbftType::kRoundChange, 1, 2, Root{});
        EXPECT_EQ(sent_messages(follower.on_message(change, now)).empty(), !third_is_gone);
    }
}

TEST_F(QbftInstanceTest, PendingValue_IsNotPreparedHoweverManyPeersDo) {
    node.on_message(qbft_message(QbftType::kProposal, 0, 1, kValue), now);
    EXPECT_TRUE(sent_messages(node.on_checked({1, kValue}, Validation::kIfPeersAccept, now)).empty());
    EXPECT_TRUE(sent_messages(node.on_checked({1, kValue}, Validation::kPending, now)).empty());
    for (const std::size_t peer : {0U, 1U}) {
        EXPECT_TRUE(sent_messages(node.on_message(qbft_message(QbftType::kPrepare, peer, 1, kValue), now)).empty());
    }
    EXPECT_EQ(sent_messages(node.on_checked({1, kValue}, Validation::kGood, now)).at(0).kind, QbftType::kPrepare);
}

TEST_F(QbftInstanceTest, AfterEveryNodeHasLed_ARefusalWaitsForTheTimer) {
    QbftMessage proposal = qbft_message(QbftType::kProposal, 0, 5, kValue);
    proposal.justification = quorum(QbftType::kRoundChange, 5, Root{});
    node.on_message(proposal, now);
    EXPECT_TRUE(sent_messages(node.on_checked({5, kValue}, Validation::kBad, now)).empty());
    EXPECT_EQ(node.round(), 5U);
}

TEST_F(QbftInstanceTest, NeedlessJustification_IsRejected) {
    for (const QbftType kind : {QbftType::kProposal, QbftType::kPrepare, QbftType::kCommit, QbftType::kRoundChange}) {
        for (QbftMessage message : quorum(kind, kind == QbftType::kRoundChange ? 2 : 1, kValue)) {
            message.justification = {message};
            EXPECT_TRUE(has_unexpected_justification(message));
            EXPECT_TRUE(node.on_message(message, now).empty());
        }
    }
}

// Padding is not signed, so any node can add it to a message that it forwards.
TEST_F(QbftInstanceTest, PaddedJustificationsAreNotForwarded) {
    const auto padded = [](std::vector<QbftMessage> messages) {
        for (QbftMessage& message : messages) message.justification = {proposal_after(kValue, kValue)};
        return messages;
    };
    QbftInstance leader = make(1);
    std::vector<QbftMessage> sent;
    for (const std::size_t author : {0U, 2U}) {
        QbftMessage change = qbft_message(QbftType::kRoundChange, author, 2, kValue);
        change.prepared_round = 1;
        change.justification = padded(quorum(QbftType::kPrepare, 1, kValue));
        sent = sent_messages(leader.on_message(change, now));
    }
    ASSERT_EQ(sent.back().kind, QbftType::kProposal) << "no PREPARE of a peer's value before it is validated";
    EXPECT_TRUE(decode(encode(ConsensusMessage{sent.back(), {}})));

    QbftMessage decided = qbft_message(QbftType::kDecided, 0, 1, kValue);
    decided.justification = padded(quorum(QbftType::kCommit, 1, kValue));
    node.on_message(decided, now);
    sent = sent_messages(node.on_message(qbft_message(QbftType::kRoundChange, 2, 2, Root{}), now));
    EXPECT_EQ(sent.at(0).justification, quorum(QbftType::kCommit, 1, kValue));
}

TEST_F(QbftInstanceTest, RoundsEndAfterTheOwnCandidateAndGrow) {
    EXPECT_FALSE(node.next_time());
    node.on_candidate(kValue, now);
    ASSERT_EQ(node.next_time(), now + 500ms);
    EXPECT_TRUE(node.on_time(now + 499ms).empty());
    EXPECT_FALSE(node.on_time(now + 500ms).empty());
    EXPECT_EQ(node.next_time(), now + 500ms + 750ms);
}

TEST_F(QbftInstanceTest, NonParticipant_OnlyListens) {
    QbftInstance listener = make(3, false);
    EXPECT_TRUE(sent_messages(listener.on_candidate(kValue, now)).empty());
    EXPECT_TRUE(sent_messages(listener.on_message(qbft_message(QbftType::kProposal, 0, 1, kValue), now)).empty());
    EXPECT_TRUE(sent_messages(listener.on_time(now + 1s)).empty());
    QbftMessage decided = qbft_message(QbftType::kDecided, 0, 1, kValue);
    decided.justification = quorum(QbftType::kCommit, 1, kValue);
    listener.on_message(decided, now);
    EXPECT_EQ(listener.decided(), kValue);
}

TEST(Presence, UnresponsivePeer_IsSuspected) {
    Presence presence{3, 1, SteadyTime{}};
    EXPECT_TRUE(presence.suspects(SteadyTime{} + 999ms).empty());
    presence.hear(2, SteadyTime{} + 500ms);
    EXPECT_EQ(presence.suspects(SteadyTime{} + 1s), (std::set<std::size_t>{0}));
}

}  // namespace
}  // namespace holdfast::distributed
