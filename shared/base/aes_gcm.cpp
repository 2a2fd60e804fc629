#include "shared/base/aes_gcm.hpp"

#include <openssl/evp.h>

#include <algorithm>
#include <array>
#include <memory>

#include "shared/base/assert.hpp"

namespace holdfast {
namespace {

// Encryption writes the tag, and decryption verifies it.
bool run_gcm(const AesGcm& gcm, bool encrypting, std::span<const std::uint8_t> in, std::uint8_t* out, std::uint8_t* tag) {
    const std::unique_ptr<EVP_CIPHER_CTX, decltype(&EVP_CIPHER_CTX_free)> context{EVP_CIPHER_CTX_new(), EVP_CIPHER_CTX_free};
    EVP_CIPHER_CTX* cipher = context.get();
    const int direction = encrypting ? 1 : 0;
    int size = 0;
    const auto update = [&](std::span<const std::uint8_t> from, std::uint8_t* to) {
        return from.empty() || EVP_CipherUpdate(cipher, to, &size, from.data(), static_cast<int>(from.size())) == 1;
    };
    std::array<std::uint8_t, AesGcm::kTagSize> rest{};  // GCM produces no final block
    return cipher != nullptr && EVP_CipherInit_ex(cipher, EVP_aes_256_gcm(), nullptr, nullptr, nullptr, direction) == 1 &&
           EVP_CIPHER_CTX_ctrl(cipher, EVP_CTRL_GCM_SET_IVLEN, static_cast<int>(gcm.nonce.size()), nullptr) == 1 &&
           EVP_CipherInit_ex(cipher, nullptr, nullptr, gcm.key.data(), gcm.nonce.data(), direction) == 1 &&
           update(gcm.associated_data, nullptr) && update(in, out) &&
           (encrypting || EVP_CIPHER_CTX_ctrl(cipher, EVP_CTRL_GCM_SET_TAG, AesGcm::kTagSize, tag) == 1) &&
           EVP_CipherFinal_ex(cipher, rest.data(), &size) == 1 &&
           (!encrypting || EVP_CIPHER_CTX_ctrl(cipher, EVP_CTRL_GCM_GET_TAG, AesGcm::kTagSize, tag) == 1);
}

}  // namespace

std::vector<std::uint8_t> AesGcm::encrypt(std::span<const std::uint8_t> plaintext) const {
    std::vector<std::uint8_t> encrypted(plaintext.size() + kTagSize);
    HOLDFAST_ASSERT(run_gcm(*this, true, plaintext, encrypted.data(), &encrypted[plaintext.size()]));
    return encrypted;
}

bool AesGcm::decrypt(std::span<const std::uint8_t> encrypted, std::span<std::uint8_t> plaintext) const {
    HOLDFAST_ASSERT(encrypted.size() == plaintext.size() + kTagSize);
    std::array<std::uint8_t, kTagSize> tag{};
    std::ranges::copy(encrypted.last(kTagSize), tag.begin());
    return run_gcm(*this, false, encrypted.first(plaintext.size()), plaintext.data(), tag.data());
}

}  // namespace holdfast
