// Goal: selection proofs are aggregated by Charon, other messages are only signed locally, and absent peers cause no unbounded
// wait. Method: mock beacon nodes and a mock signer, in virtual time.
#include "distributed/partial_signatures/charon_signer.hpp"

#include <algorithm>

#include "shared/ethereum/ssz.hpp"
#include "shared/ethereum/validator_messages.hpp"
#include "tests/shared/duties/committee_fixture.hpp"

namespace holdfast::distributed {
namespace {

using namespace std::chrono_literals;
using beacon::Selection;
using duties::key_of;
using signing::MessageKind;

Signature group_proof(ValidatorIndex index) { return Signature{{0xee, static_cast<std::uint8_t>(index.value)}}; }

class CharonSignerTest : public duties::CommitteeFixture {
protected:
    std::vector<std::vector<Selection>> requests;
    std::optional<CharonSigner> shares;

    void begin() {
        connect_nodes();
        fakes[0]->on_combine_selections = [this](std::vector<Selection> selections) -> Result<std::vector<Selection>> {
            requests.push_back(selections);
            std::ranges::reverse(selections);  // Charon gives them in any order
            for (Selection& selection : selections) selection.proof = group_proof(selection.validator_index);
            return selections;
        };
        shares.emplace(door, *nodes, clock, [](const PublicKey& key) -> std::optional<ValidatorIndex> {
            const std::uint64_t number = key.bytes[47];
            return number == 9 ? std::nullopt : std::optional{ValidatorIndex{number}};
        });
    }

    static signing::Message selection_of(Slot slot) {
        signing::Message message;
        message.kind = MessageKind::kSelectionProof;
        message.object = ethereum::ssz::serialize(slot);
        message.object_root = ethereum::ssz::hash_tree_root(slot);
        message.domain = ethereum::compute_domain(ethereum::kDomainSelectionProof, {}, {});
        message.slot = slot;
        return message;
    }

    static Task<void> keep(Task<Result<std::vector<signing::SignedKey>>> task,
                           std::optional<Result<std::vector<signing::SignedKey>>>& to) {
        to.emplace(co_await std::move(task));
    }
    Result<std::vector<signing::SignedKey>> sign(signing::Message message, std::vector<PublicKey> keys) {
        std::optional<Result<std::vector<signing::SignedKey>>> result;
        group.spawn("test", keep(shares->sign(std::move(message), std::move(keys), signing::Urgency::kSoon), result));
        time.advance(CharonSigner::kSelectionTimeout + 1s);
        return result.value_or(failure(ErrorCode::kInternal, "signing did not finish in time"));
    }
};

TEST_F(CharonSignerTest, SelectionProofs_AreGroupSignatures) {
    begin();
    const auto proofs = sign(selection_of(Slot{5}), {key_of(1), key_of(2), key_of(9)});
    ASSERT_TRUE(proofs) << proofs.error().message;
    // The validator index of key 9 is not known yet.
    ASSERT_EQ(proofs.value().size(), 2U);
    for (const signing::SignedKey& proof : proofs.value()) {
        EXPECT_EQ(proof.signature, group_proof(ValidatorIndex{proof.key.bytes[47]}));
    }
    ASSERT_EQ(requests.size(), 1U);
    const Root root = ethereum::compute_signing_root(selection_of(Slot{5}).object_root, selection_of(Slot{5}).domain);
    EXPECT_EQ(requests[0][0],
              (Selection{ValidatorIndex{1}, Slot{5}, {}, validator::testing::FakeDoor::signature(key_of(1), root)}));
}

TEST_F(CharonSignerTest, SyncSelectionProofs_NameTheirSubcommittee) {
    begin();
    const ethereum::SyncAggregatorSelectionData data{Slot{5}, 3};
    signing::Message message = selection_of(Slot{5});
    message.kind = MessageKind::kSyncSelectionProof;
    message.object = ethereum::ssz::serialize(data);
    message.domain = ethereum::compute_domain(ethereum::kDomainSyncCommitteeSelectionProof, {}, {});
    ASSERT_TRUE(sign(message, {key_of(1)}));
    EXPECT_EQ(requests.at(0).at(0).subcommittee, 3U);
}

TEST_F(CharonSignerTest, OtherMessages_AreSignedWithoutAskingCharon) {
    begin();
    signing::Message message = selection_of(Slot{5});
    message.kind = MessageKind::kRandaoReveal;
    message.domain = ethereum::compute_domain(ethereum::kDomainRandao, {}, {});
    const auto share = sign(message, {key_of(1)});
    ASSERT_TRUE(share);
    EXPECT_NE(share.value().at(0).signature, group_proof(ValidatorIndex{1}));
    EXPECT_TRUE(requests.empty());
}

// Slow or absent peers must not make Charon unusable for other requests.
TEST_F(CharonSignerTest, AbsentPeers_TimeOutWithoutLoweringScores) {
    begin();
    for (auto* fake : fakes) fake->behaviour["combine_selections"].hang = true;
    const std::vector<int> before{nodes->states()[0].score, nodes->states()[1].score};
    for (int i = 0; i < 5; ++i) {
        const auto proofs = sign(selection_of(Slot{5}), {key_of(1)});
        ASSERT_FALSE(proofs);
        EXPECT_EQ(proofs.error().code, ErrorCode::kUnavailable);
    }
    EXPECT_EQ((std::vector<int>{nodes->states()[0].score, nodes->states()[1].score}), before);
    EXPECT_EQ(nodes->fit_count(), 3U);
}

}  // namespace
}  // namespace holdfast::distributed
