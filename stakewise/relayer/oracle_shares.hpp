// Splits an exit signature among StakeWise's oracles: a threshold of them can recover it, fewer learn nothing. Each share is
// encrypted to its oracle and verifiable with a public key share. Pure apart from the random numbers.
#pragma once

#include <array>
#include <cstdint>
#include <span>
#include <string>
#include <vector>

#include "shared/base/random.hpp"
#include "shared/base/result.hpp"
#include "shared/base/types.hpp"
#include "shared/ethereum/secp256k1.hpp"

namespace holdfast::relayer {

using Scalar = std::array<std::uint8_t, 32>;  // big-endian, below the order of BLS12-381's groups

// The shares of oracles 1, 2, 3, ... in the order of their configuration.
struct ExitSplit {
    std::vector<Signature> signatures;
    std::vector<PublicKey> public_keys;  // signatures[i] verifies with public_keys[i]
};
// `coefficients`: threshold - 1 secret values, fresh for each call. kMalformed: the signature or key is invalid.
[[nodiscard]] Result<ExitSplit> split_exit(const PublicKey& key, const Signature& signature, const Root& signing_root,
                                           std::span<const Scalar> coefficients, std::size_t oracles);

// ECIES with AES-256-GCM, compatible with the Python package eciespy: 0x04 and the ephemeral public key, a 16-byte nonce, a
// 16-byte tag, then the ciphertext. `secret` is the ephemeral private key; never reuse it or the nonce. kMalformed: the
// oracle's key is invalid.
[[nodiscard]] Result<std::vector<std::uint8_t>> encrypt_to(const ethereum::Secp256k1PublicKey& oracle,
                                                           std::span<const std::uint8_t> text,
                                                           std::span<const std::uint8_t, 32> secret,
                                                           std::span<const std::uint8_t, 16> nonce);

// One validator's shares, in the order of the oracles.
struct OracleShares {
    std::vector<PublicKey> public_keys;
    std::vector<std::vector<std::uint8_t>> encrypted;
};
// Splits and encrypts an exit signature. `random` must be unpredictable. Requires 1 <= threshold <= oracles.size().
[[nodiscard]] Result<OracleShares> make_oracle_shares(const PublicKey& key, const Signature& exit, const Root& signing_root,
                                                      std::span<const ethereum::Secp256k1PublicKey> oracles,
                                                      std::size_t threshold, Random& random);

}  // namespace holdfast::relayer
