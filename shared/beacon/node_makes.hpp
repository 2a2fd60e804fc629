// What is known of the makes of beacon nodes: how they name themselves, and which of their own flags mends what a node lacks.
// One table for the log, the health checks and --check. Pure.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "shared/base/result.hpp"

namespace holdfast::beacon {

enum class Make : std::uint8_t { kUnknown, kLighthouse, kTeku, kPrysm, kNimbus, kLodestar, kGrandine, kCaplin };

// What duties need of a node.
enum class Ability : std::uint8_t {
    kAttesterDuties,
    kProposerDuties,
    kSyncDuties,
    kAttestationData,
    kBlocks,
    kEvents,
    kLiveness,       // for doppelganger detection
    kBuilders,       // registrations are passed on
    kPayloadDuties,  // of payload timeliness committees, from Gloas on
    kPreferences,    // of proposers, from Gloas on
};

// By what GET /eth/v1/node/version says: "teku/v25.9.0/linux-x86_64/...".
[[nodiscard]] Make make_of(std::string_view version);
[[nodiscard]] std::string_view to_string(Make make);        // "Teku"; "beacon node" if it isn't known
[[nodiscard]] std::string_view to_string(Ability ability);  // "attester duties"

// What the node's operator can do about it, as a part of a sentence: "start Teku with --beacon-liveness-tracking-enabled".
// `error`: the node's answer; one that says that there is no such call means that this version can't do it. Empty if nothing is
// known that helps.
[[nodiscard]] std::string remedy(std::string_view version, Ability lacks, const Error& error);

}  // namespace holdfast::beacon
