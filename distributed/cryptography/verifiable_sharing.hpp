// Feldman's verifiable secret sharing, used to generate a key that no single party ever holds. Each dealer picks a random
// polynomial whose value at 0 is its secret, publishes the coefficients times the generator (the commitment), and sends each
// receiver the value at that receiver's index. Receivers can verify their values, and everyone can derive the public keys of
// all shares.
//
// For a new key, the dealers' contributions are summed. For resharing, the dealers deal their old shares, and the contributions
// are interpolated at the old indices with combine_keys() and combine_public_keys() (threshold.hpp). Thread-safe.
#pragma once

#include <cstddef>
#include <cstdint>
#include <span>
#include <vector>

#include "shared/base/random.hpp"
#include "shared/base/result.hpp"
#include "shared/base/types.hpp"
#include "shared/ethereum/secret_key.hpp"

namespace holdfast::ethereum {

// The coefficients of a random polynomial whose value at 0 is `dealt`, which must be a valid key. Requires threshold >= 1 and a
// cryptographically secure `random`.
[[nodiscard]] std::vector<SecretKey> make_polynomial(SecretKey dealt, std::size_t threshold, Random& random);
// The public commitment to the polynomial. Its first element is the public key of the dealt secret.
[[nodiscard]] std::vector<PublicKey> commit_to(std::span<const SecretKey> polynomial);

// Requires index >= 1, because the value at 0 is the secret.
[[nodiscard]] SecretKey value_at(std::span<const SecretKey> polynomial, std::uint64_t index);
// The public key of value_at(). kMalformed if `commitment` contains an invalid public key. kRefused if the value is 0, which is
// not a valid key.
[[nodiscard]] Result<PublicKey> public_value_at(std::span<const PublicKey> commitment, std::uint64_t index);

// These fail if a key is invalid, the list is empty, or the sum is 0.
[[nodiscard]] Result<SecretKey> add_keys(std::span<const SecretKey> keys);
[[nodiscard]] Result<PublicKey> add_public_keys(std::span<const PublicKey> keys);

}  // namespace holdfast::ethereum
