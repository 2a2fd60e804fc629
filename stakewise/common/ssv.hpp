// SSV validators. Each operator holds a share encrypted to its RSA key, and the share index is the operator ID. The "keyshares"
// files written by ssv-keys and by SSV's DKG contain the payload for SSV's contract.
// Sources: ssv.network, eth/eventhandler (layout of the shares); ssv-keys 1.1.0 (files).
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "shared/base/result.hpp"
#include "shared/signing/key_vault.hpp"
#include "stakewise/common/cluster.hpp"

struct evp_pkey_st;

namespace holdfast::stakewise {

struct SsvValidator {
    KnownValidator known;
    std::vector<std::vector<std::uint8_t>> encrypted;  // the secret shares, in the order of known.shares
};
// Reads the validators of these files, whose deposits belong to `vault`. Errors name the file: kMalformed, or kInvalidArgument
// if the public shares do not combine to the key, or kRefused if SSV's nodes reject an entry. If a validator is listed twice,
// the last entry is used.
[[nodiscard]] Result<std::vector<SsvValidator>> read_ssv_shares(const std::vector<std::string>& files, const Address& vault);

// What an account submits to SSV's contract for one validator.
struct SsvRegistration {
    std::vector<std::uint8_t> key;
    std::vector<std::uint64_t> operators;
    std::vector<std::uint8_t> shares;
};
// The rules by which SSV's nodes accept a registration; the contract checks fewer. kRefused: no operator would run the
// validator. `nonce` is the number of the owner's earlier registrations, including rejected ones.
[[nodiscard]] Result<void> check_ssv_registration(const SsvRegistration& registration, const Address& owner,
                                                  std::uint64_t nonce);
// What the validator's key signs in a registration.
[[nodiscard]] Root ssv_owner_digest(const Address& owner, std::uint64_t nonce);

// The key of an SSV operator.
class SsvOperatorKey {
public:
    // Opens the file written by `ssvnode generate-operator-keys`. kRefused: wrong password. kMalformed: invalid file.
    static Result<SsvOperatorKey> open(std::string_view json, std::string_view password);

    // Decrypts a share. kMalformed if it was not encrypted to this key.
    [[nodiscard]] Result<signing::Secret> decrypt(const std::vector<std::uint8_t>& encrypted) const;

private:
    explicit SsvOperatorKey(std::shared_ptr<evp_pkey_st> key) : key_{std::move(key)} {}
    std::shared_ptr<evp_pkey_st> key_;
};

}  // namespace holdfast::stakewise
