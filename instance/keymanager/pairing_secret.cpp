#include "instance/keymanager/pairing_secret.hpp"

#include <openssl/crypto.h>
#include <openssl/evp.h>
#include <openssl/hmac.h>

#include "shared/base/assert.hpp"
#include "shared/base/types.hpp"

namespace holdfast::keymanager {

namespace {

// Part of the peer protocol.
constexpr std::string_view kPairingProofDomain = "holdfast-pairing-secret-1";

}  // namespace

std::string pairing_proof(std::string_view secret, const Contact& sender) {
    if (secret.empty()) return {};
    const std::string message = std::string{kPairingProofDomain} + ' ' + sender.name + ' ' + sender.key;
    Root code;
    HOLDFAST_ASSERT(HMAC(EVP_sha256(), secret.data(), static_cast<int>(secret.size()),
                         reinterpret_cast<const std::uint8_t*>(message.data()), message.size(), code.data(),
                         nullptr) != nullptr);
    return to_hex(code);
}

bool is_valid_pairing_proof(std::string_view secret, const Contact& sender, std::string_view proof) {
    const std::string expected = pairing_proof(secret, sender);
    return !expected.empty() && proof.size() == expected.size() &&
           CRYPTO_memcmp(proof.data(), expected.data(), proof.size()) == 0;
}

}  // namespace holdfast::keymanager
