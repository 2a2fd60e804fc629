// Goal: dealers generate shares of a key that none of them held, and can reshare an existing key. Method: all dealers run in
// one process, so that the group key can be inspected.
#include "distributed/cryptography/verifiable_sharing.hpp"

#include <gtest/gtest.h>

#include "distributed/cryptography/threshold.hpp"
#include "shared/ethereum/bls.hpp"

namespace holdfast::ethereum {
namespace {

struct Dealt {
    std::vector<SecretKey> polynomial;
    std::vector<PublicKey> commitment;
};

struct VerifiableSharing : testing::Test {
    SeededRandom random{5};

    Dealt deal(SecretKey number, std::size_t threshold) {
        Dealt dealt{make_polynomial(std::move(number), threshold, random), {}};
        dealt.commitment = commit_to(dealt.polynomial);
        return dealt;
    }
    // The values that the node with this index receives from all dealers.
    static std::vector<SecretKey> got(const std::vector<Dealt>& dealers, std::uint64_t index) {
        std::vector<SecretKey> values;
        for (const Dealt& dealer : dealers) {
            values.push_back(value_at(dealer.polynomial, index));
            EXPECT_EQ(derive_public_key(values.back().view()), public_value_at(dealer.commitment, index).value());
        }
        return values;
    }
};

TEST_F(VerifiableSharing, NewKeyIsTheSumOfTheDealtSecrets) {
    std::vector<Dealt> dealers;
    std::vector<SecretKey> numbers;
    std::vector<PublicKey> firsts;
    for (int i = 0; i < 4; ++i) {
        dealers.push_back(deal(make_key(random), 3));
        numbers.push_back(SecretKey{});
        std::ranges::copy(dealers.back().polynomial.front().view(), numbers.back().writable().begin());
        firsts.push_back(dealers.back().commitment.front());
    }
    const PublicKey whole = add_public_keys(firsts).value();
    EXPECT_EQ(derive_public_key(add_keys(numbers).value().view()), whole);
    std::vector<PublicKeyShare> shares;
    for (std::uint64_t index = 1; index <= 5; ++index)
        shares.push_back({index, derive_public_key(add_keys(got(dealers, index)).value().view())});
    EXPECT_TRUE(on_one_polynomial(shares, 3, whole));
    EXPECT_FALSE(on_one_polynomial(shares, 2, whole));
}

// Reshares 3-of-4 to 4-of-5 without one old node. The key is unchanged, and old shares do not combine with new ones.
TEST_F(VerifiableSharing, ResharingKeepsTheKey) {
    const SecretKey secret = make_key(random);
    const PublicKey whole = derive_public_key(secret.view());
    std::vector<KeyShare> old = split_key(secret.view(), 3, 4, random);
    old.erase(old.begin() + 1);
    std::vector<std::uint64_t> places;
    std::vector<Dealt> dealers;
    for (KeyShare& share : old) {
        places.push_back(share.index);
        dealers.push_back(deal(std::move(share.key), 4));
    }
    std::vector<PublicKeyShare> shares;
    for (std::uint64_t index = 1; index <= 5; ++index) {
        std::vector<SecretKey> values = got(dealers, index);
        std::vector<KeyShare> parts;
        for (std::size_t i = 0; i < values.size(); ++i) parts.push_back({places[i], std::move(values[i])});
        shares.push_back({index, derive_public_key(combine_keys(parts).value().view())});
    }
    EXPECT_TRUE(on_one_polynomial(shares, 4, whole));
    shares[0].key = dealers[0].commitment.front();  // the old share with the same index
    EXPECT_FALSE(on_one_polynomial(shares, 4, whole));
}

TEST_F(VerifiableSharing, InvalidKeys_Rejected) {
    const Dealt dealt = deal(make_key(random), 2);
    std::vector<PublicKey> wrong = dealt.commitment;
    wrong[1] = PublicKey{};
    EXPECT_EQ(public_value_at(wrong, 1).error().code, ErrorCode::kMalformed);
    EXPECT_EQ(add_public_keys(wrong).error().code, ErrorCode::kMalformed);
    EXPECT_FALSE(add_public_keys({}));
    EXPECT_FALSE(add_keys({}));
    EXPECT_FALSE(add_keys(std::vector<SecretKey>(1)));
    // A polynomial that is 0 at 1: its second coefficient is the negation of the first.
    std::vector<PublicKey> zero{dealt.commitment[0], dealt.commitment[0]};
    zero[1].bytes[0] ^= 0x20U;  // the other point with the same x
    EXPECT_EQ(public_value_at(zero, 1).error().code, ErrorCode::kRefused);
    EXPECT_TRUE(public_value_at(zero, 2));
}

}  // namespace
}  // namespace holdfast::ethereum
