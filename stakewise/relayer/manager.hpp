// The vault's validators manager: the account whose signature lets StakeWise's operator register, fund, withdraw and
// consolidate validators. It signs the EIP-712 hash of the vault, a nonce and a packed list of validators.
#pragma once

#include <cstddef>
#include <cstdint>
#include <span>
#include <vector>

#include "shared/base/types.hpp"
#include "shared/ethereum/secp256k1.hpp"
#include "shared/signing/key_vault.hpp"
#include "stakewise/common/signing.hpp"

namespace holdfast::relayer {

using ValidatorBytes = std::vector<std::uint8_t>;

// These functions append one validator to the list. This one is for a registration.
void add_registration(ValidatorBytes& list, const PublicKey& key, const stakewise::Deposit& deposit,
                      const Signature& signature);
// A top-up of a 0x02 validator.
void add_funding(ValidatorBytes& list, const PublicKey& key, const Address& vault, Gwei amount);
// A withdrawal. An amount of 0 means a full exit.
void add_withdrawal(ValidatorBytes& list, const PublicKey& key, Gwei amount);
// A consolidation of `source` into `target`.
void add_consolidation(ValidatorBytes& list, const PublicKey& source, const PublicKey& target);

// The vault infers the validators' type from the length of a registration or funding list, at 176 bytes each for 0x01 and 184
// for 0x02, and reverts if both divide it. True for these counts: multiples of 23 for 0x01, and of 22 for 0x02.
[[nodiscard]] bool is_ambiguous_batch(stakewise::ValidatorType type, std::size_t count);

// `root_or_nonce`: the deposit contract's root for registrations, otherwise the vault's nonce.
[[nodiscard]] Root manager_digest(std::uint64_t chain_id, const Address& vault, const Root& root_or_nonce,
                                  const ValidatorBytes& list);
// Encodes a number as an ABI word: 32 bytes, big-endian.
[[nodiscard]] Root as_word(std::uint64_t number);

class Manager {
public:
    // `secret` must pass check_secp256k1_secret().
    explicit Manager(signing::Secret secret);
    [[nodiscard]] const Address& address() const { return address_; }
    // The last byte is 27 or 28, as contracts expect.
    [[nodiscard]] ethereum::Secp256k1Signature sign(const Root& digest) const;

private:
    signing::KeyVault key_;
    Address address_;
};

}  // namespace holdfast::relayer
