// Goal: messages to sign are served to clients, slashable ones only after approval, and only valid signatures are returned.
// Method: real keys, virtual time.
#include "distributed/validator_api/delegating_signer.hpp"

#include <gmock/gmock.h>

#include "shared/base/task_group.hpp"
#include "shared/base/virtual_clock.hpp"
#include "shared/ethereum/interop_keys.hpp"
#include "shared/ethereum/signing_root.hpp"
#include "tests/shared/protection/test_approvals.hpp"

namespace holdfast::validator_api {
namespace {

using namespace std::chrono_literals;
using signing::SignedKey;
using Outcome = Result<std::vector<SignedKey>>;

struct DelegatingSignerTest : testing::Test {
    boost::asio::io_context io;
    VirtualTime time{io};
    VirtualClock clock{time};
    WorkerPool workers{0};
    SeededRandom random{1};
    std::vector<PublicKey> keys;
    std::unique_ptr<DelegatingSigner> signer;
    TaskGroup tasks{io.get_executor()};

    DelegatingSignerTest() {
        for (std::uint64_t i = 0; i < 3; ++i) keys.push_back(ethereum::derive_public_key(ethereum::interop_secret(i)));
        signer = std::make_unique<DelegatingSigner>(clock, workers, random, keys, 12s);
    }
    ~DelegatingSignerTest() override {
        tasks.cancel();
        time.advance(1ms);
    }
    DelegatingSignerTest(const DelegatingSignerTest&) = delete;
    DelegatingSignerTest& operator=(const DelegatingSignerTest&) = delete;

    static signing::Message message() {
        signing::Message made;
        made.kind = signing::MessageKind::kSyncCommitteeMessage;
        made.object_root = Root{{7}};
        made.domain.bytes[0] = ethereum::kDomainSyncCommittee.bytes[0];
        made.slot = Slot{5};
        return made;
    }
    static Root root_of(const signing::Message& what) { return ethereum::compute_signing_root(what.object_root, what.domain); }
    [[nodiscard]] SignedKey signature(std::uint64_t which, const Root& root) const {
        return {keys[which], ethereum::bls_sign(ethereum::interop_secret(which), ethereum::HashedMessage{root})};
    }
    std::size_t take(const Root& root, std::vector<SignedKey> made) {
        std::size_t valid = 99;
        tasks.spawn("take", take_into(*signer, root, std::move(made), valid));
        time.advance(0ms);
        return valid;
    }
    void sign(signing::Message what, signing::Urgency urgency, std::optional<Outcome>& into) {
        tasks.spawn("sign", sign_into(*signer, std::move(what), keys, urgency, into));
        time.advance(0ms);
    }

    static Task<void> take_into(DelegatingSigner& to, Root root, std::vector<SignedKey> made, std::size_t& valid) {
        valid = co_await to.take(root, std::move(made));
    }
    static Task<void> sign_into(DelegatingSigner& from, signing::Message what, std::vector<PublicKey> with,
                                signing::Urgency urgency, std::optional<Outcome>& into) {
        into = co_await from.sign(std::move(what), std::move(with), urgency);
    }
    static Task<void> sign_approved_into(DelegatingSigner& from, signing::Approval approval, std::optional<Outcome>& into) {
        into = co_await from.sign_approved(std::move(approval));
    }
};

TEST_F(DelegatingSignerTest, PartialResult_ReturnedAfterGracePeriod) {
    std::optional<Outcome> outcome;
    sign(message(), signing::Urgency::kAttestation, outcome);
    const Root root = root_of(message());
    ASSERT_NE(signer->find([&](const PendingMessage& wanted) { return wanted.signing_root == root; }), nullptr);
    time.advance(3s);
    EXPECT_FALSE(outcome);
    EXPECT_EQ(take(root, {signature(0, root), signature(2, root)}), 2U);
    EXPECT_FALSE(outcome);
    time.advance(DelegatingSigner::kGrace);
    ASSERT_TRUE(outcome && *outcome);
    EXPECT_EQ(outcome->value().size(), 2U);
}

// Some clients send each signature separately.
TEST_F(DelegatingSignerTest, SequentialSignatures_AllCollected) {
    std::optional<Outcome> outcome;
    sign(message(), signing::Urgency::kAttestation, outcome);
    const Root root = root_of(message());
    for (std::uint64_t i = 0; i < keys.size(); ++i) {
        EXPECT_FALSE(outcome);
        EXPECT_EQ(take(root, {signature(i, root)}), 1U);
        time.advance(DelegatingSigner::kGrace - 1ms);
    }
    ASSERT_TRUE(outcome && *outcome);
    EXPECT_EQ(outcome->value().size(), keys.size());
}

TEST_F(DelegatingSignerTest, RecentlyActiveKey_GetsLongerGracePeriod) {
    const Root before{{8}};
    EXPECT_EQ(take(before, {signature(0, before), signature(1, before), signature(2, before)}), 3U);
    std::optional<Outcome> outcome;
    sign(message(), signing::Urgency::kAttestation, outcome);
    const Root root = root_of(message());
    EXPECT_EQ(take(root, {signature(0, root), signature(2, root)}), 2U);
    time.advance(1900ms);
    EXPECT_FALSE(outcome);
    time.advance(100ms);
    ASSERT_TRUE(outcome && *outcome);
    EXPECT_EQ(outcome->value().size(), 2U);
}

TEST_F(DelegatingSignerTest, InvalidSignatures_Ignored) {
    const Root root = root_of(message());
    SignedKey of_another_message = signature(1, Root{{9}});
    SignedKey of_unknown_key = signature(0, root);
    of_unknown_key.key = PublicKey{{1}};
    EXPECT_EQ(take(root, {signature(0, root), of_another_message, of_unknown_key}), 1U);
    std::optional<Outcome> outcome;
    sign(message(), signing::Urgency::kAhead, outcome);
    ASSERT_TRUE(outcome && *outcome);  // the signature arrived before it was requested
    EXPECT_EQ(outcome->value().size(), 1U);
}

TEST_F(DelegatingSignerTest, NoClient_ReportsError) {
    std::optional<Outcome> outcome;
    sign(message(), signing::Urgency::kAttestation, outcome);
    time.advance(7s);
    ASSERT_TRUE(outcome);
    EXPECT_THAT(outcome->error().message, testing::HasSubstr("no validator client has signed"));
}

TEST_F(DelegatingSignerTest, Attestation_ServedOnlyAfterApproval) {
    const DelegatingSigner::Predicate is_attestation = [](const PendingMessage& wanted) {
        return std::holds_alternative<ethereum::AttestationData>(wanted.what);
    };
    EXPECT_EQ(signer->find(is_attestation), nullptr);
    ethereum::AttestationData data;
    data.slot = Slot{5};
    Domain domain;
    domain.bytes[0] = ethereum::kDomainBeaconAttester.bytes[0];
    const Root root = ethereum::attestation_signing_root(data, domain);
    signing::Approval approval = protection::TestApprovals::make(root, {keys[0]});
    approval.show({data, domain});
    std::optional<Outcome> outcome;
    tasks.spawn("sign", sign_approved_into(*signer, std::move(approval), outcome));
    time.advance(0ms);
    ASSERT_NE(signer->find(is_attestation), nullptr);
    EXPECT_EQ(take(root, {signature(0, root)}), 1U);
    ASSERT_TRUE(outcome && *outcome);
    EXPECT_EQ(outcome->value().front().key, keys[0]);
}

TEST_F(DelegatingSignerTest, UnknownKeyOrWrongDomain_Refused) {
    signing::Message foreign = message();
    foreign.domain = {};
    std::optional<Outcome> outcome;
    sign(foreign, signing::Urgency::kAttestation, outcome);
    ASSERT_TRUE(outcome);
    EXPECT_EQ(outcome->error().code, ErrorCode::kRefused);
    keys.push_back(PublicKey{{1}});
    sign(message(), signing::Urgency::kAttestation, outcome);
    EXPECT_EQ(outcome->error().code, ErrorCode::kNotFound);
}

}  // namespace
}  // namespace holdfast::validator_api
