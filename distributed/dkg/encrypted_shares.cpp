#include "distributed/dkg/encrypted_shares.hpp"

#include <openssl/core_names.h>
#include <openssl/crypto.h>
#include <openssl/kdf.h>

#include <algorithm>
#include <array>
#include <memory>

#include "shared/base/aes_gcm.hpp"
#include "shared/base/assert.hpp"

namespace holdfast::distributed {
namespace {

using ethereum::SecretKey;

constexpr std::size_t kKeySize = 32;
constexpr std::size_t kNonceSize = 12;

// The AES key and nonce, wiped on destruction.
class CipherKey {
public:
    CipherKey(const ethereum::Secp256k1PublicKey& shared, const Root& context) {
        std::string purpose = "holdfast: shares for one node";
        ethereum::Secp256k1PublicKey secret = shared;
        Root salt = context;
        std::array<OSSL_PARAM, 5> parameters{
            OSSL_PARAM_construct_utf8_string(OSSL_KDF_PARAM_DIGEST, const_cast<char*>("SHA256"), 0),
            OSSL_PARAM_construct_octet_string(OSSL_KDF_PARAM_KEY, secret.data(), ethereum::Secp256k1PublicKey::kSize),
            OSSL_PARAM_construct_octet_string(OSSL_KDF_PARAM_SALT, salt.data(), Root::kSize),
            OSSL_PARAM_construct_octet_string(OSSL_KDF_PARAM_INFO, purpose.data(), purpose.size()), OSSL_PARAM_construct_end()};
        const std::unique_ptr<EVP_KDF, decltype(&EVP_KDF_free)> kdf{EVP_KDF_fetch(nullptr, "HKDF", nullptr), EVP_KDF_free};
        const std::unique_ptr<EVP_KDF_CTX, decltype(&EVP_KDF_CTX_free)> derivation{EVP_KDF_CTX_new(kdf.get()),
                                                                                   EVP_KDF_CTX_free};
        HOLDFAST_ASSERT(derivation && EVP_KDF_derive(derivation.get(), bytes_.data(), bytes_.size(), parameters.data()) == 1);
        OPENSSL_cleanse(secret.data(), ethereum::Secp256k1PublicKey::kSize);
    }
    CipherKey(const CipherKey&) = delete;
    CipherKey& operator=(const CipherKey&) = delete;
    ~CipherKey() { OPENSSL_cleanse(bytes_.data(), bytes_.size()); }
    [[nodiscard]] AesGcm cipher() const { return {std::span{bytes_}.first<kKeySize>(), std::span{bytes_}.last(kNonceSize)}; }

private:
    std::array<std::uint8_t, kKeySize + kNonceSize> bytes_{};
};

}  // namespace

std::string encrypt_shares(const ethereum::Secp256k1PublicKey& shared, const Root& context, std::span<const SecretKey> shares) {
    const CipherKey key{shared, context};
    std::vector<std::uint8_t> plaintext(shares.size() * SecretKey::kSize);
    for (std::size_t i = 0; i < shares.size(); ++i) std::ranges::copy(shares[i].view(), &plaintext[i * SecretKey::kSize]);
    const std::vector<std::uint8_t> encrypted = key.cipher().encrypt(plaintext);
    OPENSSL_cleanse(plaintext.data(), plaintext.size());
    return {encrypted.begin(), encrypted.end()};
}

std::optional<std::vector<SecretKey>> decrypt_shares(const ethereum::Secp256k1PublicKey& shared, const Root& context,
                                                     std::string_view ciphertext) {
    if (ciphertext.size() < AesGcm::kTagSize || (ciphertext.size() - AesGcm::kTagSize) % SecretKey::kSize != 0)
        return std::nullopt;
    const CipherKey key{shared, context};
    std::vector<std::uint8_t> plaintext(ciphertext.size() - AesGcm::kTagSize);
    std::vector<SecretKey> shares(plaintext.size() / SecretKey::kSize);
    const bool valid = key.cipher().decrypt(octets_of(ciphertext), plaintext);
    for (std::size_t i = 0; i < shares.size(); ++i)
        std::copy_n(&plaintext[i * SecretKey::kSize], SecretKey::kSize, shares[i].writable().begin());
    OPENSSL_cleanse(plaintext.data(), plaintext.size());
    if (!valid) return std::nullopt;
    return shares;
}

}  // namespace holdfast::distributed
