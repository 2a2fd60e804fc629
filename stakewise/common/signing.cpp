#include "stakewise/common/signing.hpp"

#include <algorithm>

#include "shared/ethereum/containers.hpp"
#include "shared/ethereum/signing_root.hpp"

namespace holdfast::stakewise {

struct DepositData {
    PublicKey pubkey;
    Root withdrawal_credentials;
    Gwei amount;
    Signature signature;
};

}  // namespace holdfast::stakewise

template <>
struct holdfast::ethereum::ssz::Fields<holdfast::stakewise::DepositData> {
    using T = holdfast::stakewise::DepositData;
    static constexpr auto kAll = std::tuple{&T::pubkey, &T::withdrawal_credentials, &T::amount, &T::signature};
};

namespace holdfast::stakewise {

std::string_view to_string(ValidatorType type) { return type == ValidatorType::kOrdinary ? "0x01" : "0x02"; }

Result<ValidatorType> parse_validator_type(std::string_view text) {
    if (text == "0x01") return ValidatorType::kOrdinary;
    if (text == "0x02") return ValidatorType::kCompounding;
    return failure(ErrorCode::kMalformed, "the validator type must be '0x01' or '0x02'");
}

Result<void> check_amount(ValidatorType type, Gwei amount) {
    if (type == ValidatorType::kOrdinary && amount != kDepositMin) {
        return failure(ErrorCode::kRefused,
                       to_string(amount) + " Gwei is invalid for a validator of type 0x01: expected 32 ETH");
    }
    if (amount < kDepositMin || amount > kDepositMax) {
        return failure(ErrorCode::kRefused,
                       to_string(amount) + " Gwei is invalid for a validator of type 0x02: expected 32 to 2048 ETH");
    }
    return success();
}

signing::Message exit_message(const Network& network, ValidatorIndex index) {
    const ethereum::VoluntaryExit exit{network.exit_epoch, index};
    const Domain domain =
        ethereum::compute_domain(ethereum::kDomainVoluntaryExit, network.exit_fork_version, network.genesis_validators_root);
    return {signing::MessageKind::kVoluntaryExit, ethereum::ssz::hash_tree_root(exit), domain, ethereum::ssz::serialize(exit)};
}

namespace {

// Deposits are valid on every fork and before genesis, so the domain uses a zero genesis validators root.
Domain deposit_domain(const Network& network) {
    return ethereum::compute_domain(ethereum::kDomainDeposit, network.genesis_fork_version, Root{});
}

}  // namespace

signing::Message deposit_message(const Network& network, const PublicKey& key, const Deposit& deposit) {
    const ethereum::DepositMessage message{key, withdrawal_credentials(deposit), deposit.amount};
    return {signing::MessageKind::kDeposit, ethereum::ssz::hash_tree_root(message), deposit_domain(network),
            ethereum::ssz::serialize(message)};
}

Root exit_signing_root(const Network& network, ValidatorIndex index) {
    const signing::Message message = exit_message(network, index);
    return ethereum::compute_signing_root(message.object_root, message.domain);
}

Root withdrawal_credentials(const Deposit& deposit) {
    Root credentials;
    credentials.bytes[0] = static_cast<std::uint8_t>(deposit.type);
    std::ranges::copy(deposit.vault.bytes, credentials.bytes.begin() + 12);
    return credentials;
}

Root deposit_signing_root(const Network& network, const PublicKey& key, const Deposit& deposit) {
    return deposit_signing_root(network, {key, withdrawal_credentials(deposit), deposit.amount});
}

Root deposit_signing_root(const Network& network, const ethereum::DepositMessage& message) {
    return ethereum::compute_signing_root(ethereum::ssz::hash_tree_root(message), deposit_domain(network));
}

Root deposit_data_root(const PublicKey& key, const Deposit& deposit, const Signature& signature) {
    return ethereum::ssz::hash_tree_root(DepositData{key, withdrawal_credentials(deposit), deposit.amount, signature});
}

}  // namespace holdfast::stakewise
