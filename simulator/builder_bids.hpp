// Builders from Gloas on: proposer requests, their validation, and bid selection. No I/O; signatures are verified elsewhere.
// Specification: Beacon API, produceBlockV4 and submitBuilderPreferences; builder-specs, gloas/validator.md.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "simulator/forms.hpp"

namespace holdfast::sim {

struct BuilderRequestAuth {
    Bytes data;
    Slot slot;  // of the proposal
};
[[nodiscard]] Root root_of(const BuilderRequestAuth& auth);

// A builder's URL and the signed data that authenticates the proposer to it.
struct BuilderAddress {
    std::string url;
    BuilderRequestAuth auth;
    Signature signature;
};

struct BuilderEntry {
    BuilderAddress address;
    std::uint64_t min_bid{0};  // Gwei
    std::uint64_t boost{0};    // percent
};
struct BuilderConfig {
    std::uint64_t min_bid{0};  // for p2p bids
    std::uint64_t boost{0};
    std::vector<BuilderEntry> builders;
};
struct BuilderPreferencesEntry {
    PublicKey proposer;
    BuilderAddress address;
    std::uint64_t max_execution_payment{0};
};

// Parse JSON or SSZ request bodies; errors are kMalformed. Each preferences entry is validated separately.
[[nodiscard]] Result<BuilderConfig> read_builder_config(const std::string& body, bool ssz);
[[nodiscard]] Result<std::vector<Result<BuilderPreferencesEntry>>> read_builder_preferences(const std::string& body, bool ssz,
                                                                                            const ChainConfig& config);

// The default value of `data`: the lower-case host name of the builder's URL. Empty if the URL has no host.
[[nodiscard]] std::string default_auth_data(const std::string& url);
// The reason why the builder rejects a request for a proposal in `slot`. Does not check the signature.
[[nodiscard]] std::optional<std::string> fault_of(const BuilderAddress& address, Slot slot);

// A bid that a node may choose instead of its local payload.
struct Bid {
    std::uint64_t gwei{0};
    std::string url;  // the builder's URL; empty for a p2p bid
};
// The winning bid, or nullopt if the local payload wins. The p2p bid is `offered`; configured builders bid slightly more.
[[nodiscard]] std::optional<Bid> best_bid(const BuilderConfig& config, std::uint64_t own_gwei, std::uint64_t offered);

}  // namespace holdfast::sim
