// Goal: any `threshold` shares recover the key, fewer do not, and every invalid share is detected. Method: keys split here at
// arbitrary indices, and the clusters in $HOLDFAST_SHARED/dv-samples, which other programs generated.
#include "distributed/cryptography/threshold.hpp"

#include <gtest/gtest.h>

#include <algorithm>
#include <string>

#include "shared/ethereum/bls.hpp"
#include "shared/ethereum/interop_keys.hpp"
#include "tests/shared/ethereum/vectors.hpp"

namespace holdfast::ethereum {
namespace {

struct Split : testing::Test {
    const std::array<std::uint8_t, 32> secret = interop_secret(5);
    const PublicKey whole = derive_public_key(secret);
    const HashedMessage message{Root{{3}}};
    const Signature signature = bls_sign(secret, message);
    SeededRandom random{11};

    static std::vector<PublicKeyShare> publics(const std::vector<KeyShare>& shares) {
        std::vector<PublicKeyShare> result;
        for (const KeyShare& share : shares) result.push_back({share.index, derive_public_key(share.key.view())});
        return result;
    }
    [[nodiscard]] std::vector<SignatureShare> signatures(const std::vector<KeyShare>& shares) const {
        std::vector<SignatureShare> result;
        for (const KeyShare& share : shares) result.push_back({share.index, bls_sign(share.key.view(), message)});
        return result;
    }
};

// `chosen` has a bit for each share that takes part.
template <class Share>
std::vector<Share> choose(const std::vector<Share>& shares, unsigned chosen) {
    std::vector<Share> result;
    for (std::size_t i = 0; i < shares.size(); ++i) {
        if ((chosen >> i & 1U) != 0) result.push_back(shares[i]);
    }
    return result;
}

TEST_F(Split, OnlySubsetsOfThresholdSizeRecoverTheKey) {
    const auto shares = split_key(secret, 3, 5, random);
    ASSERT_EQ(shares.size(), 5U);
    const auto keys = publics(shares);
    const auto parts = signatures(shares);
    for (unsigned chosen = 1; chosen < 32; ++chosen) {
        const bool enough = std::popcount(chosen) >= 3;
        EXPECT_EQ(combine_signatures(choose(parts, chosen)).value() == signature, enough) << chosen;
        EXPECT_EQ(combine_public_keys(choose(keys, chosen)).value() == whole, enough) << chosen;
    }
}

TEST_F(Split, ThresholdOne_EachShareIsTheKey) {
    for (const KeyShare& share : split_key(secret, 1, 3, random)) EXPECT_TRUE(std::ranges::equal(share.key.view(), secret));
}

TEST_F(Split, CombineKeys_GivesTheSecretBack) {
    auto shares = split_key(secret, 4, 6, random);
    shares.erase(shares.begin() + 1);
    EXPECT_TRUE(std::ranges::equal(combine_keys(shares).value().view(), secret));
    shares.resize(3);
    EXPECT_FALSE(std::ranges::equal(combine_keys(shares).value().view(), secret));
}

// SSV operator ids can be large, so the coefficients' common denominator exceeds 64 bits. Any four keys lie on one cubic
// polynomial, whatever their indices.
TEST_F(Split, AnyDistinctIndices_Work) {
    std::vector<KeyShare> far;
    for (const std::uint64_t index : {7UL, 4'000'000'007UL, 1'000'000'000'000'003UL, ~0UL}) {
        std::ranges::copy(interop_secret(index), far.emplace_back(KeyShare{index, {}}).key.writable().begin());
    }
    const SecretKey combined = combine_keys(far).value();
    EXPECT_EQ(combine_public_keys(publics(far)).value(), derive_public_key(combined.view()));
    EXPECT_EQ(combine_signatures(signatures(far)).value(), bls_sign(combined.view(), message));
    EXPECT_TRUE(on_one_polynomial(publics(far), 4, derive_public_key(combined.view())));
}

TEST_F(Split, Polynomial_WrongShareThresholdOrKey_Detected) {
    const auto keys = publics(split_key(secret, 3, 5, random));
    EXPECT_TRUE(on_one_polynomial(keys, 3, whole));
    EXPECT_TRUE(on_one_polynomial(keys, 4, whole));  // a lower degree than the threshold allows
    EXPECT_FALSE(on_one_polynomial(keys, 2, whole));
    EXPECT_FALSE(on_one_polynomial(keys, 0, whole));
    EXPECT_FALSE(on_one_polynomial(keys, 6, whole));
    EXPECT_FALSE(on_one_polynomial(keys, 3, keys[0].key));
    EXPECT_FALSE(on_one_polynomial(keys, 3, PublicKey{}));
    for (std::size_t i = 0; i < keys.size(); ++i) {
        auto wrong = keys;
        wrong[i].key = whole;
        EXPECT_FALSE(on_one_polynomial(wrong, 3, whole)) << i;
        wrong[i] = {keys[i].index + 10, keys[i].key};
        EXPECT_FALSE(on_one_polynomial(wrong, 3, whole)) << i;
    }
}

TEST_F(Split, InvalidIndicesAndPoints_Rejected) {
    const auto parts = signatures(split_key(secret, 2, 3, random));
    EXPECT_EQ(combine_signatures({}).error().code, ErrorCode::kInvalidArgument);
    const std::vector<SignatureShare> twice{parts[0], parts[1], parts[0]};
    EXPECT_EQ(combine_signatures(twice).error().message, "duplicate share index 1");
    const std::vector<SignatureShare> zero{{0, parts[0].signature}, parts[1]};
    EXPECT_EQ(combine_signatures(zero).error().code, ErrorCode::kInvalidArgument);
    const std::vector<SignatureShare> garbage{parts[0], {2, Signature{}}};
    EXPECT_EQ(combine_signatures(garbage).error().code, ErrorCode::kMalformed);
    const std::vector<PublicKeyShare> no_key{{1, PublicKey{}}};
    EXPECT_EQ(combine_public_keys(no_key).error().code, ErrorCode::kMalformed);
    EXPECT_EQ(combine_keys(std::vector<KeyShare>(1)).error().code, ErrorCode::kInvalidArgument);
}

TEST(Samples, SharesOfOtherPrograms_RecoverTheirGroupKeys) {
    const auto folder = shared_folder("dv-samples");
    if (!folder) GTEST_SKIP() << "samples not found (HOLDFAST_SHARED)";
    for (const char* name : {"written", "charon-new", "charon-split"}) {
        const Json::Value expected = read_json(*folder / name / "expected.json");
        const Root root = parse_hex<Root>(expected["signed_root"].asString()).value();
        ASSERT_FALSE(expected["validators"].empty());
        for (const Json::Value& validator : expected["validators"]) {
            std::vector<KeyShare> secrets;
            std::vector<PublicKeyShare> keys;
            std::vector<SignatureShare> signatures;
            for (const std::string& index : validator["shares"].getMemberNames()) {
                const Json::Value& share = validator["shares"][index];
                KeyShare& mine = secrets.emplace_back(KeyShare{std::stoull(index), {}});
                ASSERT_TRUE(from_hex(share["secret"].asString(), mine.key.writable().data(), SecretKey::kSize));
                keys.push_back({mine.index, parse_hex<PublicKey>(share["public"].asString()).value()});
                signatures.push_back({mine.index, bls_sign(mine.key.view(), HashedMessage{root})});
                EXPECT_EQ(to_hex(signatures.back().signature), share["signature"].asString());
            }
            const PublicKey whole = parse_hex<PublicKey>(validator["public_key"].asString()).value();
            EXPECT_TRUE(on_one_polynomial(keys, 3, whole));
            EXPECT_FALSE(on_one_polynomial(keys, 2, whole));
            for (const unsigned chosen : {0b0111U, 0b1011U, 0b1101U, 0b1110U, 0b1111U}) {
                EXPECT_EQ(combine_public_keys(choose(keys, chosen)).value(), whole);
                EXPECT_EQ(to_hex(combine_signatures(choose(signatures, chosen)).value()),
                          validator["combined_signature"].asString());
            }
            EXPECT_EQ(to_hex(combine_keys(secrets).value().view().data(), SecretKey::kSize), validator["secret"].asString());
        }
    }
}

}  // namespace
}  // namespace holdfast::ethereum
