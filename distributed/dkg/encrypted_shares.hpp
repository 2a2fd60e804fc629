// End-to-end encryption of shares between two nodes: ECDH on secp256k1, HKDF-SHA256, AES-256-GCM. Thread-safe.
#pragma once

#include <cstddef>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "shared/base/types.hpp"
#include "shared/ethereum/secp256k1.hpp"
#include "shared/ethereum/secret_key.hpp"

namespace holdfast::distributed {

// The size of the ciphertext.
[[nodiscard]] constexpr std::size_t encrypted_size(std::size_t shares) { return shares * ethereum::SecretKey::kSize + 16; }

// `shared`: secp256k1_shared_point() of the two nodes. `context` must differ for other shares and for the other direction, so
// that no key is used twice.
[[nodiscard]] std::string encrypt_shares(const ethereum::Secp256k1PublicKey& shared, const Root& context,
                                         std::span<const ethereum::SecretKey> shares);
// Returns nullopt if authentication fails.
[[nodiscard]] std::optional<std::vector<ethereum::SecretKey>> decrypt_shares(const ethereum::Secp256k1PublicKey& shared,
                                                                             const Root& context, std::string_view ciphertext);

}  // namespace holdfast::distributed
