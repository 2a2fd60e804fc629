#include "stakewise/relayer/oracle_shares.hpp"

#include <blst.h>
#include <openssl/core_names.h>
#include <openssl/crypto.h>
#include <openssl/kdf.h>
#include <openssl/params.h>

#include <algorithm>
#include <memory>

#include "shared/base/aes_gcm.hpp"
#include "shared/base/assert.hpp"
#include "shared/ethereum/bls.hpp"

namespace holdfast::relayer {

namespace {

using ethereum::Secp256k1PublicKey;
using AesKey = std::array<std::uint8_t, 32>;

constexpr std::size_t kScalarBits = 255;

template <std::size_t N>
struct WipedBytes {
    std::array<std::uint8_t, N> bytes{};
    WipedBytes() = default;
    WipedBytes(const WipedBytes&) = delete;
    WipedBytes& operator=(const WipedBytes&) = delete;
    ~WipedBytes() { OPENSSL_cleanse(bytes.data(), bytes.size()); }
};

template <std::size_t N>
void fill(std::array<std::uint8_t, N>& bytes, Random& random) {
    static_assert(N % 8 == 0);
    for (std::size_t i = 0; i < N; i += 8) {
        const std::uint64_t number = random.next();
        for (std::size_t k = 0; k < 8; ++k) bytes[i + k] = static_cast<std::uint8_t>(number >> (8 * k));
    }
}

blst_scalar to_scalar(const Scalar& bytes) {
    blst_scalar scalar;
    blst_scalar_from_bendian(&scalar, bytes.data());
    return scalar;
}

// The sharing polynomials in G1 and G2, evaluated at each oracle's index. The points are multiplied by the full-size
// coefficients once, and only by the small index for each oracle.
class Polynomials {
public:
    Polynomials(std::span<const Scalar> coefficients, const blst_p2& message) {
        for (const Scalar& one : coefficients) {
            blst_scalar scalar = to_scalar(one);
            blst_p2_mult(&signatures_.emplace_back(), &message, scalar.b, kScalarBits);
            blst_p1_mult(&keys_.emplace_back(), blst_p1_generator(), scalar.b, kScalarBits);
            OPENSSL_cleanse(&scalar, sizeof scalar);
        }
    }
    // Adds the polynomials' values at `x` to `signature` and `key`.
    void add_value(std::uint8_t x, blst_p2& signature, blst_p1& key) const {
        blst_p2 signature_sum{};
        blst_p1 key_sum{};
        for (std::size_t i = signatures_.size(); i-- > 0;) {
            blst_p2_add_or_double(&signature_sum, &signature_sum, &signatures_[i]);
            blst_p2_mult(&signature_sum, &signature_sum, &x, 8);
            blst_p1_add_or_double(&key_sum, &key_sum, &keys_[i]);
            blst_p1_mult(&key_sum, &key_sum, &x, 8);
        }
        blst_p2_add_or_double(&signature, &signature, &signature_sum);
        blst_p1_add_or_double(&key, &key, &key_sum);
    }

private:
    std::vector<blst_p2> signatures_;
    std::vector<blst_p1> keys_;
};

AesKey derive(const Secp256k1PublicKey& ours, const Secp256k1PublicKey& shared) {
    WipedBytes<2 * Secp256k1PublicKey::kSize> input;
    std::ranges::copy(ours.bytes, input.bytes.begin());
    std::ranges::copy(shared.bytes, input.bytes.begin() + Secp256k1PublicKey::kSize);
    const std::unique_ptr<EVP_KDF, decltype(&EVP_KDF_free)> kdf{EVP_KDF_fetch(nullptr, "HKDF", nullptr), EVP_KDF_free};
    const std::unique_ptr<EVP_KDF_CTX, decltype(&EVP_KDF_CTX_free)> context{EVP_KDF_CTX_new(kdf.get()), EVP_KDF_CTX_free};
    std::array<char, 7> digest{"SHA256"};
    const std::array parameters{OSSL_PARAM_construct_utf8_string(OSSL_KDF_PARAM_DIGEST, digest.data(), 0),
                                OSSL_PARAM_construct_octet_string(OSSL_KDF_PARAM_KEY, input.bytes.data(), input.bytes.size()),
                                OSSL_PARAM_construct_end()};
    AesKey key{};
    HOLDFAST_ASSERT(context && EVP_KDF_derive(context.get(), key.data(), key.size(), parameters.data()) == 1);
    return key;
}

Scalar random_scalar(Random& random) {
    WipedBytes<64> wide;  // twice the size of the group order, to avoid modulo bias
    fill(wide.bytes, random);
    blst_scalar value;
    blst_scalar_from_be_bytes(&value, wide.bytes.data(), wide.bytes.size());
    Scalar scalar{};
    blst_bendian_from_scalar(scalar.data(), &value);
    OPENSSL_cleanse(&value, sizeof value);
    return scalar;
}

}  // namespace

Result<ExitSplit> split_exit(const PublicKey& key, const Signature& signature, const Root& signing_root,
                             std::span<const Scalar> coefficients, std::size_t oracles) {
    blst_p2_affine signature_point;
    blst_p1_affine key_point;
    if (blst_p2_uncompress(&signature_point, signature.data()) != BLST_SUCCESS || !blst_p2_affine_in_g2(&signature_point))
        return failure(ErrorCode::kMalformed, "the exit signature of " + to_hex(key) + " is not a valid BLS signature");
    if (blst_p1_uncompress(&key_point, key.data()) != BLST_SUCCESS || !blst_p1_affine_in_g1(&key_point))
        return failure(ErrorCode::kMalformed, "not a BLS public key: " + to_hex(key));
    HOLDFAST_ASSERT(oracles < 256);
    const ethereum::HashedMessage message{signing_root};
    const Polynomials polynomials{coefficients, *static_cast<const blst_p2*>(message.point())};
    ExitSplit split{std::vector<Signature>(oracles), std::vector<PublicKey>(oracles)};
    for (std::size_t i = 0; i < oracles; ++i) {
        blst_p2 share;
        blst_p1 public_share;
        blst_p2_from_affine(&share, &signature_point);
        blst_p1_from_affine(&public_share, &key_point);
        polynomials.add_value(static_cast<std::uint8_t>(i + 1), share, public_share);
        blst_p2_compress(split.signatures[i].data(), &share);
        blst_p1_compress(split.public_keys[i].data(), &public_share);
    }
    return split;
}

Result<std::vector<std::uint8_t>> encrypt_to(const Secp256k1PublicKey& oracle, std::span<const std::uint8_t> text,
                                             std::span<const std::uint8_t, 32> secret,
                                             std::span<const std::uint8_t, 16> nonce) {
    HOLDFAST_TRY(Secp256k1PublicKey shared, ethereum::secp256k1_shared_point(secret, oracle));
    const Secp256k1PublicKey ours = ethereum::secp256k1_public_key(secret);
    AesKey key = derive(ours, shared);
    OPENSSL_cleanse(shared.data(), Secp256k1PublicKey::kSize);
    const std::vector<std::uint8_t> encrypted = AesGcm{key, nonce}.encrypt(text);
    OPENSSL_cleanse(key.data(), key.size());
    // In this format the tag precedes the ciphertext.
    const auto tag = encrypted.end() - AesGcm::kTagSize;
    std::vector<std::uint8_t> result{ours.bytes.begin(), ours.bytes.end()};
    result.insert(result.end(), nonce.begin(), nonce.end());
    result.insert(result.end(), tag, encrypted.end());
    result.insert(result.end(), encrypted.begin(), tag);
    return result;
}

Result<OracleShares> make_oracle_shares(const PublicKey& key, const Signature& exit, const Root& signing_root,
                                        std::span<const Secp256k1PublicKey> oracles, std::size_t threshold, Random& random) {
    HOLDFAST_ASSERT(threshold > 0 && threshold <= oracles.size());
    std::vector<Scalar> coefficients(threshold - 1);
    for (Scalar& coefficient : coefficients) coefficient = random_scalar(random);
    Result<ExitSplit> split = split_exit(key, exit, signing_root, coefficients, oracles.size());
    for (Scalar& coefficient : coefficients) OPENSSL_cleanse(coefficient.data(), coefficient.size());
    if (!split) return split.error();
    OracleShares shares{std::move(split.value().public_keys), {}};
    for (std::size_t i = 0; i < oracles.size(); ++i) {
        WipedBytes<32> secret;
        do fill(secret.bytes, random);
        while (!ethereum::check_secp256k1_secret(secret.bytes));
        std::array<std::uint8_t, 16> nonce{};
        fill(nonce, random);
        HOLDFAST_TRY(auto encrypted, encrypt_to(oracles[i], split.value().signatures[i].bytes, secret.bytes, nonce));
        shares.encrypted.push_back(std::move(encrypted));
    }
    return shares;
}

}  // namespace holdfast::relayer
