// A fast and INSECURE mock of libsecp256k1's ECDSA and ECDH, for simulations: real signatures on the peers' heartbeats would
// take most of a cluster scenario's time. A signature is the signer's public key and a hash of that key and the digest, so
// anyone can forge it, but it fails for another message or signer. Keys and all other functions are those of the shared
// library.
#include <secp256k1.h>
#include <secp256k1_ecdh.h>
#include <secp256k1_recovery.h>

#include <algorithm>
#include <array>
#include <functional>
#include <map>

#include "shared/ethereum/hash.hpp"

namespace holdfast::world {
namespace {

using CompressedKey = std::array<std::uint8_t, 33>;
using CompactSignature = std::array<std::uint8_t, 64>;

CompressedKey compressed(const secp256k1_context* context, const secp256k1_pubkey& point) {
    CompressedKey key{};
    std::size_t size = key.size();
    secp256k1_ec_pubkey_serialize(context, key.data(), &size, &point, SECP256K1_EC_COMPRESSED);
    return key;
}

// The secret key must be valid.
const CompressedKey& public_key_of(const secp256k1_context* context, const unsigned char* secret) {
    // Only one simulated process runs at a time.
    static std::map<std::array<std::uint8_t, 32>, CompressedKey> public_keys;
    std::array<std::uint8_t, 32> secret_bytes{};
    std::copy_n(secret, secret_bytes.size(), secret_bytes.begin());
    const auto [known, is_new] = public_keys.try_emplace(secret_bytes);
    secp256k1_pubkey point;
    if (is_new && secp256k1_ec_pubkey_create(context, &point, secret) == 1) known->second = compressed(context, point);
    return known->second;
}

// r is the key's x coordinate. s is in the lower half of the group order.
CompactSignature mock_signature(const CompressedKey& key, const unsigned char* digest) {
    std::array<std::uint8_t, 65> hashed{};
    std::copy_n(digest, 32, std::ranges::copy(key, hashed.begin()).out);
    CompactSignature signature{};
    std::ranges::copy(ethereum::sha256(hashed).bytes, std::copy(key.begin() + 1, key.end(), signature.begin()));
    signature[32] = 1;
    return signature;
}

}  // namespace

// C linkage makes these the functions that libsecp256k1 declares, whose parameter names do not follow our style.
// NOLINTBEGIN(readability-inconsistent-declaration-parameter-name)
#pragma GCC diagnostic ignored "-Wmissing-declarations"
extern "C" {

int secp256k1_ecdsa_sign_recoverable(const secp256k1_context* context, secp256k1_ecdsa_recoverable_signature* signature,
                                     const unsigned char* digest, const unsigned char* secret,
                                     secp256k1_nonce_function /*nonce*/, const void* /*nonce_data*/) {
    const CompressedKey& key = public_key_of(context, secret);
    const int recovery_id = key[0] == SECP256K1_TAG_PUBKEY_ODD ? 1 : 0;
    return secp256k1_ecdsa_recoverable_signature_parse_compact(context, signature, mock_signature(key, digest).data(),
                                                               recovery_id);
}

int secp256k1_ecdsa_verify(const secp256k1_context* context, const secp256k1_ecdsa_signature* signature,
                           const unsigned char* digest, const secp256k1_pubkey* key) {
    CompactSignature compact{};
    secp256k1_ecdsa_signature_serialize_compact(context, compact.data(), signature);
    return compact == mock_signature(compressed(context, *key), digest) ? 1 : 0;
}

// Fails for another message, where the real function returns another key.
int secp256k1_ecdsa_recover(const secp256k1_context* context, secp256k1_pubkey* key,
                            const secp256k1_ecdsa_recoverable_signature* signature, const unsigned char* digest) {
    CompactSignature compact{};
    int recovery_id = 0;
    secp256k1_ecdsa_recoverable_signature_serialize_compact(context, compact.data(), &recovery_id, signature);
    CompressedKey claimed{static_cast<std::uint8_t>(SECP256K1_TAG_PUBKEY_EVEN + recovery_id)};
    std::copy_n(compact.begin(), 32, claimed.begin() + 1);
    if (compact != mock_signature(claimed, digest)) return 0;
    return secp256k1_ec_pubkey_parse(context, key, claimed.data(), claimed.size());
}

// The shared secret is a hash of both public keys, and not a point.
int secp256k1_ecdh(const secp256k1_context* context, unsigned char* output, const secp256k1_pubkey* other,
                   const unsigned char* secret, secp256k1_ecdh_hash_function hash, void* data) {
    CompressedKey both = compressed(context, *other);
    std::ranges::transform(both, public_key_of(context, secret), both.begin(), std::bit_xor{});
    const Root shared = ethereum::sha256(both);
    return hash(output, shared.data(), shared.data(), data);
}

}  // extern "C"
// NOLINTEND(readability-inconsistent-declaration-parameter-name)

}  // namespace holdfast::world
