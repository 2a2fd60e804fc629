#include "distributed/operations/combination.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "distributed/operations/registrations.hpp"
#include "shared/ethereum/bls.hpp"
#include "shared/ethereum/interop_keys.hpp"
#include "shared/ethereum/signing_root.hpp"
#include "shared/ethereum/ssz.hpp"
#include "tests/distributed/dealt.hpp"

namespace holdfast::distributed {
namespace {

using testing::AllOf;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;

class CombinationTest : public testing::Test {
protected:
    DealtCluster cluster = deal(4, 3, 2);
    Domain domain = ethereum::compute_domain(ethereum::kDomainVoluntaryExit, ForkVersion{{3}}, Root{{7}});

    [[nodiscard]] ethereum::HashedMessage hashed(const ethereum::VoluntaryExit& exit) const {
        return ethereum::HashedMessage{ethereum::compute_signing_root(ethereum::ssz::hash_tree_root(exit), domain)};
    }
    [[nodiscard]] NamedPartialFile<ExitMessage> exits(std::size_t node, std::size_t validators = 1, Epoch epoch = {}) const {
        NamedPartialFile<ExitMessage> file{"file" + std::to_string(node), {cluster.lock.lock_hash, node, {}}};
        for (std::size_t i = 0; i < validators; ++i) {
            const ExitMessage message{cluster.lock.validators[i].key, {epoch, ValidatorIndex{i}}, domain};
            file.content.parts.push_back(
                {message, ethereum::bls_sign(cluster.nodes[node].shares[i].view(), hashed(message.exit))});
        }
        return file;
    }
};

TEST_F(CombinationTest, AnyThreshold_GivesTheSignatureOfTheValidatorKey) {
    const Signature expected = ethereum::bls_sign(ethereum::interop_secret(0), hashed({}));
    for (std::size_t absent = 0; absent <= 4; ++absent) {
        std::vector<NamedPartialFile<ExitMessage>> files;
        for (std::size_t node = 0; node < 4; ++node) {
            if (node != absent) files.push_back(exits(node));
        }
        const auto result = combine_exits(cluster.lock, files);
        ASSERT_EQ(result.complete.size(), 1U);
        EXPECT_EQ(result.complete[0].signature, expected);
        EXPECT_THAT(result.ignored, IsEmpty());
        EXPECT_THAT(result.incomplete, IsEmpty());
    }
}

TEST_F(CombinationTest, ARepeatedFileCountsOnce_AndMissingNodesAreNamed) {
    const auto result = combine_exits(cluster.lock, {exits(0), exits(2), exits(2)});
    EXPECT_THAT(result.complete, IsEmpty());
    EXPECT_THAT(result.incomplete, ElementsAre(AllOf(HasSubstr("2 of 3"), HasSubstr("missing: nodes 1, 3"))));
}

TEST_F(CombinationTest, AnInvalidPartIsNamed_AndDoesNotDisplaceAValidOne) {
    NamedPartialFile<ExitMessage> forged = exits(3);
    forged.content.node = 1;
    const auto result = combine_exits(cluster.lock, {forged, exits(0), exits(1), exits(2)});
    EXPECT_EQ(result.complete.size(), 1U);
    EXPECT_THAT(result.ignored, ElementsAre(HasSubstr("file3: invalid partial signature of node 1")));
    EXPECT_THAT(combine_exits(cluster.lock, {forged, exits(0), exits(2)}).complete, IsEmpty());
}

TEST_F(CombinationTest, DifferentMessagesAreNotMixed) {
    const auto result = combine_exits(cluster.lock, {exits(0), exits(1), exits(2, 1, Epoch{9})});
    EXPECT_THAT(result.complete, IsEmpty());
    EXPECT_THAT(result.incomplete, ElementsAre(AllOf(HasSubstr("nodes 0, 1 signed index 0, epoch 0"),
                                                     HasSubstr("node 2 signed index 0, epoch 9"))));
    const auto enough = combine_exits(cluster.lock, {exits(2, 1, Epoch{9}), exits(0), exits(1), exits(3)});
    EXPECT_EQ(enough.complete.size(), 1U);
    EXPECT_THAT(enough.ignored, ElementsAre(HasSubstr("node 2 signed index 0, epoch 9")));
}

TEST_F(CombinationTest, ValidatorsAreCombinedIndependently) {
    const auto result = combine_exits(cluster.lock, {exits(0, 2), exits(1, 2), exits(2, 1)});
    ASSERT_EQ(result.complete.size(), 1U);
    EXPECT_EQ(result.complete[0].message.pubkey, cluster.lock.validators[0].key);
    EXPECT_THAT(result.incomplete, ElementsAre(HasSubstr(to_short_hex(cluster.lock.validators[1].key))));
}

TEST_F(CombinationTest, OtherLocksNodesAndValidators_AreNamed) {
    std::vector files{exits(0), exits(1), exits(2)};
    files[0].content.lock_hash = Root{{1}};
    files[1].content.node = 4;
    files[2].content.parts[0].message.pubkey = PublicKey{{1}};
    EXPECT_THAT(combine_exits(cluster.lock, files).ignored,
                ElementsAre(HasSubstr("another cluster lock"), HasSubstr("no node 4"), HasSubstr("not a validator of this")));
}

TEST_F(CombinationTest, TheResultIsVerifiedAgainstTheValidatorKey) {
    cluster.lock.definition.threshold = 2;
    const auto result = combine_exits(cluster.lock, {exits(0), exits(1)});
    EXPECT_THAT(result.complete, IsEmpty());
    EXPECT_THAT(result.incomplete, ElementsAre(HasSubstr("the combined signature is invalid")));
}

TEST_F(CombinationTest, TheLocksRegistration_CombinesToTheLocksSignature) {
    const SignedRegistration& expected = cluster.lock.validators[1].registration;
    const ethereum::HashedMessage root{registration_signing_root(cluster.lock, expected.message)};
    std::vector<NamedPartialFile<ethereum::ValidatorRegistration>> files;
    for (std::size_t node = 1; node < 4; ++node) {
        const Signature signature = ethereum::bls_sign(cluster.nodes[node].shares[1].view(), root);
        files.push_back({"file", {cluster.lock.lock_hash, node, {{expected.message, signature}}}});
    }
    const auto result = combine_registrations(cluster.lock, files);
    ASSERT_EQ(result.complete.size(), 1U);
    EXPECT_EQ(result.complete[0].signature, expected.signature);
}

}  // namespace
}  // namespace holdfast::distributed
