// Goal: the signing roots match those of StakeWise's own programs on every chain.
#include "stakewise/common/signing.hpp"

#include "shared/ethereum/bls.hpp"
#include "tests/stakewise/common/samples.hpp"

namespace holdfast::stakewise {
namespace {

TEST(VaultSigning, MatchesReferenceRoots) {
    const Json::Value sample = read_sample("signing.json");
    if (sample.isNull()) GTEST_SKIP() << "samples not available (HOLDFAST_SHARED)";
    for (const Json::Value& one : sample["cases"]) {
        const Network& network = *find_network(one["network"].asString()).value();
        const Root expected = bytes_of<Root>(one["signing_root"]);
        if (one["kind"].asString() == "exit") {
            EXPECT_EQ(exit_signing_root(network, ValidatorIndex{one["validator_index"].asUInt64()}), expected) << one;
            continue;
        }
        const Deposit deposit{bytes_of<Address>(one["vault"]), parse_validator_type(one["validator_type"].asString()).value(),
                              Gwei{one["amount_gwei"].asUInt64()}};
        const auto key = bytes_of<PublicKey>(one["public_key"]);
        const auto signature = bytes_of<Signature>(one["signature"]);
        EXPECT_EQ(withdrawal_credentials(deposit), bytes_of<Root>(one["withdrawal_credentials"]));
        EXPECT_EQ(deposit_signing_root(network, key, deposit), expected) << one;
        EXPECT_EQ(deposit_data_root(key, deposit, signature), bytes_of<Root>(one["deposit_data_root"]));
        EXPECT_TRUE(ethereum::bls_verify(key, expected, signature));
    }
}

TEST(VaultSigning, Amounts) {
    EXPECT_TRUE(check_amount(ValidatorType::kOrdinary, kDepositMin));
    EXPECT_FALSE(check_amount(ValidatorType::kOrdinary, kDepositMin + 1));
    EXPECT_TRUE(check_amount(ValidatorType::kCompounding, kDepositMax));
    EXPECT_FALSE(check_amount(ValidatorType::kCompounding, kDepositMax + 1));
    EXPECT_FALSE(check_amount(ValidatorType::kCompounding, kDepositMin - 1));
}

TEST(VaultSigning, UnknownNetwork_Refused) { EXPECT_FALSE(find_network("holesky")); }

}  // namespace
}  // namespace holdfast::stakewise
