// Goal: oracle shares match those of StakeWise's relayer. Each oracle can decrypt and verify its share, and a threshold of them
// recovers the exit signature.
#include "stakewise/relayer/oracle_shares.hpp"

#include "distributed/cryptography/threshold.hpp"
#include "shared/ethereum/bls.hpp"
#include "tests/stakewise/common/samples.hpp"

namespace holdfast::relayer {
namespace {

using stakewise::any_bytes_of;
using stakewise::array_of;
using stakewise::bytes_of;
using stakewise::read_sample;

TEST(OracleShares, MatchesReferenceSplit) {
    const Json::Value sample = read_sample("oracle_split.json");
    if (sample.isNull()) GTEST_SKIP() << "samples not available (HOLDFAST_SHARED)";
    std::vector<Scalar> coefficients;
    for (const Json::Value& one : sample["coefficients"]) coefficients.push_back(array_of<32>(one));
    const auto split = split_exit(bytes_of<PublicKey>(sample["public_key"]), bytes_of<Signature>(sample["signature"]),
                                  bytes_of<Root>(sample["signing_root"]), coefficients, sample["oracles"].asUInt());
    ASSERT_TRUE(split) << split.error().message;
    for (Json::ArrayIndex i = 0; i < sample["oracles"].asUInt(); ++i) {
        EXPECT_EQ(split.value().signatures[i], bytes_of<Signature>(sample["signature_shares"][i]));
        EXPECT_EQ(split.value().public_keys[i], bytes_of<PublicKey>(sample["public_key_shares"][i]));
    }
}

TEST(OracleShares, MatchesReferenceEncryption) {
    const Json::Value sample = read_sample("ecies.json");
    if (sample.isNull()) GTEST_SKIP() << "samples not available (HOLDFAST_SHARED)";
    const auto oracle = ethereum::parse_secp256k1_key(any_bytes_of(sample["oracle_public_key_as_in_the_configuration"]));
    const auto secret = array_of<32>(sample["ephemeral_secret"]);
    const auto nonce = array_of<16>(sample["nonce"]);
    const auto encrypted = encrypt_to(oracle.value(), any_bytes_of(sample["plaintext"]), secret, nonce);
    EXPECT_EQ(encrypted.value(), any_bytes_of(sample["ciphertext"]));
}

TEST(OracleShares, RecoveryNeedsAThreshold) {
    Scalar secret{};
    secret.fill(5);
    const PublicKey key = ethereum::derive_public_key(secret);
    const Root root{{7}};
    const Signature exit = ethereum::bls_sign(secret, ethereum::HashedMessage{root});
    SystemRandom random;
    std::vector<ethereum::Secp256k1PublicKey> oracles(5, ethereum::secp256k1_public_key(secret));
    const auto shares = make_oracle_shares(key, exit, root, oracles, 3, random);
    ASSERT_TRUE(shares);
    EXPECT_EQ(shares.value().encrypted.size(), 5U);
    for (const auto& one : shares.value().encrypted) EXPECT_EQ(one.size(), 193U);
    std::vector<ethereum::PublicKeyShare> held;
    held.reserve(5);
    for (std::uint64_t i = 1; i <= 5; ++i) held.push_back({i, shares.value().public_keys[i - 1]});
    EXPECT_TRUE(ethereum::on_one_polynomial(held, 3, key));
    EXPECT_FALSE(ethereum::on_one_polynomial(held, 2, key));
    EXPECT_FALSE(make_oracle_shares(key, Signature{}, root, oracles, 3, random));
}

}  // namespace
}  // namespace holdfast::relayer
