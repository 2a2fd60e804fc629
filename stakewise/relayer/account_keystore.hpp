// Decrypts an Ethereum account's version 3 keystore, as written by Geth and StakeWise's operator: scrypt or
// PBKDF2-HMAC-SHA256, AES-128-CTR and a Keccak-256 checksum. Specification: ethereum.org, "Web3 secret storage definition".
#pragma once

#include <string_view>

#include "shared/base/result.hpp"
#include "shared/signing/key_vault.hpp"

namespace holdfast::relayer {

// kRefused: wrong password. kMalformed: the keystore is invalid, or its key does not match its address. Blocks for about a
// second.
[[nodiscard]] Result<signing::Secret> decrypt_account(std::string_view json, std::string_view password);

}  // namespace holdfast::relayer
