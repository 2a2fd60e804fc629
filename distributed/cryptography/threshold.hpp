// Threshold BLS by Shamir's secret sharing over the scalar field. Any `threshold` shares can sign for the key, and fewer reveal
// nothing about it. The key is a polynomial's value at 0, and a share is its value at the share's index. Public keys and
// signatures are linear in the key, so Lagrange interpolation recovers them from those of the shares. Indices can be any
// non-zero numbers: Obol uses 1 to n, and SSV uses operator ids. Thread-safe.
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

struct KeyShare {
    std::uint64_t index{0};
    SecretKey key;
};
struct SignatureShare {
    std::uint64_t index{0};
    Signature signature;
};
struct PublicKeyShare {
    std::uint64_t index{0};
    PublicKey key;
};

// Generates a key. `random` must be cryptographically secure.
[[nodiscard]] SecretKey make_key(Random& random);

// Splits a valid key into shares with the indices 1 to `shares`. Requires 1 <= threshold <= shares and a cryptographically
// secure `random`.
[[nodiscard]] std::vector<KeyShare> split_key(std::span<const std::uint8_t, SecretKey::kSize> secret, std::size_t threshold,
                                              std::size_t shares, Random& random);

// Interpolates the group signature or key. The result is correct only with at least `threshold` shares that are all valid, so
// the caller must verify it. kInvalidArgument for an empty list, or an index that is 0 or repeated. kMalformed for a share that
// cannot be decoded.
[[nodiscard]] Result<Signature> combine_signatures(std::span<const SignatureShare> shares);
[[nodiscard]] Result<PublicKey> combine_public_keys(std::span<const PublicKeyShare> shares);
[[nodiscard]] Result<SecretKey> combine_keys(std::span<const KeyShare> shares);

// Whether every subset of `threshold` shares interpolates to the given group key. Also false if a key is invalid, an index is 0
// or repeated, or the threshold is 0 or exceeds the number of shares.
[[nodiscard]] bool on_one_polynomial(std::span<const PublicKeyShare> shares, std::size_t threshold, const PublicKey& group_key);

}  // namespace holdfast::ethereum
