// Goal: each client is identified by its version string, and a missing feature is reported with the flag that enables it.
#include "shared/beacon/clients/consensus_clients.hpp"

#include <gtest/gtest.h>

namespace holdfast::beacon {
namespace {

TEST(ConsensusClients, IdentifiedByVersion) {
    EXPECT_EQ(identify_client("teku/v25.9.0/linux-x86_64/-eclipseadoptium-openjdk64bitservervm-java-21"),
              ConsensusClient::kTeku);
    EXPECT_EQ(identify_client("Lighthouse/v8.0.0-e3ee7fe/x86_64-linux"), ConsensusClient::kLighthouse);
    EXPECT_EQ(identify_client("Prysm/v7.1.6-1fc4645 (linux amd64)"), ConsensusClient::kPrysm);
    EXPECT_EQ(identify_client("Nimbus/v25.9.2-5a9ef6-stateofus"), ConsensusClient::kNimbus);
    EXPECT_EQ(identify_client("Lodestar/v1.44.0/e3d733b"), ConsensusClient::kLodestar);
    EXPECT_EQ(identify_client("Grandine/2.0.0-a1b2c3/x86_64-linux"), ConsensusClient::kGrandine);
    EXPECT_EQ(identify_client("something/teku"), ConsensusClient::kUnknown);
    EXPECT_EQ(identify_client(""), ConsensusClient::kUnknown);
}

TEST(ConsensusClients, RemedyNamesTheFlag) {
    const Error off =
        failure(ErrorCode::kRefused, "status 400: Validator liveness tracking is not enabled on this beacon node");
    EXPECT_EQ(remedy("teku/v25.9.0", Ability::kLiveness, off), "start Teku with --beacon-liveness-tracking-enabled");
    EXPECT_EQ(remedy("Grandine/2.0.0", Ability::kLiveness, off), "start Grandine with --track-liveness");
    EXPECT_EQ(remedy("Lodestar/v1.44.0", Ability::kBuilders, off), "start Lodestar with --builder --builder.urls URL");
    EXPECT_EQ(remedy("Lodestar/v1.44.0", Ability::kLiveness, off), "");
}

TEST(ConsensusClients, UnsupportedRouteNeedsAnUpdate) {
    const Error unknown{ErrorCode::kNotFound, "any text", 404};
    EXPECT_EQ(remedy("teku/v20.1.0", Ability::kLiveness, unknown), "this version does not support it; update the Teku node");
    EXPECT_EQ(remedy("", Ability::kLiveness, unknown), "this version does not support it; update the node");
    const Error lighthouse{ErrorCode::kNotFound, "BAD_REQUEST: Unsupported endpoint version: v1", 400};
    EXPECT_EQ(remedy("Lighthouse/v8.0.1", Ability::kPreferences, lighthouse),
              "this version does not support it; update the Lighthouse node");
    const Error of_relay{ErrorCode::kInternal, "the builder answered with status 404", 500};
    EXPECT_EQ(remedy("Lighthouse/v8.0.1", Ability::kBuilders, of_relay), "start Lighthouse with --builder URL");
}

}  // namespace
}  // namespace holdfast::beacon
