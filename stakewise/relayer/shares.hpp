// Verifies a node's partial signatures against what was requested. Pure, for worker threads.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "stakewise/relayer/registry.hpp"
#include "stakewise/relayer/store.hpp"

namespace holdfast::relayer {

// A node's partial signatures for one validator, with the messages that they may be for.
struct ShareCheck {
    PublicKey key;
    PublicKey share_key;  // the node's public key share
    std::optional<Signature> exit;
    std::vector<ValidatorIndex> exits;  // candidate indexes, most likely first
    std::optional<Signature> deposit;
    std::vector<stakewise::Deposit> deposits;
    // Without a cluster lock: the public shares that the node reports. They are verified too if `is_new` is set.
    std::vector<ethereum::PublicKeyShare> claimed{};
    std::size_t threshold{0};
    bool is_new{false};
    // All nodes' public shares, used to identify the actual signer of an invalid signature.
    std::vector<ethereum::PublicKeyShare> nodes{};
};
struct ShareVerdict {
    std::optional<ValidatorIndex> exit;  // the index that was signed
    std::optional<stakewise::Deposit> deposit;
    std::string problem;  // describes the first signature that matches no candidate
};
[[nodiscard]] ShareVerdict verify_shares(const ShareCheck& check, const stakewise::Network& network);

// Whether a stored partial signature is valid for the validator's current public shares, which a resharing replaces. True if
// these are unknown: the signature was then verified by aggregation.
[[nodiscard]] bool is_still_valid(const StoredShare& stored, const KnownValidator& validator,
                                  const stakewise::Network& network);

}  // namespace holdfast::relayer
