// The messages that a vault's validator signs before registration: its deposit, and an exit held by the oracles. See
// consensus-specs, phase0/beacon-chain.md (deposits), electra/beacon-chain.md (credentials 0x02), EIP-7044 (exits). Pure.
#pragma once

#include <compare>
#include <cstdint>
#include <string>
#include <string_view>

#include "shared/base/result.hpp"
#include "shared/base/types.hpp"
#include "shared/ethereum/containers.hpp"
#include "shared/signing/message.hpp"
#include "stakewise/common/network.hpp"

namespace holdfast::stakewise {

// The first byte of the withdrawal credentials.
enum class ValidatorType : std::uint8_t { kOrdinary = 0x01, kCompounding = 0x02 };
[[nodiscard]] std::string_view to_string(ValidatorType type);  // "0x01", "0x02"
[[nodiscard]] Result<ValidatorType> parse_validator_type(std::string_view text);

inline constexpr Gwei kDepositMin{32'000'000'000};
inline constexpr Gwei kDepositMax{2'048'000'000'000};

// The signed fields of a deposit, other than the key.
struct Deposit {
    Address vault;
    ValidatorType type{ValidatorType::kOrdinary};
    Gwei amount;
    friend auto operator<=>(const Deposit&, const Deposit&) = default;
};
// kRefused unless the amount is exactly 32 ETH for 0x01, or 32 to 2048 ETH for 0x02.
[[nodiscard]] Result<void> check_amount(ValidatorType type, Gwei amount);

// The messages to pass to the signer.
[[nodiscard]] signing::Message exit_message(const Network& network, ValidatorIndex index);
[[nodiscard]] signing::Message deposit_message(const Network& network, const PublicKey& key, const Deposit& deposit);

[[nodiscard]] Root exit_signing_root(const Network& network, ValidatorIndex index);
[[nodiscard]] Root withdrawal_credentials(const Deposit& deposit);
// `key` is the validator key, even if a share signs.
[[nodiscard]] Root deposit_signing_root(const Network& network, const PublicKey& key, const Deposit& deposit);
[[nodiscard]] Root deposit_signing_root(const Network& network, const ethereum::DepositMessage& message);
// The deposit_data_root argument of the deposit contract.
[[nodiscard]] Root deposit_data_root(const PublicKey& key, const Deposit& deposit, const Signature& signature);

}  // namespace holdfast::stakewise
