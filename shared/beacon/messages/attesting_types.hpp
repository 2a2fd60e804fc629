// Attester duties and committee subscriptions. Attestations are in ethereum/attestation.hpp. Paths and fields:
// ethereum/beacon-APIs.
#pragma once

#include <cstdint>
#include <vector>

#include "shared/base/types.hpp"
#include "shared/ethereum/attestation.hpp"

namespace holdfast::beacon {

// POST /eth/v1/validator/duties/attester/{epoch}
struct AttesterDuty {
    PublicKey key;
    ValidatorIndex validator_index;
    Slot slot;
    CommitteeIndex committee_index;
    std::uint64_t committee_length{0};
    std::uint64_t committees_at_slot{0};
    std::uint64_t validator_committee_index{0};
};
struct AttesterDuties {
    Epoch epoch;
    Root dependent_root;
    std::vector<AttesterDuty> duties;
};

// POST /eth/v1/validator/beacon_committee_subscriptions
struct CommitteeSubscription {
    ValidatorIndex validator_index;
    CommitteeIndex committee_index;
    std::uint64_t committees_at_slot{0};
    Slot slot;
    bool is_aggregator{false};
};

}  // namespace holdfast::beacon
