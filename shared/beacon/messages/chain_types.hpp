// Node, chain and validator state. Paths and fields: ethereum/beacon-APIs.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "shared/base/types.hpp"

namespace holdfast::beacon {

// GET /eth/v1/beacon/headers/{block_id}
struct BlockHeader {
    Slot slot{};
    Root root{};
    Root parent{};
};

// GET /eth/v1/node/syncing
struct SyncStatus {
    Slot head_slot;
    bool is_syncing{false};
    bool is_optimistic{false};
    bool el_offline{false};
    // Slots from the head to the node's current slot. Some clients report 0 whenever they consider themselves synced.
    std::uint64_t distance{0};
};

// GET /eth/v1/node/peer_count
struct PeerCount {
    std::uint64_t connected{0};
    std::uint64_t disconnected{0};  // not every client remembers former peers
};

// POST /eth/v1/beacon/states/head/validators
struct Validator {
    ValidatorIndex index;
    PublicKey key;
    std::string status;  // "active_ongoing", "pending_queued", ...
    // The activation epoch; unset if it is not yet determined or not reported.
    std::optional<Epoch> activates{};
    // The first epoch without duties, and the first in which the balance can be withdrawn. Both are known once the exit is
    // initiated.
    std::optional<Epoch> exits{};
    std::optional<Epoch> withdrawable{};
    Gwei balance{};
    Gwei effective_balance{};  // the basis of rewards; 0 if not reported
    // Whether withdrawals go to an execution address. False for BLS credentials, which receive no withdrawals.
    bool pays_out{true};
    // The first byte is the type: 0x00 a BLS key, 0x01 an address, 0x02 an address with compounding.
    std::optional<Root> withdrawal_credentials{};
    // Nothing unless the credentials are of type 0x01 or 0x02.
    [[nodiscard]] std::optional<Address> withdrawal_address() const {
        if (!withdrawal_credentials) return std::nullopt;
        const auto& bytes = withdrawal_credentials->bytes;
        if (bytes[0] != 1 && bytes[0] != 2) return std::nullopt;
        Address address;
        for (std::size_t i = 0; i < Address::kSize; ++i) address.bytes[i] = bytes[Root::kSize - Address::kSize + i];
        return address;
    }
    [[nodiscard]] bool attests() const { return status.starts_with("active"); }
};

// POST /eth/v1/validator/liveness/{epoch}
struct Liveness {
    ValidatorIndex validator_index;
    bool is_live{false};
};

}  // namespace holdfast::beacon
