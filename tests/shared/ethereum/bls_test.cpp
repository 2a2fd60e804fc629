// Goal: signatures are Ethereum's, and nothing false verifies.
#include "shared/ethereum/bls.hpp"

#include <blst.h>
#include <gtest/gtest.h>

#include "shared/base/random.hpp"
#include "shared/ethereum/interop_keys.hpp"

namespace holdfast::ethereum {
namespace {

using Secret = std::array<std::uint8_t, 32>;

Secret secret_from(const std::string& text) {
    Secret secret{};
    EXPECT_TRUE(from_hex(text, secret.data(), secret.size()).has_value());
    return secret;
}

TEST(Bls, Sign_KnownAnswer) {
    const Secret secret = secret_from("263dbd792f5b1be47ed85f8938c0f29586af0d3ac7b977f21c278fe1462040e3");
    EXPECT_EQ(
        to_hex(bls_sign(secret, HashedMessage{Root{}})),
        "0xb6ed936746e01f8ecf281f020953fbf1f01debd5657c4a383940b020b26507f6076334f91e2366c96e9ab279fb5158090352ea1c5b0c9274"
        "504f4f0e7053af24802e51e4568d164fe986834f41e55c8e850ce1f98458c0cfc9ab380b55285a55");
}

TEST(Bls, InteropKeys_KnownPublicKeyOfTheFirst) {
    EXPECT_EQ(to_hex(derive_public_key(interop_secret(0))),
              "0xa99a76ed7796f7be22d5b7e85deeb7c5677e88e511e0b337618f8c4eb61349b4bf2d153f649f7b53359fe8b94a38e44c");
}

TEST(Bls, SecretsMatchKeys_AnyWrongPair_Refused) {
    SystemRandom random;
    for (const std::size_t count : {2U, 8U, 70U}) {
        std::vector<Secret> secrets(count);
        std::vector<KeyPairView> pairs;
        for (std::size_t i = 0; i < count; ++i) {
            secrets[i] = interop_secret(i);
            pairs.push_back({derive_public_key(secrets[i]), secrets[i]});
        }
        EXPECT_TRUE(secrets_match_keys(pairs, random)) << count;
        // An unweighted sum would not notice this.
        std::swap(pairs.front().key, pairs.back().key);
        EXPECT_FALSE(secrets_match_keys(pairs, random)) << count;
        std::swap(pairs.front().key, pairs.back().key);
        secrets.back().back() ^= 1U;
        EXPECT_FALSE(secrets_match_keys(pairs, random)) << count;
        pairs.back().key = PublicKey{};
        EXPECT_FALSE(secrets_match_keys(pairs, random)) << count;
    }
    EXPECT_TRUE(secrets_match_keys({}, random));
}

TEST(Bls, Verify_OtherMessageKeyOrSignature_Refused) {
    const HashedMessage message{Root{{1}}};
    const PublicKey key = derive_public_key(interop_secret(1));
    const Signature signature = bls_sign(interop_secret(1), message);
    EXPECT_TRUE(bls_verify(key, Root{{1}}, signature));
    EXPECT_FALSE(bls_verify(key, Root{{2}}, signature));
    EXPECT_FALSE(bls_verify(derive_public_key(interop_secret(2)), Root{{1}}, signature));
    EXPECT_FALSE(bls_verify(key, Root{{1}}, bls_sign(interop_secret(2), message)));
    EXPECT_FALSE(bls_verify(key, Root{{1}}, Signature{}));
}

TEST(Bls, PublicKey_InfinityAndGarbage_Refused) {
    PublicKey infinity;
    infinity.bytes[0] = 0xc0;
    EXPECT_FALSE(DecodedPublicKey::decode(infinity));
    EXPECT_FALSE(DecodedPublicKey::decode(PublicKey{}));
    PublicKey garbage;
    garbage.bytes.fill(0xab);
    EXPECT_FALSE(DecodedPublicKey::decode(garbage));
}

// The cofactors are large: the first point of the curve that small numbers give is not in the group.
TEST(Bls, PublicKey_OnTheCurveButNotInTheGroup_Refused) {
    PublicKey key;
    blst_p1_affine point;
    key.bytes[0] = 0x80;
    while (blst_p1_uncompress(&point, key.data()) != BLST_SUCCESS) ++key.bytes.back();
    ASSERT_TRUE(blst_p1_affine_on_curve(&point) && !blst_p1_affine_in_g1(&point));
    EXPECT_FALSE(DecodedPublicKey::decode(key));
}

TEST(Bls, Signature_OnTheCurveButNotInTheGroup_Refused) {
    Signature signature;
    blst_p2_affine point;
    signature.bytes[0] = 0x80;
    while (blst_p2_uncompress(&point, signature.data()) != BLST_SUCCESS) ++signature.bytes.back();
    ASSERT_TRUE(blst_p2_affine_on_curve(&point) && !blst_p2_affine_in_g2(&point));
    EXPECT_FALSE(bls_aggregate(std::vector{signature}));
    EXPECT_FALSE(bls_verify(derive_public_key(interop_secret(1)), Root{}, signature));
}

TEST(Bls, Signature_Infinity_Refused) {
    Signature infinity;
    infinity.bytes[0] = 0xc0;
    EXPECT_FALSE(bls_verify(derive_public_key(interop_secret(1)), Root{}, infinity));
    EXPECT_FALSE(bls_aggregate(std::vector{infinity}));
}

TEST(Bls, SecretKey_ZeroAndTooLarge_Refused) {
    EXPECT_FALSE(check_secret_key(Secret{}));
    Secret large{};
    large.fill(0xff);
    EXPECT_FALSE(check_secret_key(large));
    EXPECT_TRUE(check_secret_key(interop_secret(3)));
}

TEST(Bls, Aggregate_VerifiesOnlyWithAllItsKeys) {
    const HashedMessage message{Root{{7}}};
    std::vector<Signature> signatures;
    std::vector<DecodedPublicKey> keys;
    for (std::uint64_t i = 0; i < 4; ++i) {
        signatures.push_back(bls_sign(interop_secret(i), message));
        keys.push_back(DecodedPublicKey::decode(derive_public_key(interop_secret(i))).value());
    }
    const auto sum = bls_aggregate(signatures);
    ASSERT_TRUE(sum);
    EXPECT_TRUE(bls_fast_aggregate_verify(keys, Root{{7}}, sum.value()));
    EXPECT_FALSE(bls_fast_aggregate_verify(keys, Root{{8}}, sum.value()));
    keys.pop_back();
    EXPECT_FALSE(bls_fast_aggregate_verify(keys, Root{{7}}, sum.value()));
    EXPECT_FALSE(bls_fast_aggregate_verify({}, Root{{7}}, sum.value()));
    EXPECT_FALSE(bls_aggregate({}));
}

struct ManySignatures : testing::Test {
    const HashedMessage message{Root{{9}}};
    SeededRandom random{3};
    std::vector<DecodedPublicKey> keys;
    std::vector<Signature> signatures;

    void sign(std::uint64_t count) {
        for (std::uint64_t i = 0; i < count; ++i) {
            keys.push_back(DecodedPublicKey::decode(derive_public_key(interop_secret(i))).value());
            signatures.push_back(bls_sign(interop_secret(i), message));
        }
    }
    // The places of those that don't verify.
    std::vector<std::size_t> wrong() {
        std::vector<std::size_t> places;
        const std::vector<bool> verdicts = bls_verify_each(keys, message, signatures, random);
        EXPECT_EQ(verdicts.size(), keys.size());
        for (std::size_t i = 0; i < verdicts.size(); ++i) {
            if (!verdicts[i]) places.push_back(i);
        }
        return places;
    }
};

TEST_F(ManySignatures, AllRight_WhateverTheirNumber) {
    EXPECT_TRUE(wrong().empty());
    for (const std::uint64_t count : {1U, 1U, 30U, 8U}) {  // 1, 2, 32 and 40 in all
        sign(count);
        EXPECT_TRUE(wrong().empty()) << keys.size();
    }
}

TEST_F(ManySignatures, WrongOnes_EachIsFound) {
    sign(37);
    // Two that are swapped add up to the same sum; one is of another message, one is no signature, one infinity.
    std::swap(signatures[4], signatures[5]);
    signatures[20] = bls_sign(interop_secret(20), HashedMessage{Root{{8}}});
    signatures[21] = Signature{};
    signatures[36].bytes = {0xc0};
    EXPECT_EQ(wrong(), (std::vector<std::size_t>{4, 5, 20, 21, 36}));
    signatures[0] = signatures[1];
    keys.resize(1);
    signatures.resize(1);
    EXPECT_EQ(wrong(), std::vector<std::size_t>{0});
}

TEST_F(ManySignatures, OfSeveralMessages_WrongOnesAreFound) {
    sign(40);
    const HashedMessage second{Root{{10}}};
    const HashedMessage third{Root{{11}}};
    std::vector<const HashedMessage*> messages(keys.size(), &message);
    for (std::size_t i = 0; i < 20; ++i) {
        messages[i] = i % 2 == 0 ? &second : &third;
        signatures[i] = bls_sign(interop_secret(i), *messages[i]);
    }
    std::vector<bool> right(keys.size(), true);
    EXPECT_EQ(bls_verify_each(keys, messages, signatures, random), right);
    std::swap(signatures[2], signatures[3]);    // each of the other's message and key
    std::swap(signatures[30], signatures[31]);  // of the same message
    messages[8] = &third;
    for (const std::size_t place : {2U, 3U, 8U, 30U, 31U}) right[place] = false;
    EXPECT_EQ(bls_verify_each(keys, messages, signatures, random), right);
}

TEST_F(ManySignatures, OneKeyManyTimes_Right) {
    sign(1);
    keys.resize(40, keys[0]);
    signatures.resize(40, signatures[0]);
    EXPECT_TRUE(wrong().empty());
    signatures[39] = bls_sign(interop_secret(1), message);
    EXPECT_EQ(wrong(), std::vector<std::size_t>{39});
}

}  // namespace
}  // namespace holdfast::ethereum
