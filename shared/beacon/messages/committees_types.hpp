// Aggregates, sync committees and the payload timeliness committee. Paths and fields: ethereum/beacon-APIs.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <vector>

#include "shared/base/types.hpp"
#include "shared/ethereum/chain_spec.hpp"
#include "shared/ethereum/containers.hpp"
#include "shared/ethereum/schema.hpp"
#include "shared/ethereum/validator_messages.hpp"

namespace holdfast::beacon {

// GET /eth/v2/validator/aggregate_attestation
struct Aggregate {
    ethereum::ForkName fork{};
    ethereum::schema::Object object;  // attestation
    std::size_t votes{0};             // bits that are set
};

// POST /eth/v1/validator/duties/sync/{epoch}
struct SyncDuty {
    PublicKey key;
    ValidatorIndex validator_index;
    std::vector<std::uint64_t> positions;  // in the committee
};

// GET /eth/v1/validator/sync_committee_contribution
struct SyncContribution {
    ethereum::schema::Object object;  // sync_contribution
    std::size_t votes{0};
};

// POST /eth/v1/validator/sync_committee_subscriptions
struct SyncSubscription {
    ValidatorIndex validator_index;
    std::vector<std::uint64_t> positions;
    Epoch until;
};

// POST /eth/v1/validator/beacon_committee_selections, or sync_committee_selections if there is a subcommittee. Aggregators are
// selected by a signature of the validator key, which DV middleware combines from partial signatures.
struct Selection {
    ValidatorIndex validator_index;
    Slot slot;
    std::optional<std::uint64_t> subcommittee{};
    Signature proof;  // a partial signature in the request, the combined one in the response
    friend bool operator==(const Selection&, const Selection&) = default;
};

// POST /eth/v1/validator/duties/ptc/{epoch}
struct PtcDuty {
    PublicKey key;
    ValidatorIndex validator_index;
    Slot slot;
};
struct PtcDuties {
    Epoch epoch;
    Root dependent_root;
    std::vector<PtcDuty> duties;
};

}  // namespace holdfast::beacon
