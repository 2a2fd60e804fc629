// Ethereum Node Records (EIP-778), identity scheme v4, which identify the nodes in a lock. Only the key is used; addresses
// in a record are ignored.
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <string_view>

#include "shared/base/result.hpp"
#include "shared/ethereum/secp256k1.hpp"

namespace holdfast::distributed {

// The public key of `record` ("enr:-..."). kMalformed: not an ENR. kRefused: invalid signature.
[[nodiscard]] Result<ethereum::Secp256k1PublicKey> key_of_record(std::string_view record);

// An ENR without addresses, as Charon creates it. `secret` passes check_secp256k1_secret().
[[nodiscard]] std::string make_record(std::span<const std::uint8_t, 32> secret);

}  // namespace holdfast::distributed
