// Identifies consensus clients by their version string, and lists the flags that enable optional features. The log, the health
// checks and --check share this table. Pure.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "shared/base/result.hpp"

namespace holdfast::beacon {

enum class ConsensusClient : std::uint8_t { kUnknown, kLighthouse, kTeku, kPrysm, kNimbus, kLodestar, kGrandine, kCaplin };

// The beacon node features that duties need.
enum class Ability : std::uint8_t {
    kAttesterDuties,
    kProposerDuties,
    kSyncDuties,
    kAttestationData,
    kBlocks,
    kEvents,
    kBlockHeaders,   // by slot, to compare branches
    kLiveness,       // for doppelganger detection
    kBuilders,       // validator registrations are forwarded to builders
    kPayloadDuties,  // payload timeliness committee duties, from Gloas on
    kPreferences,    // proposer preferences, from Gloas on
};

// `version` is the result of GET /eth/v1/node/version: "teku/v25.9.0/linux-x86_64/...".
[[nodiscard]] ConsensusClient identify_client(std::string_view version);
[[nodiscard]] std::string_view to_string(ConsensusClient client);  // "Teku"; "beacon node" if unknown
[[nodiscard]] std::string_view to_string(Ability ability);         // "attester duties"

// Advice for the node's operator, as a clause: "start Teku with --beacon-liveness-tracking-enabled". If `error` reports an
// unsupported route, the advice is to update the node. Empty if no remedy is known.
[[nodiscard]] std::string remedy(std::string_view version, Ability lacks, const Error& error);

}  // namespace holdfast::beacon
