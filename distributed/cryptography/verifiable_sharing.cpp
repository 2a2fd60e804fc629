#include "distributed/cryptography/verifiable_sharing.hpp"

#include <blst.h>

#include <array>
#include <bit>
#include <string>

#include "distributed/cryptography/field_scalar.hpp"
#include "shared/base/assert.hpp"
#include "shared/ethereum/bls.hpp"

namespace holdfast::ethereum {
namespace {

Result<blst_p1> point_of_key(const PublicKey& key) {
    HOLDFAST_TRY(const DecodedPublicKey decoded, DecodedPublicKey::decode(key));
    blst_p1 point;
    blst_p1_from_affine(&point, static_cast<const blst_p1_affine*>(decoded.point()));
    return point;
}

Result<PublicKey> key_of_point(const blst_p1& point) {
    if (blst_p1_is_inf(&point))
        return failure(ErrorCode::kRefused, "the result is the point at infinity, which is not a valid public key");
    PublicKey key;
    blst_p1_compress(key.data(), &point);
    return key;
}

}  // namespace

std::vector<SecretKey> make_polynomial(SecretKey dealt, std::size_t threshold, Random& random) {
    HOLDFAST_ASSERT(threshold >= 1);
    std::vector<SecretKey> polynomial;
    polynomial.push_back(std::move(dealt));
    while (polynomial.size() < threshold) polynomial.push_back(random_scalar(random).secret());
    return polynomial;
}

std::vector<PublicKey> commit_to(std::span<const SecretKey> polynomial) {
    std::vector<PublicKey> commitment;
    commitment.reserve(polynomial.size());
    for (const SecretKey& coefficient : polynomial) commitment.push_back(derive_public_key(coefficient.view()));
    return commitment;
}

SecretKey value_at(std::span<const SecretKey> polynomial, std::uint64_t index) {
    HOLDFAST_ASSERT(index >= 1);
    FieldScalar value;
    for (std::size_t i = polynomial.size(); i-- > 0;) value = value * FieldScalar{index} + FieldScalar{polynomial[i].view()};
    return value.secret();
}

Result<PublicKey> public_value_at(std::span<const PublicKey> commitment, std::uint64_t index) {
    HOLDFAST_ASSERT(index >= 1);
    std::array<std::uint8_t, sizeof index> factor{};
    for (std::size_t i = 0; i < factor.size(); ++i) factor[i] = static_cast<std::uint8_t>(index >> (8 * i));
    const auto width = static_cast<std::size_t>(std::bit_width(index));
    blst_p1 value{};
    for (std::size_t i = commitment.size(); i-- > 0;) {
        HOLDFAST_TRY(const blst_p1 coefficient, point_of_key(commitment[i]));
        blst_p1_mult(&value, &value, factor.data(), width);
        blst_p1_add_or_double(&value, &value, &coefficient);
    }
    return key_of_point(value);
}

Result<SecretKey> add_keys(std::span<const SecretKey> keys) {
    FieldScalar sum;
    for (const SecretKey& key : keys) {
        HOLDFAST_TRY(check_secret_key(key.view()));
        sum = sum + FieldScalar{key.view()};
    }
    SecretKey group_key = sum.secret();
    HOLDFAST_TRY(check_secret_key(group_key.view()));
    return group_key;
}

Result<PublicKey> add_public_keys(std::span<const PublicKey> keys) {
    blst_p1 sum{};
    for (const PublicKey& key : keys) {
        HOLDFAST_TRY(const blst_p1 point, point_of_key(key));
        blst_p1_add_or_double(&sum, &sum, &point);
    }
    return key_of_point(sum);
}

}  // namespace holdfast::ethereum
