// Participation of a peer: of the partial signatures that this node made, how many the peer also delivered.
#pragma once

#include <array>
#include <cstdint>
#include <string_view>

namespace holdfast::distributed {

// The duties that all nodes sign at the same time. Selection proofs, exits and registrations have no common deadline.
enum class CountedDuty : std::uint8_t {
    kAttestation,
    kProposal,
    kAggregation,
    kSyncMessage,
    kSyncContribution,
    kPayloadAttestation,
    kEnvelope,
};
// Metric labels and JSON fields, named as in the other duty metrics, in the order of CountedDuty.
inline constexpr std::array<std::string_view, 7> kCountedDuties{"attestation",
                                                                "block-proposal",
                                                                "attestation-aggregation",
                                                                "sync-committee-message",
                                                                "sync-committee-contribution",
                                                                "payload-attestation",
                                                                "execution-payload-envelope"};

struct SignatureCount {
    std::uint64_t expected{0};
    std::uint64_t received{0};
    friend bool operator==(const SignatureCount&, const SignatureCount&) = default;
};

// Indexed by CountedDuty.
using Participation = std::array<SignatureCount, kCountedDuties.size()>;

}  // namespace holdfast::distributed
