// From Gloas on: the external builders that a node asks for bids on our blocks, and the terms. Amounts are in Gwei.
// Specification: Beacon API, types/gloas/builder_config.yaml and builder_entry.yaml (produceBlockV4),
// builder_preferences_entry.yaml (submitBuilderPreferences); builder-specs, gloas/validator.md (BuilderRequestAuth).
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "shared/ethereum/validator_messages.hpp"

namespace holdfast::beacon {

struct SignedRequestAuth {
    ethereum::BuilderRequestAuth message;
    Signature signature;
};

struct BuilderEntry {
    std::string url;
    SignedRequestAuth auth;
    std::vector<PublicKey> builder_pubkeys{};  // accepted bidders; empty accepts any
    std::uint64_t max_execution_payment{0};    // cap on the out-of-protocol payment that counts towards a bid
    std::uint64_t min_bid{0};
    std::uint64_t builder_boost_factor{0};
};

struct BuilderConfig {
    // For bids that the node receives over the p2p network.
    std::uint64_t min_bid{0};
    std::uint64_t builder_boost_factor{0};
    std::vector<BuilderEntry> builders{};
};

// POST /eth/v1/validator/builder_preferences
struct BuilderPreferences {
    PublicKey proposer;
    std::string url;
    SignedRequestAuth auth;
    std::uint64_t max_execution_payment{0};
};

[[nodiscard]] std::string encode_builder_config(const BuilderConfig& config);
[[nodiscard]] std::string encode_builder_preferences(const std::vector<BuilderPreferences>& preferences);

}  // namespace holdfast::beacon
