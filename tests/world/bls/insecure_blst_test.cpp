// The product's BLS code, linked with the blst mock, must fail wherever it fails with the real library.
#include <gtest/gtest.h>

#include <vector>

#include "distributed/cryptography/threshold.hpp"
#include "distributed/cryptography/verifiable_sharing.hpp"
#include "shared/base/random.hpp"
#include "shared/ethereum/bls.hpp"
#include "shared/ethereum/hash.hpp"
#include "shared/ethereum/interop_keys.hpp"

namespace holdfast::ethereum {
namespace {

Root message(std::uint8_t number) { return sha256(std::array{number}); }
PublicKey key_of(std::uint64_t index) { return derive_public_key(interop_secret(index)); }
Signature signed_by(std::uint64_t index, std::uint8_t number) {
    return bls_sign(interop_secret(index), HashedMessage{message(number)});
}

TEST(InsecureBlst, HashesAndSecretKeysAreReal) {
    EXPECT_EQ(to_hex(message(0)), "0x6e340b9cffb37a989ca544e6bb780a2c78901d3fb33738768511a30617afa01d");
    EXPECT_EQ(to_hex(interop_secret(0).data(), 32), "0x25295f0d1d592a90b333e26e85149708208e9f8e8bc18f6c77bd62f8ad7a6866");
    std::array<std::uint8_t, 32> secret{};
    EXPECT_FALSE(check_secret_key(secret));
    secret.fill(0x74);
    EXPECT_FALSE(check_secret_key(secret));
}

TEST(InsecureBlst, VerifiesOnlyTheSignedMessageAndKey) {
    EXPECT_TRUE(bls_verify(key_of(0), message(1), signed_by(0, 1)));
    EXPECT_FALSE(bls_verify(key_of(0), message(2), signed_by(0, 1)));
    EXPECT_FALSE(bls_verify(key_of(1), message(1), signed_by(0, 1)));
}

TEST(InsecureBlst, RejectsEveryFlippedBitExceptTheSign) {
    for (std::size_t bit = 0; bit < 8 * Signature::size(); ++bit) {
        const bool sign = bit == 5;
        Signature signature = signed_by(0, 1);
        signature.bytes[bit / 8] ^= static_cast<std::uint8_t>(1U << (bit % 8));
        EXPECT_EQ(bls_aggregate(std::array{signature}).has_value(), sign) << bit;
        EXPECT_FALSE(bls_verify(key_of(0), message(1), signature)) << bit;
        if (bit >= 8 * PublicKey::size()) continue;
        PublicKey key = key_of(0);
        key.bytes[bit / 8] ^= static_cast<std::uint8_t>(1U << (bit % 8));
        EXPECT_EQ(DecodedPublicKey::decode(key).has_value(), sign) << bit;
    }
}

TEST(InsecureBlst, EncodesInfinityAsTheRealLibraryDoes) {
    Signature negative = signed_by(0, 1);
    negative.bytes[0] ^= 0x20U;
    Signature infinity;
    infinity.bytes[0] = 0xc0;
    EXPECT_EQ(bls_aggregate(std::array{signed_by(0, 1), negative}).value(), infinity);
    EXPECT_FALSE(bls_verify(key_of(0), message(1), infinity));
    EXPECT_FALSE(DecodedPublicKey::decode(PublicKey{}));
}

TEST(InsecureBlst, BatchVerificationFindsSwappedSignatures) {
    const std::array hashed{HashedMessage{message(0)}, HashedMessage{message(1)}};
    std::vector<DecodedPublicKey> keys;
    std::vector<const HashedMessage*> messages;
    std::vector<Signature> signatures;
    for (std::uint8_t i = 0; i < 6; ++i) {
        keys.push_back(DecodedPublicKey::decode(key_of(i)).value());
        messages.push_back(&hashed[i / 3]);
        signatures.push_back(signed_by(i, i / 3));
    }
    SeededRandom random{1};
    EXPECT_EQ(bls_verify_each(keys, messages, signatures, random), std::vector<bool>(6, true));
    std::swap(signatures[3], signatures[5]);
    EXPECT_EQ(bls_verify_each(keys, messages, signatures, random), (std::vector{true, true, true, false, true, false}));
}

TEST(InsecureBlst, AnAggregateNeedsEverySigner) {
    const std::array keys{DecodedPublicKey::decode(key_of(0)).value(), DecodedPublicKey::decode(key_of(1)).value()};
    const Signature both = bls_aggregate(std::array{signed_by(0, 1), signed_by(1, 1)}).value();
    EXPECT_TRUE(bls_fast_aggregate_verify(keys, message(1), both));
    EXPECT_FALSE(bls_fast_aggregate_verify(keys, message(1), signed_by(0, 1)));
}

TEST(InsecureBlst, InterpolationNeedsAThresholdOfCorrectShares) {
    SeededRandom random{2};
    const std::vector<KeyShare> shares = split_key(interop_secret(0), 3, 7, random);
    const auto partial = [&](std::size_t share, std::uint8_t number) {
        return SignatureShare{shares[share].index, bls_sign(shares[share].key.view(), HashedMessage{message(number)})};
    };
    const Signature expected = signed_by(0, 1);
    EXPECT_EQ(combine_signatures(std::array{partial(0, 1), partial(3, 1), partial(6, 1)}).value(), expected);
    EXPECT_EQ(combine_signatures(std::array{partial(1, 1), partial(2, 1), partial(5, 1)}).value(), expected);
    EXPECT_NE(combine_signatures(std::array{partial(0, 1), partial(3, 1)}).value(), expected);
    EXPECT_NE(combine_signatures(std::array{partial(0, 1), partial(3, 1), partial(6, 2)}).value(), expected);
    const SignatureShare misattributed{shares[5].index, partial(6, 1).signature};
    EXPECT_NE(combine_signatures(std::array{partial(0, 1), partial(3, 1), misattributed}).value(), expected);
}

TEST(InsecureBlst, ACommitmentMatchesOnlyTheDealtShare) {
    SeededRandom random{3};
    const std::vector<SecretKey> polynomial = make_polynomial(make_key(random), 3, random);
    const PublicKey committed = public_value_at(commit_to(polynomial), 4).value();
    EXPECT_EQ(committed, derive_public_key(value_at(polynomial, 4).view()));
    EXPECT_NE(committed, derive_public_key(value_at(polynomial, 5).view()));
}

}  // namespace
}  // namespace holdfast::ethereum
