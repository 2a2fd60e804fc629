#include "simulator/client_spec.hpp"

#include <json/value.h>

#include <string_view>

#include "simulator/attestation_json.hpp"

namespace holdfast::sim {
namespace {

constexpr Release kNever{9999, 0, 0};

// The first release of a client that reports the values whose name contains `part`.
struct SpecValueRule {
    Client client;
    Release release;
    std::string_view part;
    const char* source;
};
constexpr SpecValueRule kSpecValueRules[] = {
    {Client::kPrysm, {7, 1, 0}, "SLOT_DURATION_MS", "OffchainLabs/prysm v7.1.0 config/params/config.go"},
    {Client::kPrysm, {7, 1, 0}, "_BPS", "OffchainLabs/prysm v7.1.0 config/params/config.go"},
    {Client::kPrysm, {7, 1, 3}, "GLOAS", "OffchainLabs/prysm v7.1.3 config/params/config.go"},
    {Client::kPrysm, {7, 1, 4}, "PAYLOAD_ATTESTATION_DUE_BPS", "OffchainLabs/prysm v7.1.4 config/params/config.go"},
    {Client::kPrysm, {7, 1, 5}, "PAYLOAD_DUE_BPS", "OffchainLabs/prysm v7.1.5 config/params/config.go"},
    {Client::kPrysm, {7, 1, 5}, "PTC_SIZE", "OffchainLabs/prysm v7.1.5 rpc/eth/config/handlers.go"},
    {Client::kTeku, {26, 6, 0}, "PAYLOAD_DUE_BPS", "Consensys/teku 26.6.0 configs/mainnet.yaml"},
    {Client::kLighthouse, {8, 2, 0}, "SLOT_DURATION_MS", "sigp/lighthouse issue 8571, pull request 7944"},
    {Client::kLighthouse, {8, 2, 0}, "_BPS", "sigp/lighthouse issue 8571, pull request 7944"},
    {Client::kLighthouse, {8, 2, 0}, "GLOAS", "sigp/lighthouse issue 8571, pull request 7944"},
    {Client::kNimbus, {25, 12, 0}, "_BPS", "status-im/nimbus-eth2 pull request 7694"},
    {Client::kNimbus, {26, 0, 0}, "GLOAS", "status-im/nimbus-eth2 00a9237 rpc/rest_config_api.nim"},
    {Client::kNimbus, {25, 0, 0}, "SLOT_DURATION_MS", "status-im/nimbus-eth2 00a9237 rpc/rest_config_api.nim"},
    {Client::kLodestar, {1, 35, 0}, "SLOT_DURATION_MS", "ChainSafe/lodestar pull request 8091"},
    {Client::kLodestar, {1, 35, 0}, "_BPS", "ChainSafe/lodestar pull request 8091"},
    {Client::kGrandine, {2, 0, 0}, "SLOT_DURATION_MS", "grandinetech/grandine bc5c0db types/src/config.rs"},
    {Client::kGrandine, kNever, "_BPS", "grandinetech/grandine bc5c0db types/src/config.rs"},
    {Client::kGrandine, kNever, "GLOAS", "grandinetech/grandine bc5c0db types/src/config.rs"},
    {Client::kGrandine, kNever, "PTC_SIZE", "grandinetech/grandine bc5c0db types/src/config.rs"},
};

// Whether the client reports INTERVALS_PER_SLOT, which predates the individual deadlines: OffchainLabs/prysm v6.1.0
// config/params/config.go; grandinetech/grandine bc5c0db http_api/src/full_config.rs.
bool reports_intervals(const Build& build) {
    return build.client == Client::kGrandine || (build.client == Client::kPrysm && build.release < Release{7, 0, 0});
}

}  // namespace

std::string spec_for_client(const std::string& body, const Build& build, bool fulu_scheduled) {
    if (build.client == Client::kNone) return body;
    Json::Value spec = parse_object(body).value();
    Json::Value& values = spec["data"];
    for (const std::string& name : values.getMemberNames()) {
        for (const SpecValueRule& line : kSpecValueRules) {
            if (line.client == build.client && build.release < line.release && name.contains(line.part))
                values.removeMember(name);
        }
    }
    if (reports_intervals(build)) values["INTERVALS_PER_SLOT"] = "3";
    if (build.client == Client::kPrysm) {
        // OffchainLabs/prysm c40b59a rpc/eth/config/handlers.go.
        if (!fulu_scheduled) values.removeMember("BLOB_SCHEDULE");
        // The name was misspelled: OffchainLabs/prysm v7.1.2 config/params/config.go.
        if (build.release < Release{7, 1, 3} && values.isMember("AGGREGATE_DUE_BPS")) {
            values["AGGREGRATE_DUE_BPS"] = values["AGGREGATE_DUE_BPS"];
            values.removeMember("AGGREGATE_DUE_BPS");
        }
    }
    return one_line(spec);
}

}  // namespace holdfast::sim
