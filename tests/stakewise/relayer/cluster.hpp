// A 3-of-4 test cluster with well-known keys.
#pragma once

#include <string>
#include <utility>
#include <vector>

#include "shared/base/random.hpp"
#include "shared/ethereum/bls.hpp"
#include "shared/ethereum/interop_keys.hpp"
#include "stakewise/relayer/registry.hpp"

namespace holdfast::relayer {

inline const Address kVault{{0x5a}};

struct TestValidator {
    KnownValidator known;
    std::vector<ethereum::KeyShare> secrets;

    [[nodiscard]] ethereum::SignatureShare sign(std::size_t node, const Root& root) const {
        const auto& share = secrets[node - 1];
        return {share.index, ethereum::bls_sign(share.key.view(), ethereum::HashedMessage{root})};
    }
};

inline TestValidator test_validator(std::uint64_t number) {
    SeededRandom random{number};
    const auto secret = ethereum::interop_secret(number);
    TestValidator made{{ethereum::derive_public_key(secret), kVault, "home", 3, {}}, ethereum::split_key(secret, 3, 4, random)};
    for (const auto& share : made.secrets)
        made.known.shares.push_back({share.index, ethereum::derive_public_key(share.key.view())});
    return made;
}

inline const stakewise::Network& hoodi() { return *stakewise::find_network("hoodi").value(); }

inline std::shared_ptr<const Oracles> test_oracles(std::string cid, std::size_t threshold = 2) {
    std::vector<ethereum::Secp256k1PublicKey> keys;
    keys.reserve(3);
    for (std::uint64_t i = 1; i <= 3; ++i) keys.push_back(ethereum::secp256k1_public_key(ethereum::interop_secret(i)));
    return std::make_shared<const Oracles>(Oracles{std::move(cid), 7, std::move(keys), threshold});
}

}  // namespace holdfast::relayer
