// Goal: only valid signatures of the operators' accounts are accepted. Method: test accounts sign a definition.
#include "distributed/lock/operator_signatures.hpp"

#include <gmock/gmock.h>

#include "distributed/lock/lock_hash.hpp"
#include "shared/ethereum/address.hpp"
#include "tests/distributed/dealt.hpp"

namespace holdfast::distributed {
namespace {

using testing::HasSubstr;
using Secret = std::array<std::uint8_t, 32>;

constexpr std::uint64_t kHoodi = 560'048;

Address account_of(const Secret& secret) { return ethereum::address_of(ethereum::secp256k1_public_key(secret)); }

struct SignedDefinition : testing::Test {
    ClusterDefinition definition = deal(2, 2, 1).lock.definition;
    std::vector<Secret> people{Secret{1}, Secret{2}};

    SignedDefinition() {
        for (std::size_t i = 0; i < people.size(); ++i) definition.operators[i].address = account_of(people[i]);
        definition.creator.address = account_of(people[0]);
        definition.config_hash = config_hash(definition);
        const std::string config = to_hex(definition.config_hash);
        const auto sign = [](const Secret& secret, OperatorStatement statement, const std::string& value) {
            return AccountSignatures{ethereum::secp256k1_sign(secret, statement_digest(statement, value, kHoodi))};
        };
        for (std::size_t i = 0; i < people.size(); ++i) {
            ClusterOperator& value = definition.operators[i];
            value.config_signature = sign(people[i], OperatorStatement::kOperatorToConfig, config);
            value.enr_signature = sign(people[i], OperatorStatement::kOperatorToRecord, value.enr);
        }
        definition.creator.config_signature = sign(people[0], OperatorStatement::kCreatorToConfig, config);
    }
    [[nodiscard]] std::string refusal() const {
        const auto checked = check_operator_signatures(definition);
        if (!checked) return checked.error().message;
        std::string unverified;
        for (const UnverifiedSignature& each : checked.value()) unverified += each.field + ": " + each.reason + "\n";
        return unverified;
    }
};

// The digest that wallets of a cluster on Sepolia were asked to sign for this hash.
TEST(OperatorStatement, Digest_IsThatOfWallets) {
    const char* config = "0xe57f66637bdfa05cce6a78e8cf4120d67d305b485367a69baa5f738436533bcb";
    EXPECT_EQ(to_hex(statement_digest(OperatorStatement::kCreatorToConfig, config, 11'155'111)),
              "0x7c8fe012e2f872ca7ec870164184f57b921166f80565ff74af7bee5796f973e4");
}

TEST_F(SignedDefinition, AllSigned_IsAccepted) {
    EXPECT_EQ(refusal(), "");
    definition.operators[0].enr_signature.front().bytes.back() += 27;  // as wallets write it
    EXPECT_EQ(refusal(), "");
}

TEST_F(SignedDefinition, NoOperatorSigned_IsASingleOperatorCluster) {
    for (ClusterOperator& value : definition.operators) value = {{}, value.enr, {}, {}};
    EXPECT_EQ(refusal(), "");  // its creator may have signed
    definition.creator = {};
    EXPECT_EQ(refusal(), "");
}

TEST_F(SignedDefinition, MissingSignature_IsRejected) {
    const ClusterDefinition complete = definition;
    definition.operators[1] = {{}, complete.operators[1].enr, {}, {}};
    EXPECT_EQ(refusal(), "only some of the operators have signed");
    definition = complete;
    definition.operators[1].enr_signature.clear();
    EXPECT_EQ(refusal(), "operators[1].enr_signature is missing");
    definition = complete;
    definition.creator = {};
    EXPECT_EQ(refusal(), "creator.config_signature is missing");
}

TEST_F(SignedDefinition, SignatureThatTheAccountsKeyDidNotMake_IsListedAsUnverified) {
    definition.operators[1].enr_signature = definition.operators[0].enr_signature;
    const Root digest = statement_digest(OperatorStatement::kOperatorToRecord, definition.operators[1].enr, kHoodi);
    EXPECT_EQ(refusal(), "operators[1].enr_signature: it is valid only if " + ethereum::checksummed(account_of(people[1])) +
                             " is a contract, such as a Safe, whose isValidSignature accepts it for " + to_hex(digest) + "\n");
}

TEST_F(SignedDefinition, SeveralSignatures_AreUnverifiedEvenIfTheFirstIsTheAccounts) {
    definition.creator.config_signature.push_back(definition.operators[1].config_signature.front());
    EXPECT_THAT(refusal(), testing::StartsWith("creator.config_signature: it is valid only if"));
}

TEST_F(SignedDefinition, UnknownChainId_LeavesAllUnverified) {
    definition.fork_version = ForkVersion{{9, 9, 9, 9}};
    EXPECT_EQ(check_operator_signatures(definition).value().size(), 5U);
    EXPECT_THAT(refusal(), HasSubstr("the chain id, which is unknown"));
}

}  // namespace
}  // namespace holdfast::distributed
