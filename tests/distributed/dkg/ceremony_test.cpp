// Goal: the nodes create one lock and matching shares despite message loss and restarts; a Byzantine node is identified and
// gets no lock. Method: all nodes in one process, with seeded random exchanges, losses and restarts.
#include "distributed/dkg/ceremony.hpp"

#include <gmock/gmock.h>

#include <deque>

#include "distributed/dkg/encrypted_shares.hpp"
#include "distributed/lock/lock_check.hpp"
#include "shared/ethereum/bls.hpp"
#include "shared/protection/octets.hpp"
#include "tests/distributed/dealt.hpp"
#include "tests/distributed/dkg/participants.hpp"

namespace holdfast::distributed {
namespace {

using testing::HasSubstr;

struct TestCeremony {
    const Participants all;
    std::deque<TestNode> nodes;
    SeededRandom random;

    TestCeremony(std::size_t count, std::size_t threshold, std::size_t validators, std::uint64_t seed)
        : all{count, threshold, validators}, random{seed} {
        for (std::size_t i = 0; i < count; ++i) nodes.emplace_back(all, i);
    }

    // One random exchange between two nodes. Some messages are lost, and occasionally the sender restarts.
    void random_exchange() {
        TestNode& one = nodes[random.below(nodes.size())];
        TestNode& other = nodes[random.below(nodes.size())];
        if (random.chance(3)) one.restart();
        const std::vector<DkgMessageId> ids = other.ceremony().store().ids();
        for (const std::string& message : one.ceremony().store().missing_in(ids)) {
            if (random.chance(60)) other.take(message);
        }
        other.write();
    }
    [[nodiscard]] bool done() {
        return std::ranges::all_of(nodes, [](TestNode& node) { return node.ceremony().is_done(); });
    }
    // Delivers all messages to all nodes, for enough rounds to finish the ceremony.
    void exchange_all() {
        for (std::size_t round = 0; round < 6; ++round) {
            for (TestNode& node : nodes) node.write();
            for (TestNode& from : nodes) {
                for (TestNode& to : nodes) deliver_all(from, to);
            }
        }
    }
    void expect_all_blame(std::size_t culprit, const std::string& why) {
        for (TestNode& node : nodes) {
            ASSERT_TRUE(node.ceremony().failed());
            EXPECT_EQ(node.ceremony().failed()->culprit, culprit);
            EXPECT_THAT(node.ceremony().failed()->why, HasSubstr(why));
            EXPECT_EQ(node.ceremony().lock(), nullptr);
        }
    }
    // The node's deal with one bit flipped, validly signed with its ENR key.
    [[nodiscard]] std::string changed_deal(std::size_t node, std::size_t place) const {
        TestNode honest{all, node};
        honest.write();
        const std::string& message = honest.messages().front();
        DkgMessage read = read_dkg_message(message).value();
        std::string body{read.body};
        body.at(place) = static_cast<char>(body.at(place) ^ 1);
        read.body = body;
        return write_dkg_message(read, all.enr_keys[node].view());
    }
    // The offset of this node's ciphertext in a deal.
    [[nodiscard]] std::size_t ciphertext_offset(std::size_t node) const {
        const std::size_t validators = all.plan.cluster.addresses.size();
        return validators * (all.plan.cluster.threshold * PublicKey::kSize + Signature::kSize) +
               node * encrypted_size(validators);
    }
};

void expect_shares_fit(std::deque<TestNode>& nodes) {
    const ClusterLock& lock = *nodes.front().ceremony().lock();
    EXPECT_TRUE(verify_lock(lock));
    for (std::size_t i = 0; i < nodes.size(); ++i) {
        ASSERT_NE(nodes[i].ceremony().lock(), nullptr);
        EXPECT_EQ(render_lock(*nodes[i].ceremony().lock()), render_lock(lock));
        const auto shares = nodes[i].ceremony().shares();
        ASSERT_EQ(shares.size(), lock.validators.size());
        for (std::size_t v = 0; v < shares.size(); ++v)
            EXPECT_EQ(ethereum::derive_public_key(shares[v].view()), lock.validators[v].public_shares[i]);
    }
}

TEST(Ceremony, ReorderingLossAndRestarts_GiveOneLockAndMatchingShares) {
    for (std::uint64_t seed = 1; seed <= 4; ++seed) {
        SCOPED_TRACE(seed);
        TestCeremony ceremony_run{3 + seed % 3, 3, 1 + seed % 2, seed};
        for (int step = 0; step < 5000 && !ceremony_run.done(); ++step) ceremony_run.random_exchange();
        ASSERT_TRUE(ceremony_run.done());
        expect_shares_fit(ceremony_run.nodes);
    }
}

TEST(Ceremony, IsDoneOnlyAfterAllNodesHaveStored) {
    TestCeremony ceremony_run{3, 2, 1, 1};
    for (std::size_t round = 0; round < 3; ++round) {
        for (TestNode& node : ceremony_run.nodes) node.write();
        for (TestNode& from : ceremony_run.nodes) {
            for (TestNode& to : ceremony_run.nodes) deliver_all(from, to);
        }
    }
    ASSERT_NE(ceremony_run.nodes[0].ceremony().lock(), nullptr);
    ceremony_run.nodes[0].write();
    ceremony_run.nodes[1].write();
    deliver_all(ceremony_run.nodes[1], ceremony_run.nodes[0]);
    EXPECT_FALSE(ceremony_run.nodes[0].ceremony().is_done());
    ceremony_run.nodes[2].write();
    deliver_all(ceremony_run.nodes[2], ceremony_run.nodes[0]);
    EXPECT_TRUE(ceremony_run.nodes[0].ceremony().is_done());
}

TEST(Ceremony, InvalidShare_AllNodesBlameTheDealer) {
    TestCeremony ceremony_run{4, 3, 2, 1};
    ceremony_run.nodes[1].take(ceremony_run.changed_deal(1, ceremony_run.ciphertext_offset(2) + 5));
    ceremony_run.exchange_all();
    ceremony_run.expect_all_blame(1, "it dealt node 2 an invalid share");
}

TEST(Ceremony, FalseComplaint_AllNodesBlameTheAccuser) {
    for (const bool is_proven : {true, false}) {
        TestCeremony ceremony_run{4, 3, 1, 1};
        for (TestNode& node : ceremony_run.nodes) node.write();
        const auto exchange = exchange_secret(ceremony_run.all.ceremony_keys[3]);
        const ethereum::Secp256k1PublicKey& accused = ceremony_run.all.plan.nodes[1].exchange;
        std::string body;
        protection::append_number(body, std::uint16_t{1});
        protection::append_bytes(body, ethereum::secp256k1_shared_point(exchange.view(), accused).value());
        auto proof = ethereum::prove_shared_point(exchange.view(), accused).value();
        if (!is_proven) proof.bytes[7] ^= 1U;
        protection::append_bytes(body, proof);
        ceremony_run.nodes[3].take(write_dkg_message({plan_hash(ceremony_run.all.plan), 3, CeremonyKind::kComplaint, body, {}},
                                                     ceremony_run.all.enr_keys[3].view()));
        ceremony_run.exchange_all();
        ceremony_run.expect_all_blame(3, is_proven ? "whose shares are valid" : "without a valid proof");
    }
}

TEST(Ceremony, Equivocation_IsDetected) {
    TestCeremony ceremony_run{4, 3, 1, 1};
    // Node 1 equivocates with two different deals.
    ceremony_run.nodes[0].take(ceremony_run.changed_deal(1, ceremony_run.ciphertext_offset(3)));
    ceremony_run.nodes[2].take(ceremony_run.changed_deal(1, ceremony_run.ciphertext_offset(0)));
    ceremony_run.nodes[1].take(ceremony_run.changed_deal(1, ceremony_run.ciphertext_offset(0)));
    ceremony_run.exchange_all();
    ceremony_run.expect_all_blame(1, "conflicting DKG messages");
}

TEST(Ceremony, InvalidProofOfKnowledge_IsRejected) {
    TestCeremony ceremony_run{4, 3, 1, 1};
    // Corrupts the proof, which follows the three commitments.
    ceremony_run.nodes[2].take(ceremony_run.changed_deal(2, 3 * PublicKey::kSize + 20));
    ceremony_run.exchange_all();
    ceremony_run.expect_all_blame(2, "its proof of knowledge is invalid");
}

TEST(Ceremony, ForgedMalformedAndOtherPlansMessages_AreRejected) {
    TestCeremony ceremony_run{3, 2, 1, 1};
    TestNode& node = ceremony_run.nodes[0];
    node.write();
    std::string message = node.messages().front();
    message[message.size() - 100] = static_cast<char>(message[message.size() - 100] ^ 1);
    EXPECT_EQ(ceremony_run.nodes[1].ceremony().take(message).error().code, ErrorCode::kRefused);
    const DkgMessage malformed{plan_hash(ceremony_run.all.plan), 1, CeremonyKind::kStored, "short", {}};
    EXPECT_EQ(node.ceremony().take(write_dkg_message(malformed, ceremony_run.all.enr_keys[1].view())).error().code,
              ErrorCode::kRefused);
    const TestCeremony other{3, 3, 1, 1};
    EXPECT_THAT(node.ceremony().take(other.changed_deal(1, 0)).error().message, HasSubstr("another plan"));
}

// Reshares from 3 of 4 to 4 of 5: one node leaves and two join.
struct Resharing : testing::Test {
    const DealtCluster before = deal(4, 3, 2);
    Participants all{5, 4, 0};
    std::deque<TestNode> nodes;

    Resharing() {
        all.plan.cluster.addresses.clear();
        all.plan.old_lock = before.lock.lock_hash;
        for (const std::size_t stays : {0U, 1U, 2U}) all.set_enr_key(stays + 1, before.nodes[stays + 1].enr_key);
    }
    void start() {
        for (std::size_t i = 0; i < 5; ++i) {
            const bool is_old = i >= 1 && i <= 3;
            nodes.emplace_back(all, i, &before.lock, is_old ? &before : nullptr, i);
        }
        for (std::size_t round = 0; round < 6; ++round) {
            for (TestNode& node : nodes) node.write();
            for (TestNode& from : nodes) {
                for (TestNode& to : nodes) deliver_all(from, to);
            }
        }
    }
};

TEST_F(Resharing, KeepsKeysDepositsAndRegistrations) {
    start();
    for (TestNode& node : nodes) EXPECT_TRUE(node.ceremony().is_done());
    expect_shares_fit(nodes);
    const ClusterLock& after = *nodes.front().ceremony().lock();
    EXPECT_EQ(after.definition.threshold, 4U);
    for (std::size_t i = 0; i < 2; ++i) {
        EXPECT_EQ(after.validators[i].key, before.lock.validators[i].key);
        EXPECT_EQ(after.validators[i].deposits, before.lock.validators[i].deposits);
        EXPECT_EQ(after.validators[i].registration, before.lock.validators[i].registration);
        for (const PublicKey& share : before.lock.validators[i].public_shares)
            EXPECT_THAT(after.validators[i].public_shares, testing::Not(testing::Contains(share)));
    }
}

TEST_F(Resharing, AnythingButTheOldShare_Refused) {
    nodes.emplace_back(all, 0, &before.lock);
    TestNode byzantine{all, 2, &before.lock, &before, 1};  // deals another node's old share
    byzantine.write();
    nodes[0].take(byzantine.messages().front());
    ASSERT_TRUE(nodes[0].ceremony().failed());
    EXPECT_EQ(nodes[0].ceremony().failed()->culprit, 2U);
    EXPECT_THAT(nodes[0].ceremony().failed()->why, HasSubstr("a value other than its old share"));
}

TEST_F(Resharing, TooFewOldNodes_NoDealers) {
    SeededRandom random{9};
    all.set_enr_key(1, make_enr_key(random));
    EXPECT_THAT(find_dealers(all.plan, &before.lock).error().message,
                HasSubstr("only 2 of the old nodes take part, but resharing needs 3"));
    EXPECT_FALSE(find_dealers(all.plan, nullptr));
}

// The peers would reject the oversized deals, and the ceremony would never finish.
TEST_F(Resharing, DealLargerThanAMessage_IsRejected) {
    ClusterLock many = before.lock;
    many.validators.resize(50'000, many.validators.front());
    EXPECT_THAT(find_dealers(all.plan, &many).error().message, HasSubstr("do not fit into a DKG message"));
}

struct Addition : testing::Test {
    DealtCluster before = deal(4, 3, 2);
    Participants all{4, 3, 2};

    Addition() {
        all.plan.old_lock = before.lock.lock_hash;
        all.plan.cluster.fork_version = before.lock.definition.fork_version;
        all.plan.cluster.addresses[1] = {Address{{7}}, Address{{8}}};
        for (std::size_t i = 0; i < 4; ++i) all.set_enr_key(i, before.nodes[i].enr_key);
    }
    // Every node restarts in every round. Replaces `before` with the result.
    void add() {
        std::deque<TestNode> nodes;
        for (std::size_t i = 0; i < 4; ++i) nodes.emplace_back(all, i, &before.lock, &before, i);
        for (std::size_t round = 0; round < 6; ++round) {
            for (TestNode& node : nodes) {
                node.restart();
                node.write();
                for (TestNode& to : nodes) deliver_all(node, to);
            }
        }
        for (TestNode& node : nodes) ASSERT_TRUE(node.ceremony().is_done());
        expect_shares_fit(nodes);
        for (std::size_t i = 0; i < 4; ++i) {
            before.nodes[i].shares.clear();
            for (const auto& share : nodes[i].ceremony().shares()) before.nodes[i].shares.push_back(copy_of_key(share));
        }
        before.lock = *nodes.front().ceremony().lock();
    }
};

TEST_F(Addition, KeepsTheOldValidatorsAndTheClusterId) {
    const ClusterLock first = before.lock;
    EXPECT_EQ(std::get<CeremonyPlan>(parse_plan(render_plan(all.plan), "plan.toml")), all.plan);
    add();
    all.plan.old_lock = before.lock.lock_hash;
    add();
    const ClusterLock& after = before.lock;
    ASSERT_EQ(after.validators.size(), 6U);
    EXPECT_EQ(std::vector(after.validators.begin(), after.validators.begin() + 2), first.validators);
    EXPECT_EQ(after.definition.validators[5], all.plan.cluster.addresses[1]);
    EXPECT_EQ(after.validators[5].deposits.front().message.withdrawal_credentials, withdrawal_credentials(Address{{8}}, false));
    EXPECT_EQ(cluster_id(after), first.lock_hash);
}

TEST_F(Addition, OtherNodesOrTerms_AreRefused) {
    all.plan.cluster.threshold = 4;
    EXPECT_THAT(find_dealers(all.plan, &before.lock).error().message, HasSubstr("the old lock's threshold"));
    all.plan.cluster.threshold = 3;
    std::swap(all.plan.nodes[0], all.plan.nodes[1]);
    EXPECT_THAT(find_dealers(all.plan, &before.lock).error().message, HasSubstr("exactly the 4 nodes of the old lock"));
}

// The new shares would exchange messages with the old ones.
TEST_F(Addition, AnotherPlanCannotClaimTheClusterId) {
    all.plan.uuid = to_hex(before.lock.lock_hash).substr(2);
    EXPECT_THAT(check_plan(all.plan), testing::ElementsAre(HasSubstr("not the id of a cluster")));
}

}  // namespace
}  // namespace holdfast::distributed
