// Nodes that imitate consensus clients: shared/beacon/README.md, "Client differences".
#include "tests/simulator/consensus_client_fixture.hpp"

namespace holdfast::sim {
namespace {

class ConsensusClients : public ConsensusClientFixture {};

TEST(Build, IsParsedAndFormatted) {
    EXPECT_EQ(to_string(parse_build("teku/25.9.0").value()), "teku/25.9.0");
    EXPECT_EQ(to_string(parse_build("teku/25.9").value()), "teku/25.9.0");
    EXPECT_EQ(parse_build("prysm").value().client, Client::kPrysm);
    EXPECT_EQ(parse_builds("prysm,lighthouse/8.1.0").value().size(), 2U);
    for (const char* wrong : {"", "geth", "teku/", "teku/x", "teku/1.2.3.4", "teku/-1"})
        EXPECT_FALSE(parse_build(wrong)) << wrong;
}

TEST_F(ConsensusClients, ReportTheirVersion) {
    start_as("lighthouse/8.1.0,prysm/7.1.2,teku/25.9.0,nimbus,lodestar,grandine");
    const auto version = [&](std::size_t node) { return get(node, "/eth/v1/node/version")["data"]["version"].asString(); };
    EXPECT_TRUE(version(0).starts_with("Lighthouse/v8.1.0-")) << version(0);
    EXPECT_EQ(version(1), "Prysm/v7.1.2 (linux amd64)");
    EXPECT_TRUE(version(2).starts_with("teku/v25.9.0/linux")) << version(2);
    EXPECT_TRUE(version(3).starts_with("Nimbus/v")) << version(3);
    EXPECT_TRUE(version(4).starts_with("Lodestar/v")) << version(4);
    EXPECT_TRUE(version(5).starts_with("Grandine/2.0.0-")) << version(5);
}

TEST_F(ConsensusClients, NodesImitateNoClientByDefault) {
    start();
    EXPECT_EQ(get(0, "/eth/v1/node/version")["data"]["version"], "holdfast-sim/0.1");
}

TEST_F(ConsensusClients, OlderReleasesLackSpecValues) {
    start_as("prysm/6.1.0,prysm/7.1.2,prysm/7.1.6,grandine,lighthouse/8.0.0");
    EXPECT_EQ(spec(0)["INTERVALS_PER_SLOT"], "3");
    EXPECT_FALSE(spec(0).isMember("SLOT_DURATION_MS"));
    EXPECT_TRUE(spec(0).isMember("SECONDS_PER_SLOT"));
    EXPECT_TRUE(spec(1).isMember("AGGREGRATE_DUE_BPS")) << "this release misspells the name";
    EXPECT_FALSE(spec(1).isMember("AGGREGATE_DUE_BPS"));
    EXPECT_FALSE(spec(1).isMember("GLOAS_FORK_EPOCH"));
    EXPECT_FALSE(spec(1).isMember("BLOB_SCHEDULE")) << "Fulu is not scheduled";
    EXPECT_TRUE(spec(2).isMember("PAYLOAD_ATTESTATION_DUE_BPS"));
    EXPECT_TRUE(spec(3).isMember("SLOT_DURATION_MS"));
    EXPECT_FALSE(spec(3).isMember("ATTESTATION_DUE_BPS"));
    EXPECT_FALSE(spec(4).isMember("ATTESTATION_DUE_BPS"));
}

TEST_F(ConsensusClients, LivenessFailsUntilTrackingIsEnabled) {
    start_as("teku,grandine,lighthouse");
    go_to(Slot{1});
    const std::string url = "/eth/v1/validator/liveness/0";
    EXPECT_EQ(status(0, "POST", url, R"(["1"])"), 400);
    EXPECT_EQ(status(1, "POST", url, R"(["1"])"), 500);
    EXPECT_EQ(status(2, "POST", url, R"(["1"])"), 200);
    faults(0, R"({"tracks_liveness":true})");
    EXPECT_EQ(status(0, "POST", url, R"(["1"])"), 200);
}

TEST_F(ConsensusClients, SomeLackProposerDutiesV2) {
    start_as("teku/26.3.0,teku/26.4.0,nimbus,prysm");
    const std::string url = "/eth/v2/validator/duties/proposer/0";
    EXPECT_EQ(status(0, "GET", url), 404);
    EXPECT_EQ(status(1, "GET", url), 200);
    EXPECT_EQ(status(2, "GET", url), 404);
    EXPECT_EQ(status(3, "GET", url), 200);
}

TEST_F(ConsensusClients, LighthouseRejectsMostUnsupportedRoutesWith400) {
    start_as("lighthouse/8.0.1,lighthouse");
    const net::HttpResponse duties = ask(0, "GET", "/eth/v2/validator/duties/proposer/0");
    EXPECT_EQ(duties.status, 400);
    EXPECT_NE(duties.body.find("BAD_REQUEST: Unsupported endpoint version: v2"), std::string::npos);
    EXPECT_EQ(status(0, "GET", "/eth/v1/validator/payload_attestation_data?slot=1"), 404);
    EXPECT_EQ(status(0, "POST", "/eth/v1/validator/proposer_preferences", "[]"), 400);
    EXPECT_EQ(status(1, "GET", "/eth/v2/validator/duties/proposer/0"), 200);
    EXPECT_EQ(status(1, "GET", "/eth/v1/nothing"), 404);
    EXPECT_EQ(status(1, "POST", "/eth/v1/node/version", "{}"), 400);
}

TEST_F(ConsensusClients, ServeAttestationDataOfPastSlotsWithinTheirLimits) {
    SimulationOptions options = defaults();
    options.attest_rest = {0, kValidators};
    start_as("prysm,nimbus,grandine,lighthouse,teku,lodestar", options);
    const auto url = [](std::uint64_t slot) {
        return "/eth/v1/validator/attestation_data?committee_index=0&slot=" + std::to_string(slot);
    };
    go_to(Slot{30}, 400);
    const Json::Value original = get(0, url(30))["data"];
    go_to(Slot{35}, 400);
    std::size_t node = 0;
    for (const std::uint64_t oldest : {35U, 27U, 24U, 16U}) {
        EXPECT_EQ(status(node, "GET", url(oldest)), 200) << node;
        EXPECT_EQ(status(node++, "GET", url(oldest - 1)), 400) << oldest;
    }
    EXPECT_EQ(status(4, "GET", url(1)), 200);
    EXPECT_EQ(status(4, "GET", url(36)), 400);
    EXPECT_EQ(get(4, url(30))["data"], original);
    EXPECT_EQ(get(5, url(30))["data"]["source"], get(5, url(35))["data"]["source"]);
}

TEST_F(ConsensusClients, InvalidAttestationsAreReportedAndTheOthersPublished) {
    start_as("teku,lighthouse,prysm");
    go_to(Slot{1}, 400);
    Json::Value list = attestations(Slot{1});
    ASSERT_GE(list.size(), 2U);
    list[0]["signature"] = list[1]["signature"];
    const net::HttpResponse teku = post(0, list);
    EXPECT_EQ(teku.status, 400);
    const Json::Value failures = parsed(teku.body)["failures"];
    ASSERT_EQ(failures.size(), 1U) << teku.body;
    EXPECT_EQ(failures[0]["index"], 0);
    EXPECT_FALSE(failures[0]["message"].asString().empty());
    EXPECT_EQ(post(1, list).status, 400) << "a duplicate of an invalid message is also rejected";
    EXPECT_EQ(post(2, list).status, 200) << "Prysm verifies after responding";
    go_to(Slot{2}, 400);
    EXPECT_EQ(admin_get("/score?slot=1")["included"].asUInt(), list.size() - 1);
}

TEST_F(ConsensusClients, SomeReportLateMessagesAsFailures) {
    start_as("teku,lighthouse");
    go_to(Slot{1}, 400);
    const Json::Value list = attestations(Slot{1});
    go_to(Slot{17}, 400);
    EXPECT_EQ(post(0, list).status, 200);
    EXPECT_EQ(post(1, list).status, 400);
}

TEST_F(ConsensusClients, DuplicateMessagesAreAccepted) {
    start_as("lighthouse,grandine,lodestar,nimbus,teku,prysm");
    go_to(Slot{1}, 400);
    const Json::Value list = attestations(Slot{1});
    for (std::size_t node = 0; node < 6; ++node) {
        EXPECT_EQ(post(node, list).status, 200) << node;
        EXPECT_EQ(post(node, list).status, 200) << node;
    }
}

TEST_F(ConsensusClients, PrysmRejectsOnlyTheMalformedMessage) {
    start_as("prysm,teku");
    go_to(Slot{1}, 400);
    Json::Value list = attestations(Slot{1});
    ASSERT_GE(list.size(), 2U);
    list[1].removeMember("signature");
    const net::HttpResponse prysm = post(0, list);
    EXPECT_EQ(prysm.status, 400);
    EXPECT_EQ(parsed(prysm.body)["failures"][0]["index"], 1);
    EXPECT_FALSE(parsed(post(1, list).body).isMember("failures"));
    go_to(Slot{2}, 400);
    EXPECT_EQ(admin_get("/score?slot=1")["included"].asUInt(), list.size() - 1);
}

TEST_F(ConsensusClients, NimbusDoesNotIdentifyTheInvalidAggregate) {
    start_as("teku,nimbus");
    go_to(Slot{1}, 400);
    const Json::Value list = attestations(Slot{1});
    EXPECT_EQ(post(0, list).status, 200);
    const ethereum::AttestationData data = simulation->chain().attestation_data(simulation->head(), Slot{1});
    const std::string url =
        "/eth/v2/validator/aggregate_attestation?slot=1&committee_index=" + list[0]["committee_index"].asString() +
        "&attestation_data_root=" + to_hex(root_of(data));
    Json::Value wrong;
    wrong["message"]["aggregator_index"] = list[0]["attester_index"];
    wrong["message"]["aggregate"] = get(0, url)["data"];
    wrong["message"]["selection_proof"] = list[0]["signature"];
    wrong["signature"] = list[0]["signature"];
    const auto submit = [&](std::size_t node) {
        const net::Headers headers{{"content-type", "application/json"}, {"eth-consensus-version", "electra"}};
        return ask(node, "POST", "/eth/v2/validator/aggregate_and_proofs", "[" + one_line(wrong) + "]", headers);
    };
    EXPECT_EQ(submit(0).status, 400);
    EXPECT_EQ(submit(1).status, 400);
    EXPECT_TRUE(parsed(submit(0).body).isMember("failures"));
    EXPECT_FALSE(parsed(submit(1).body).isMember("failures"));
}

TEST_F(ConsensusClients, RegistrationsNeedABuilder) {
    start_as("prysm,lighthouse,teku");
    const std::string url = "/eth/v1/validator/register_validator";
    EXPECT_EQ(status(0, "POST", url, "[]"), 400);
    EXPECT_EQ(status(1, "POST", url, "[]"), 500);
    EXPECT_EQ(status(2, "POST", url, "[]"), 200);
}

TEST_F(ConsensusClients, RestartCanChangeTheRelease) {
    start_as("teku/25.9.0");
    command("/restart", R"({"node":0,"down_ms":10,"make":"teku/26.8.0"})");
    time.advance(std::chrono::milliseconds{20});
    EXPECT_EQ(admin_get("/status")["nodes"][0]["make"], "teku/26.8.0");
    EXPECT_EQ(ask_any(*admin, "POST", "/restart", R"({"node":0,"make":"geth"})").status, 400);
}

}  // namespace
}  // namespace holdfast::sim
