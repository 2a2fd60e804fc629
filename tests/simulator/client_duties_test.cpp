// Client-specific handling of duties, subscriptions, blocks and events: shared/beacon/README.md, "How the makes
// answer".
#include "tests/simulator/consensus_client_fixture.hpp"

namespace holdfast::sim {
namespace {

class ClientDuties : public ConsensusClientFixture {};

constexpr const char* kAttester = "/eth/v1/validator/duties/attester/0";

TEST_F(ClientDuties, EmptyListAndUnknownValidators) {
    start_as("prysm,lighthouse,teku,lodestar");
    const int empty_list[] = {400, 200, 400, 400};
    const int unknown_validators[] = {400, 200, 200, 500};
    for (std::size_t node = 0; node < 4; ++node) {
        EXPECT_EQ(status(node, "POST", kAttester, "[]"), empty_list[node]) << node;
        EXPECT_EQ(status(node, "POST", kAttester, R"(["1","99999"])"), unknown_validators[node]) << node;
    }
    const Json::Value body = parsed(ask(2, "POST", kAttester, R"(["99999","1"])").body);
    ASSERT_EQ(body["data"].size(), 1U);
    EXPECT_EQ(body["data"][0]["validator_index"], "1");
    EXPECT_TRUE(parsed(ask(1, "POST", kAttester, "[]").body)["data"].empty());
}

TEST_F(ClientDuties, LodestarServesAttesterDutiesFromOneEpochBeforeGenesis) {
    SimulationOptions options = defaults();
    options.genesis_delay_ms = 600'000;
    start_as("lodestar,teku", options);
    EXPECT_EQ(status(0, "POST", kAttester, R"(["1"])"), 400);
    EXPECT_EQ(status(0, "GET", "/eth/v1/validator/duties/proposer/0"), 200);
    EXPECT_EQ(status(1, "POST", kAttester, R"(["1"])"), 200);
    const Duration epoch = simulation->time().slot() * static_cast<std::int64_t>(config().slots_per_epoch);
    time.advance(simulation->time().genesis() - epoch - clock.now());
    EXPECT_EQ(status(0, "POST", kAttester, R"(["1"])"), 200);
}

TEST_F(ClientDuties, PtcDutiesOneEpochBeforeGloas) {
    SimulationOptions options = defaults();
    options.config.fulu_epoch = Epoch{0};
    options.config.gloas_epoch = Epoch{1};
    start_as("prysm,lodestar,teku,grandine", options);
    go_to(Slot{3});
    const std::string url = "/eth/v1/validator/duties/ptc/1";
    std::string all = "[\"0\"";
    for (std::uint64_t index = 1; index < kValidators; ++index) all += ",\"" + std::to_string(index) + "\"";
    all += "]";
    EXPECT_TRUE(parsed(ask(0, "POST", url, all).body)["data"].empty());
    EXPECT_EQ(status(0, "POST", url, all), 200);
    EXPECT_EQ(status(1, "POST", url, all), 400);
    EXPECT_FALSE(parsed(ask(2, "POST", url, all).body)["data"].empty());
    EXPECT_EQ(status(3, "POST", url, all), 404);
}

TEST_F(ClientDuties, ProposerDutiesV1DependOnTheHeadInSomeClients) {
    start_as("prysm,teku");
    go_to(Slot{3}, 400);
    const std::string url = "/eth/v1/validator/duties/proposer/";
    const Json::Value head = get(1, "/eth/v1/beacon/headers/head")["data"]["root"];
    EXPECT_EQ(get(1, url + "1")["dependent_root"], head);
    EXPECT_NE(get(1, url + "0")["dependent_root"], head);
    EXPECT_NE(get(0, url + "1")["dependent_root"], head);
}

TEST_F(ClientDuties, NimbusRejectsSubscriptionsForPastSlots) {
    start_as("nimbus,prysm");
    go_to(Slot{5});
    const std::string url = "/eth/v1/validator/beacon_committee_subscriptions";
    EXPECT_EQ(status(0, "POST", url, "[" + subscription(6) + "," + subscription(3) + "]"), 400);
    EXPECT_EQ(status(0, "POST", url, "[" + subscription(6) + "," + subscription(4) + "]"), 200);
    EXPECT_EQ(status(1, "POST", url, "[" + subscription(3) + "]"), 200);
}

TEST_F(ClientDuties, LodestarAggregatesOnlyWithASubscriptionSinceItsStart) {
    start_as("lodestar");
    go_to(Slot{1}, 400);
    const Json::Value list = attestations(Slot{1});
    EXPECT_EQ(post(0, list).status, 200);
    const ethereum::AttestationData data = simulation->chain().attestation_data(simulation->head(), Slot{1});
    const std::string url =
        "/eth/v2/validator/aggregate_attestation?slot=1&committee_index=" + list[0]["committee_index"].asString() +
        "&attestation_data_root=" + to_hex(root_of(data));
    EXPECT_EQ(status(0, "GET", url), 404);
    const std::string subscribe = "/eth/v1/validator/beacon_committee_subscriptions";
    const std::string mine = "[" + subscription(1, list[0]["committee_index"].asString()) + "]";
    EXPECT_EQ(status(0, "POST", subscribe, mine), 200);
    EXPECT_EQ(status(0, "GET", url), 200);
    simulation->node(0).forget();
    EXPECT_EQ(status(0, "GET", url), 404);
}

TEST_F(ClientDuties, NimbusReturns400WithoutAnAggregate) {
    start_as("nimbus,teku");
    go_to(Slot{1}, 400);
    const std::string url =
        "/eth/v2/validator/aggregate_attestation?slot=1&committee_index=0&attestation_data_root=" + to_hex(Root{{1}});
    EXPECT_EQ(status(0, "GET", url), 400);
    EXPECT_EQ(status(1, "GET", url), 404);
}

TEST_F(ClientDuties, PrysmCachesTheFirstAttestationDataOfASlot) {
    start_as("prysm,teku");
    go_to(Slot{5}, 100);
    const Json::Value before[] = {data_of(0, Slot{5}), data_of(1, Slot{5})};
    go_to(Slot{5}, 400);
    EXPECT_EQ(data_of(0, Slot{5}), before[0]);
    EXPECT_NE(data_of(1, Slot{5}), before[1]);
}

TEST_F(ClientDuties, SomeClientsRespondOnlyInJson) {
    start_as("lighthouse,teku");
    go_to(Slot{1}, 400);
    const std::string url = "/eth/v1/validator/attestation_data?committee_index=0&slot=1";
    const net::Headers ssz{{"accept", "application/octet-stream"}};
    EXPECT_EQ(ask(0, "GET", url, {}, ssz).body.front(), '{');
    EXPECT_EQ(ask(1, "GET", url, {}, ssz).body.size(), 128U);
}

TEST_F(ClientDuties, OnlyPrysmRejectsAnEmptyListOfAttestations) {
    start_as("prysm,lighthouse");
    go_to(Slot{1}, 400);
    const net::Headers headers{{"content-type", "application/json"}, {"eth-consensus-version", "electra"}};
    EXPECT_EQ(ask(0, "POST", "/eth/v2/beacon/pool/attestations", "[]", headers).status, 400);
    EXPECT_EQ(ask(1, "POST", "/eth/v2/beacon/pool/attestations", "[]", headers).status, 200);
}

TEST_F(ClientDuties, SomeClientsAcceptSszAttestations) {
    start_as("lodestar,lighthouse");
    go_to(Slot{1}, 400);
    const Json::Value one = attestations(Slot{1})[0];
    std::string body;
    const auto add = [&body](const Bytes& bytes) { body.append(bytes.begin(), bytes.end()); };
    add(number(std::stoull(one["committee_index"].asString())));
    add(number(std::stoull(one["attester_index"].asString())));
    add(encoding(simulation->chain().attestation_data(simulation->head(), Slot{1})));
    add(bytes_of(parse_hex<Signature>(one["signature"].asString()).value()));
    const net::Headers headers{{"content-type", "application/octet-stream"}, {"eth-consensus-version", "electra"}};
    EXPECT_EQ(ask(0, "POST", "/eth/v2/beacon/pool/attestations", body, headers).status, 200);
    EXPECT_EQ(ask(1, "POST", "/eth/v2/beacon/pool/attestations", body, headers).status, 415);
    go_to(Slot{2}, 400);
    EXPECT_EQ(admin_get("/score?slot=1")["included"], 1);
}

TEST_F(ClientDuties, StatusOfRejectedAndDuplicateBlocks) {
    start_as("prysm,nimbus,lighthouse,teku", proposing());
    go_to(Slot{1}, 50);
    const Object block = produced(0, Slot{1});
    const Signature wrong = sign_as(proposer(Slot{1}), block.root(), Purpose::kRandao, Slot{1});
    const int refused[] = {500, 503, 400, 400};
    for (std::size_t node = 0; node < 4; ++node)
        EXPECT_EQ(post_ssz(node, "/eth/v2/beacon/blocks", signed_contents(block, wrong), Slot{1}), refused[node]) << node;
    const Signature right = sign_as(proposer(Slot{1}), block.root(), Purpose::kProposer, Slot{1});
    const int known[] = {200, 200, 202, 200};
    for (std::size_t node = 0; node < 4; ++node) {
        EXPECT_EQ(post_ssz(node, "/eth/v2/beacon/blocks", signed_contents(block, right), Slot{1}), 200) << node;
        EXPECT_EQ(post_ssz(node, "/eth/v2/beacon/blocks", signed_contents(block, right), Slot{1}), known[node]) << node;
    }
}

TEST_F(ClientDuties, TekuProducesOneBlockPerSlot) {
    start_as("teku,prysm", proposing());
    go_to(Slot{1}, 50);
    const std::string url = block_url(Slot{1});
    const std::string other = url.substr(0, url.rfind("&graffiti=")) + "&graffiti=" + to_hex(Root{{7}});
    EXPECT_EQ(get(0, url)["data"], get(0, other)["data"]);
    EXPECT_NE(get(1, url)["data"], get(1, other)["data"]);
}

TEST_F(ClientDuties, FeeRecipientsExpire) {
    start_as("teku,lighthouse,grandine", proposing());
    const auto fee_recipient = [&](std::size_t node, Slot slot) {
        const Json::Value block = get(node, block_url(slot))["data"]["block"];
        return block["body"]["execution_payload"]["fee_recipient"].asString();
    };
    const std::string mine = to_hex(Address{{9}});
    std::string all = "[";
    for (std::uint64_t index = 0; index < kValidators; ++index) {
        all += (index > 0 ? "," : "") + std::string{R"({"validator_index":")"} + std::to_string(index) +
               R"(","fee_recipient":")" + mine + "\"}";
    }
    const std::string zero_address = to_hex(Address{});
    go_to(Slot{1}, 50);
    for (std::size_t node = 0; node < 3; ++node) {
        EXPECT_EQ(status(node, "POST", "/eth/v1/validator/prepare_beacon_proposer", all + "]"), 200);
        EXPECT_EQ(fee_recipient(node, Slot{1}), mine) << node;
    }
    go_to(Slot{25}, 50);
    EXPECT_EQ(fee_recipient(0, Slot{25}), mine) << "Teku retains it for three more epochs";
    EXPECT_EQ(fee_recipient(1, Slot{25}), zero_address);
    go_to(Slot{33}, 50);
    EXPECT_EQ(fee_recipient(0, Slot{33}), zero_address);
    EXPECT_EQ(fee_recipient(2, Slot{33}), mine);
    simulation->node(2).forget();
    EXPECT_EQ(fee_recipient(2, Slot{33}), zero_address) << "a restart clears it";
}

TEST_F(ClientDuties, SomeClientsTakeThePayloadDataSlotInThePath) {
    SimulationOptions options = defaults();
    options.config.fulu_epoch = Epoch{0};
    options.config.gloas_epoch = Epoch{0};
    start_as("prysm,lighthouse,teku,prysm/next", options);
    go_to(Slot{1}, 100);
    const std::string url = "/eth/v1/validator/payload_attestation_data";
    EXPECT_EQ(status(0, "GET", url + "/1"), 503) << "no block yet";
    EXPECT_EQ(status(1, "GET", url + "/1"), 404);
    EXPECT_EQ(status(2, "GET", url + "?slot=1"), 204);
    EXPECT_EQ(status(3, "GET", url + "?slot=1"), 204);
    go_to(Slot{1}, 400);
    EXPECT_EQ(status(0, "GET", url + "/1"), 200);
    EXPECT_EQ(status(0, "GET", url + "?slot=1"), 404);
    EXPECT_EQ(status(2, "GET", url + "?slot=1"), 200);
}

TEST_F(ClientDuties, GloasBlocksAreProducedOnlyByReleasesWithTheRoute) {
    SimulationOptions options = proposing();
    options.config.fulu_epoch = Epoch{0};
    options.config.gloas_epoch = Epoch{0};
    start_as("prysm,teku/26.7.0", options);
    go_to(Slot{1}, 50);
    EXPECT_EQ(ask_for_block(0, Slot{1}, kLocalBuild).status, 200);
    EXPECT_EQ(ask_for_block(1, Slot{1}, kLocalBuild).status, 404);
}

TEST_F(ClientDuties, UnsupportedEventTopicsAreRejected) {
    start_as("prysm/7.1.4,prysm,grandine");
    EXPECT_EQ(status(0, "GET", "/eth/v1/events?topics=head&topics=head_v2"), 400);
    EXPECT_EQ(status(2, "GET", "/eth/v1/events?topics=head,head_v2"), 400);
    const auto events = listen(1, "block&topics=head_v2,head");
    go_to(Slot{1}, 400);
    EXPECT_NE(events->text.find("event: block"), std::string::npos);
    EXPECT_NE(events->text.find("event: head\n"), std::string::npos) << "topics may be repeated";
}

TEST_F(ClientDuties, SomeClientsSendNoKeepAlives) {
    start_as("nimbus,teku");
    const std::shared_ptr<Recorder> streams[] = {listen(0, "chain_reorg"), listen(1, "chain_reorg")};
    const std::size_t before = streams[0]->text.size();
    time.advance(std::chrono::seconds{60});
    EXPECT_EQ(streams[0]->text.size(), before);
    EXPECT_GT(streams[1]->text.size(), before);
}

}  // namespace
}  // namespace holdfast::sim
