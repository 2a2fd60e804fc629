// Proposer duties, preparations, registrations and preferences. Paths and fields: ethereum/beacon-APIs.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "shared/base/result.hpp"
#include "shared/base/types.hpp"
#include "shared/ethereum/validator_messages.hpp"

namespace holdfast::beacon {

// GET /eth/v1/validator/duties/proposer/{epoch}
struct ProposerDuty {
    PublicKey key;
    ValidatorIndex validator_index;
    Slot slot;
};
// The duties of all validators. The dependent root is set only for GET /eth/v2/validator/duties/proposer/{epoch}, because its
// meaning in v1 differs between clients and releases.
struct ProposerDuties {
    Epoch epoch;
    std::vector<ProposerDuty> duties;
    std::optional<Root> dependent_root{};
};

// POST /eth/v1/validator/prepare_beacon_proposer
struct ProposerPreparation {
    ValidatorIndex validator_index;
    Address fee_recipient;
};

// POST /eth/v1/validator/register_validator
struct SignedRegistration {
    ethereum::ValidatorRegistration message;
    Signature signature;
};

// POST /eth/v1/validator/proposer_preferences
struct SignedPreferences {
    ethereum::ProposerPreferences message;
    Signature signature;
};

// Decodes proposer duties. Pure. kMalformed names the invalid field. kUnavailable means that the response is optimistic: the
// execution client has not verified the head.

// Each slot may appear at most once. The dependent root is read only from version 2 of the route.
[[nodiscard]] Result<ProposerDuties> decode_proposer_duties(std::string_view body, Epoch epoch, int version);

// Encodes proposer preparations, validator registrations and proposer preferences as JSON.

[[nodiscard]] std::string encode_preparations(const std::vector<ProposerPreparation>& preparations);
[[nodiscard]] std::string encode_registrations(const std::vector<SignedRegistration>& registrations);
[[nodiscard]] std::string encode_preferences(const std::vector<SignedPreferences>& preferences);

}  // namespace holdfast::beacon
