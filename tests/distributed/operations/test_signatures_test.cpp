// Goal: the test before a deposit names every node that did not sign with all its shares, whatever the collecting node claims.
#include "distributed/operations/test_signatures.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "shared/ethereum/bls.hpp"
#include "tests/distributed/dealt.hpp"

namespace holdfast::distributed {
namespace {

using testing::ElementsAre;
using testing::StartsWith;

struct SignatureTest : testing::Test {
    DealtCluster cluster = deal(4, 3, 2);
    TestSignatures signatures{ethereum::compute_domain(ethereum::kDomainSelectionProof, {}, {}), {}};

    SignatureTest() {
        const signing::Message message = test_message(signatures.domain);
        const ethereum::HashedMessage hashed{ethereum::compute_signing_root(message.object_root, message.domain)};
        for (const NodeSecrets& node : cluster.nodes) {
            signatures.nodes.push_back({{0, ethereum::bls_sign(node.shares[0].view(), hashed)},
                                        {1, ethereum::bls_sign(node.shares[1].view(), hashed)}});
        }
    }
    [[nodiscard]] std::vector<std::string> problems() const {
        std::vector<std::string> all;
        SystemRandom random;
        const TestSignatures received = parse_test_signatures(render_test_signatures(signatures)).value();
        check_test_signatures(cluster.lock, received, random, [&all](const Finding& finding) {
            if (!finding.passed()) all.push_back(finding.what + ": " + finding.problem);
            return true;
        });
        return all;
    }
};

TEST_F(SignatureTest, AllNodesSigned_Passes) { EXPECT_THAT(problems(), testing::IsEmpty()); }

TEST_F(SignatureTest, OneInvalidPartialSignature_FailsOnlyItsNode) {
    signatures.nodes[0][1] = signatures.nodes[1][1];
    signatures.nodes[0][7] = signatures.nodes[1][1];
    EXPECT_THAT(problems(), ElementsAre(StartsWith("partial signatures of node 0: none for 1 of 2 validators")));
}

TEST_F(SignatureTest, TooFewNodes_FailsTheThresholdSignature) {
    signatures.nodes.pop_back();
    signatures.nodes[2].erase(0);
    EXPECT_THAT(problems(), ElementsAre(StartsWith("partial signatures of node 2: none for 1 of 2"),
                                        StartsWith("partial signatures of node 3: none for 2 of 2"),
                                        StartsWith("threshold signature of each validator: none for 1 of 2")));
}

}  // namespace
}  // namespace holdfast::distributed
