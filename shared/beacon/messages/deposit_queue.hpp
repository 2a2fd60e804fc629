// Finds keys in the deposit queue and estimates their activation. Pure.
// Specification: consensus-specs, electra/beacon-chain.md: process_pending_deposits and process_registry_updates.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string_view>
#include <vector>

#include "shared/base/result.hpp"
#include "shared/base/types.hpp"
#include "shared/ethereum/chain_spec.hpp"

namespace holdfast::beacon {

struct KeyCredentials {
    PublicKey key;
    Root withdrawal_credentials;
};

struct PendingDeposit : KeyCredentials {
    Gwei amount;
    Signature signature;  // unverified
};

// The SSZ response of GET /eth/v1/beacon/states/head/pending_deposits.
[[nodiscard]] Result<std::vector<PendingDeposit>> decode_pending_deposits_ssz(std::string_view body);

// The defaults are mainnet's, for beacon nodes that omit a value.
struct DepositRules {
    // The maximum per epoch, which mainnet reaches at 16.8 million ETH of stake. The actual limit depends on the total stake,
    // which no small response contains.
    Gwei churn{256'000'000'000};
    std::uint64_t deposits_per_epoch{16};
    Gwei activation_balance{32'000'000'000};
    // Epochs from the one that applies a deposit: two until eligibility, one until its finality, and 1 + MAX_SEED_LOOKAHEAD.
    std::uint64_t activation_delay{8};

    [[nodiscard]] static DepositRules of(const ethereum::ChainSpec& spec, Epoch now);
};

struct DepositSearch {
    std::map<PublicKey, Gwei> balances{};  // the keys to find, each with the balance that it already has
    Epoch now{};
    DepositRules rules{};
};

struct QueuedDeposit {
    std::size_t position{0};            // from 1, of the last deposit that counts; 0 if it has just left the queue
    Gwei total{};                       // the key's balance after that deposit
    std::optional<Epoch> activation{};  // estimated; nothing if the total is too small
};
using QueuedDeposits = std::map<PublicKey, QueuedDeposit>;

// Assumes that the chain finalizes, and that the signatures are valid. Keys without a deposit are omitted.
[[nodiscard]] QueuedDeposits find_queued_deposits(const std::vector<PendingDeposit>& queue, const DepositSearch& search);

}  // namespace holdfast::beacon
