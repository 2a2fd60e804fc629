// Goal: slashable messages are signed only after the quorum approves, in few requests, and one key's problem does not delay
// others. Method: the real quorum client and signer with in-memory protectors, in virtual time.
#include "signer/signatures.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>

#include "shared/ethereum/bls.hpp"
#include "shared/ethereum/interop_keys.hpp"
#include "shared/ethereum/signing_root.hpp"
#include "shared/signing/local_door.hpp"
#include "tests/shared/protection/quorum_client_fixture.hpp"

namespace holdfast::signer {
namespace {

using protection::attestation_data;
using protection::attester_domain;
using protection::Fault;
using std::chrono::milliseconds;
using testing::HasSubstr;

constexpr std::size_t kKeys = 64;

signing::LoadedKeys interop_keys() {
    signing::LoadedKeys loaded;
    for (std::uint64_t i = 0; i < kKeys; ++i) {
        loaded.vault.add(ethereum::interop_secret(i));
        loaded.keys.push_back(ethereum::derive_public_key(ethereum::interop_secret(i)));
    }
    return loaded;
}

// Counts the signatures requested from the keys.
class CountingSigner final : public signing::SigningDoor {
public:
    explicit CountingSigner(WorkerPool& workers) : signer_{interop_keys(), workers} {}
    std::size_t signatures{0};

    [[nodiscard]] std::vector<PublicKey> keys() const override { return signer_.keys(); }
    Task<Result<std::vector<signing::SignedKey>>> sign_approved(signing::Approval approval) override {
        signatures += approval.keys().size();
        return signer_.sign_approved(std::move(approval));
    }
    Task<Result<std::vector<signing::SignedKey>>> sign(signing::Message message, std::vector<PublicKey> keys,
                                                       signing::Urgency urgency) override {
        signatures += keys.size();
        return signer_.sign(std::move(message), std::move(keys), urgency);
    }

private:
    signing::LocalDoor signer_;
};

SigningRequest attestation(std::uint64_t source, std::uint64_t target, std::uint64_t head) {
    const ethereum::AttestationData data = attestation_data(source, target, head);
    const Root root = ethereum::attestation_signing_root(data, attester_domain());
    return {"ATTESTATION", root, AttestationToSign{data, attester_domain()}, data.slot};
}

SigningRequest block(std::uint64_t slot, std::uint64_t root) {
    const Proposal proposal{{Slot{slot}, {}, {}, {}, protection::root(root)}, {}};
    return {"BLOCK_V2", signing::signing_root_of({proposal.header, proposal.domain}), proposal, Slot{slot}};
}

SigningRequest selection_proof(std::uint64_t slot) {
    const Domain domain = ethereum::compute_domain(ethereum::kDomainSelectionProof, {}, {});
    const signing::Message message{signing::MessageKind::kSelectionProof, protection::root(slot), domain, {}, Slot{slot}};
    return {"AGGREGATION_SLOT", ethereum::compute_signing_root(message.object_root, domain), message, Slot{slot}};
}

struct SignaturesTest : protection::QuorumClientFixture {
    WorkerPool workers{0};
    std::shared_ptr<CountingSigner> signer{std::make_shared<CountingSigner>(workers)};
    std::vector<PublicKey> mine{signer->keys()};
    std::unique_ptr<Signatures> signatures;

    void SetUp() override {
        make(4, 3, protection::Mode::kShared);
        signatures = std::make_unique<Signatures>(
            io.get_executor(), clock, cluster.chain, *client, [this] { return signer; }, kKeys);
    }
    void TearDown() override {
        signatures.reset();
        time.advance(milliseconds{1});
        QuorumClientFixture::TearDown();
    }
    Outcome make_one(SigningRequest request, const PublicKey& key) {
        std::vector<PublicKey> wanted{key};
        return run(signatures->sign(std::move(request), std::move(wanted))).front();
    }
};

Task<void> ask(Signatures& signatures, SigningRequest request, PublicKey key, std::vector<Outcome>& outcomes) {
    std::vector<PublicKey> keys{key};
    const std::vector<Outcome> made = co_await signatures.sign(std::move(request), std::move(keys));
    outcomes.push_back(made.front());
}

bool is_signed(const Outcome& outcome) { return std::holds_alternative<Signature>(outcome); }
Failure failure_of(const Outcome& outcome) {
    return is_signed(outcome) ? Failure{ResultCode::kSigned, ""} : std::get<Failure>(outcome);
}

TEST_F(SignaturesTest, SingleKeyRequestsAreBatched) {
    std::vector<Outcome> outcomes;
    for (const PublicKey& key : mine) {
        group.spawn("ask", ask(*signatures, attestation(3, 4, 1), key, outcomes));
        time.advance(std::chrono::microseconds{50});  // a protector responds after a millisecond
    }
    time.advance(milliseconds{500});
    ASSERT_EQ(kKeys, outcomes.size());
    EXPECT_TRUE(std::ranges::all_of(outcomes, is_signed));
    EXPECT_EQ(kKeys, protector(1).recorded);
    EXPECT_LE(protector(1).seen.size(), 12U);
}

TEST_F(SignaturesTest, SignatureVerifies) {
    const Outcome outcome = make_one(attestation(3, 4, 1), mine[0]);
    ASSERT_TRUE(is_signed(outcome)) << failure_of(outcome).message;
    EXPECT_TRUE(ethereum::bls_verify(mine[0], attestation(3, 4, 1).signing_root, std::get<Signature>(outcome)));
}

TEST_F(SignaturesTest, ConflictingAttestationIsRefusedWithReason) {
    ASSERT_TRUE(is_signed(make_one(attestation(3, 4, 1), mine[0])));
    const std::size_t before = signer->signatures;
    const Failure failure = failure_of(make_one(attestation(3, 4, 2), mine[0]));
    EXPECT_EQ(ResultCode::kRefused, failure.result_code);
    EXPECT_THAT(failure.message, HasSubstr("target epoch 4"));
    EXPECT_EQ(before, signer->signatures);
    EXPECT_TRUE(is_signed(make_one(attestation(3, 4, 1), mine[0]))) << "the same attestation again";
}

TEST_F(SignaturesTest, WithoutQuorumOnlyUnslashableMessagesAreSigned) {
    protector(1).fault = Fault::kDown;
    protector(2).fault = Fault::kHangs;
    EXPECT_EQ(ResultCode::kNoQuorum, failure_of(make_one(attestation(3, 4, 1), mine[0])).result_code);
    EXPECT_LE(took, kQuorumTime);
    EXPECT_EQ(ResultCode::kNoQuorum, failure_of(make_one(block(40, 1), mine[0])).result_code);
    EXPECT_EQ(0U, signer->signatures);
    EXPECT_TRUE(is_signed(make_one(selection_proof(5), mine[0])));
}

TEST_F(SignaturesTest, UndecidedKeysDoNotDelayOthers) {
    // With one protector down and another refusing them, these two keys wait for a quorum until the deadline.
    protector(1).fault = Fault::kDown;
    for (const std::size_t i : {0U, 1U}) protector(2).records[mine[i]].attestation = protection::vote(3, 4, 9);
    std::vector<Outcome> stuck;
    std::vector<Outcome> others;
    for (const std::size_t i : {0U, 1U}) {
        group.spawn("ask", ask(*signatures, attestation(3, 4, 1), mine[i], stuck));
        time.advance(std::chrono::microseconds{50});
    }
    for (std::size_t i = 2; i < 10; ++i) group.spawn("ask", ask(*signatures, attestation(3, 4, 1), mine[i], others));
    time.advance(milliseconds{100});
    EXPECT_EQ(8U, others.size());
    EXPECT_TRUE(std::ranges::all_of(others, is_signed));
    EXPECT_TRUE(stuck.empty());
    time.advance(std::chrono::seconds{3});
    ASSERT_EQ(2U, stuck.size());
    EXPECT_EQ(ResultCode::kNoQuorum, failure_of(stuck[0]).result_code);
}

TEST_F(SignaturesTest, RepeatedSelectionProofIsCached) {
    const Outcome first = make_one(selection_proof(5), mine[0]);
    const Outcome second = make_one(selection_proof(5), mine[0]);
    ASSERT_TRUE(is_signed(first));
    EXPECT_EQ(std::get<Signature>(first), std::get<Signature>(second));
    EXPECT_EQ(1U, signer->signatures);
    EXPECT_NE(std::get<Signature>(first), std::get<Signature>(make_one(selection_proof(5), mine[1])));
}

TEST(SignatureCacheTest, KeepsEntriesForTwoEpochs) {
    const PublicKey key = protection::key(1);
    const Root root = protection::root(1);
    SignatureCache cache{10};
    cache.insert(key, root, Signature{{1}}, Epoch{5});
    cache.insert(protection::key(2), root, Signature{{2}}, Epoch{6});
    EXPECT_EQ(Signature{{1}}, cache.find(key, root));
    cache.insert(protection::key(3), root, Signature{{3}}, Epoch{7});
    EXPECT_EQ(std::nullopt, cache.find(key, root));
    EXPECT_EQ(Signature{{2}}, cache.find(protection::key(2), root));
}

}  // namespace
}  // namespace holdfast::signer
