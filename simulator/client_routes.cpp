// The routes, event topics and encodings that each client release supports, according to its source code.
#include <algorithm>

#include "simulator/quirks.hpp"

namespace holdfast::sim {
namespace {

// The first release of a client that supports a route (matched by a substring of its path) or an event topic.
struct RouteRule {
    Client client;
    Release since;
    std::string_view part;
    const char* source;
};

constexpr std::string_view kProposerDuties = "/eth/v2/validator/duties/proposer/";
constexpr std::string_view kPtcDuties = "/validator/duties/ptc/";
constexpr std::string_view kPreferences = "/validator/proposer_preferences";
constexpr std::string_view kPayloadData = "/validator/payload_attestation_data";
constexpr std::string_view kEnvelopes = "/beacon/execution_payload_envelopes";
constexpr std::string_view kGloasBlocks = "/eth/v4/validator/blocks/";
constexpr std::string_view kPayloadPool = "/beacon/pool/payload_attestations";

constexpr RouteRule kRouteRules[] = {
    {Client::kLighthouse, {8, 2, 0}, kProposerDuties, "sigp/lighthouse pull request 8918"},
    {Client::kPrysm, {7, 1, 5}, kProposerDuties, "OffchainLabs/prysm v7.1.5 rpc/endpoints.go"},
    {Client::kTeku, {26, 4, 0}, kProposerDuties, "Consensys/teku 26.4.0 GetProposerDutiesV2.java"},
    {Client::kNimbus, kNextRelease, kProposerDuties, "status-im/nimbus-eth2 pull request 8963"},
    {Client::kGrandine, kNextRelease, kProposerDuties, "grandinetech/grandine bc5c0db http_api/src/routing.rs"},

    {Client::kGrandine, {1, 1, 2}, "/eth/v1/beacon/blinded_blocks/", "grandinetech/grandine pull request 260"},

    {Client::kLighthouse, {8, 1, 0}, kPtcDuties, "absent in a running v8.0.1"},
    {Client::kLighthouse, {8, 1, 0}, kPreferences, "absent in a running v8.0.1"},
    {Client::kLighthouse, {8, 1, 0}, kPayloadData, "absent in a running v8.0.1"},
    {Client::kLighthouse, {8, 1, 0}, kEnvelopes, "absent in a running v8.0.1"},
    {Client::kLighthouse, {8, 1, 0}, kGloasBlocks, "absent in a running v8.0.1"},
    {Client::kLighthouse, {8, 1, 0}, kPayloadPool, "absent in a running v8.0.1"},
    {Client::kLighthouse, {8, 1, 0}, "head_v2", "absent in a running v8.0.1"},
    {Client::kPrysm, {7, 1, 4}, kPtcDuties, "OffchainLabs/prysm v7.1.4 rpc/endpoints.go"},
    {Client::kPrysm, {7, 1, 5}, kPreferences, "OffchainLabs/prysm v7.1.5 rpc/endpoints.go"},
    {Client::kPrysm, {7, 1, 5}, kPayloadData, "OffchainLabs/prysm v7.1.5 rpc/endpoints.go"},
    {Client::kPrysm, {7, 1, 5}, kEnvelopes, "OffchainLabs/prysm v7.1.5 rpc/endpoints.go"},
    {Client::kPrysm, {7, 1, 5}, kGloasBlocks, "OffchainLabs/prysm v7.1.5 rpc/endpoints.go"},
    {Client::kPrysm, {7, 1, 5}, kPayloadPool, "OffchainLabs/prysm v7.1.5 rpc/endpoints.go"},
    {Client::kPrysm, {7, 1, 5}, "head_v2", "OffchainLabs/prysm v7.1.5 rpc/eth/events/events.go"},
    {Client::kTeku, {26, 4, 0}, kPtcDuties, "Consensys/teku 26.4.0 PostPtcDuties.java"},
    {Client::kTeku, kNextRelease, kPreferences, "Consensys/teku 90ed09b PostProposerPreferences.java"},
    {Client::kTeku, {26, 7, 0}, kPayloadData, "Consensys/teku 26.7.0 GetPayloadAttestationData.java"},
    {Client::kTeku, {26, 8, 0}, kGloasBlocks, "Consensys/teku 26.8.0 GetNewBlockV4.java"},
    {Client::kTeku, {26, 8, 0}, kEnvelopes, "Consensys/teku 26.8.0 PostExecutionPayloadEnvelope.java"},
    {Client::kTeku, {26, 7, 0}, "head_v2", "Consensys/teku 26.7.0 EventType.java"},
    {Client::kNimbus, kNextRelease, "/beacon/rewards/attestations/", "status-im/nimbus-eth2 pull request 8649"},
    {Client::kNimbus, kNextRelease, "head_v2", "status-im/nimbus-eth2 f54a036 rpc/rest_event_api.nim"},
    {Client::kGrandine, kNextRelease, kPtcDuties, "grandinetech/grandine bc5c0db http_api/src/routing.rs"},
    {Client::kGrandine, kNextRelease, kPreferences, "grandinetech/grandine bc5c0db http_api/src/routing.rs"},
    {Client::kGrandine, kNextRelease, kPayloadData, "grandinetech/grandine bc5c0db http_api/src/routing.rs"},
    {Client::kGrandine, kNextRelease, kGloasBlocks, "grandinetech/grandine bc5c0db http_api/src/routing.rs"},
    {Client::kGrandine, kNextRelease, kEnvelopes, "grandinetech/grandine bc5c0db http_api/src/routing.rs"},
    {Client::kGrandine, kNextRelease, kPayloadPool, "grandinetech/grandine bc5c0db http_api/src/routing.rs"},
    {Client::kGrandine, kNextRelease, "head_v2", "grandinetech/grandine bc5c0db http_api/src/standard.rs"},
};

// Routes that always respond in JSON, regardless of the Accept header.
struct JsonOnlyRoute {
    Client client;
    std::string_view part;
    const char* source;
};
constexpr JsonOnlyRoute kJsonOnly[] = {
    {Client::kLighthouse, "/validator/attestation_data", "sigp/lighthouse 019c8ba http_api/src/validator/mod.rs"},
    {Client::kLighthouse, "/validator/sync_committee_contribution", "sigp/lighthouse 019c8ba http_api/src/validator/mod.rs"},
    {Client::kNimbus, "/validator/attestation_data", "status-im/nimbus-eth2 f54a036 rpc/rest_validator_api.nim"},
    {Client::kNimbus, "/validator/aggregate_attestation", "status-im/nimbus-eth2 f54a036 rpc/rest_validator_api.nim"},
    {Client::kNimbus, "/validator/sync_committee_contribution", "status-im/nimbus-eth2 f54a036 rpc/rest_validator_api.nim"},
    {Client::kPrysm, "/validator/sync_committee_contribution", "OffchainLabs/prysm c40b59a rpc/eth/validator/handlers.go"},
};

}  // namespace

bool lacks(const Build& build, std::string_view path_or_topic) {
    return std::ranges::any_of(kRouteRules, [&](const RouteRule& line) {
        return line.client == build.client && build.release < line.since && path_or_topic.contains(line.part);
    });
}

bool responds_json_only(const Build& build, std::string_view path) {
    return std::ranges::any_of(
        kJsonOnly, [&](const JsonOnlyRoute& line) { return line.client == build.client && path.contains(line.part); });
}

// Consensys/teku 90ed09b PostAttestationsV2.java; grandinetech/grandine bc5c0db http_api/src/standard.rs; ChainSafe/lodestar
// 6de0736 packages/api/src/beacon/routes/beacon/pool.ts. The others read JSON: OffchainLabs/prysm c40b59a rpc/endpoints.go;
// sigp/lighthouse 02b07df http_api/src/beacon/pool.rs; status-im/nimbus-eth2 f54a036 rpc/rest_beacon_api.nim.
bool reads_ssz(const Build& build) {
    return build.client == Client::kTeku || build.client == Client::kGrandine || build.client == Client::kLodestar;
}

}  // namespace holdfast::sim
