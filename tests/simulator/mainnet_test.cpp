// The mainnet profile, in virtual time.
#include <bit>

#include "tests/simulator/client.hpp"

namespace holdfast::sim {
namespace {

class Mainnet : public ClientTest {
protected:
    static constexpr Slot kStart{15'000'000};

    static SimulationOptions mainnet(const std::string& clients = "") {
        SimulationOptions options;
        options.config = mainnet_config();
        options.config.validators = kValidators;
        options.config.mainnet_genesis = false;
        options.config.start_slot = kStart;
        options.makes = parse_builds(clients).value();
        return options;
    }
    void start_mainnet(const SimulationOptions& options) {
        mainnet_keys = std::make_unique<SignatureChecker>(kValidators, options.config.first_index);
        mainnet_keys->derive(0, kValidators);
        simulation = std::make_unique<Simulation>(io.get_executor(), clock, random, pool, *mainnet_keys, options);
        admin = std::make_unique<Admin>(io.get_executor(), clock, *simulation);
        tasks.spawn("simulation", simulation->run());
    }
    // Advances virtual time until the node has responded.
    net::HttpResponse wait_for(std::size_t node, const std::string& method, const std::string& url, std::string body = {},
                               net::Headers headers = {{"content-type", "application/json"}}) {
        const Replies reply = ask_later(simulation->node(node), method, url, std::move(body), std::move(headers));
        while (!reply->has_value()) time.advance(std::chrono::milliseconds{10});
        return std::get<net::HttpResponse>(**reply);
    }
    Json::Value data(std::size_t node, const std::string& url) { return parsed(wait_for(node, "GET", url).body)["data"]; }
    void register_at(std::size_t node, std::uint64_t validator) {
        const ethereum::ValidatorRegistration message{{{1}}, 60'000'000, 1'600'000'000, mainnet_keys->key(validator)};
        const Signature signature = sign(interop_secret(validator), Domains{config()}.builder_signing_root(root_of(message)));
        const std::string body = R"([{"message":{"fee_recipient":")" + to_hex(message.fee_recipient) +
                                 R"(","gas_limit":"60000000","timestamp":"1600000000","pubkey":")" + to_hex(message.pubkey) +
                                 R"("},"signature":")" + to_hex(signature) + R"("}])";
        EXPECT_EQ(wait_for(node, "POST", "/eth/v1/validator/register_validator", body).status, 200);
    }
    bool offers_blinded(std::size_t node, Slot slot) {
        const net::HttpResponse response = wait_for(node, "GET", block_url(slot), {}, {{"accept", "application/octet-stream"}});
        return net::find_header(response.headers, "eth-execution-payload-blinded") == "true";
    }

    std::unique_ptr<SignatureChecker> mainnet_keys;
};

TEST_F(Mainnet, StartsAtThePresentSlotWithHistory) {
    SimulationOptions options = mainnet();
    options.config.mainnet_genesis = true;
    time.advance(WallTime{std::chrono::seconds{kMainnetGenesisTime + std::int64_t{12} * 15'000'010}} - clock.now());
    start_mainnet(options);
    EXPECT_EQ(config().start_slot, kStart + 11);
    const Json::Value genesis = data(0, "/eth/v1/beacon/genesis");
    EXPECT_EQ(genesis["genesis_time"], "1606824023");
    EXPECT_EQ(genesis["genesis_validators_root"], "0x4b363db94e286120d76eb905340fdd4e54bfe9f06bf33ff6cf5ad27f511bfe95");
    EXPECT_EQ(data(0, "/eth/v1/config/spec")["FULU_FORK_VERSION"], "0x06000000");
    EXPECT_EQ(data(0, "/eth/v1/node/syncing")["head_slot"], "15000010");
    const Json::Value finality = data(0, "/eth/v1/beacon/states/head/finality_checkpoints");
    EXPECT_EQ(finality["current_justified"]["epoch"], "468749");
    EXPECT_EQ(finality["finalized"]["epoch"], "468748");
    const Json::Value large = data(0, "/eth/v1/beacon/states/head/validators?id=2200020")[0];
    EXPECT_EQ(large["validator"]["effective_balance"], "2048000000000");
    EXPECT_NEAR(std::stod(large["balance"].asString()), 2048e9, 1e7);
}

TEST_F(Mainnet, OurAttestationIsOneBitAmongThoseOfAllCommittees) {
    start_mainnet(mainnet());
    const Committees& committees = simulation->chain().committees(simulation->head(), config().epoch_of(kStart));
    Slot slot = kStart;
    while (committees.attesters(slot).size() < 2) ++slot;
    const std::vector<std::uint32_t> ours(committees.attesters(slot).begin(), committees.attesters(slot).end());
    const auto bit_of = [&](std::uint32_t validator) {
        const Duty duty = committees.duty(ValidatorIndex{validator});
        EXPECT_EQ(duty.committees_at_slot, 64U);
        EXPECT_NEAR(static_cast<double>(duty.committee_length), 491, 1);
        std::uint64_t bit = duty.position;
        for (CommitteeIndex before{0}; before < duty.committee; ++before) bit += committees.length(slot, before);
        return bit;
    };
    go_to(slot, 11'000);
    simulation->ledger().pool().add(simulation->chain().attestation_data(simulation->head(), slot), ours[0]);
    go_to(slot + 1, 11'000);
    const Part first =
        elements(simulation->desk().signed_block(simulation->head().root)->find({"message", "body", "attestations"})).at(0);
    const View bits = find(*first.type, first.bytes, {"aggregation_bits"}).bytes;
    const auto is_set = [&bits](std::uint64_t bit) { return (bits[bit / 8] & (1U << (bit % 8))) != 0; };
    EXPECT_TRUE(is_set(bit_of(ours[0])));
    EXPECT_FALSE(is_set(bit_of(ours[1])));
    int attesters = 0;
    for (const std::uint8_t byte : bits) attesters += std::popcount(byte);
    EXPECT_NEAR(attesters, 31'115, 100) << "99 % of a slot's validators";
    EXPECT_EQ(admin_get("/score?slot=" + to_string(slot))["included"], 1);
}

TEST_F(Mainnet, BlobsMustBePublishedUnchangedAndWithinTheClientsLimit) {
    SimulationOptions options = mainnet("prysm,nimbus");
    options.config.proposals_of_ours = 1;
    options.config.blobs = {128, 1};
    start_mainnet(options);
    go_to(kStart);
    const net::HttpResponse offered = wait_for(0, "GET", block_url(kStart), {}, {{"accept", "application/octet-stream"}});
    const Object contents = Object::make(types(kStart).block_contents, Bytes(offered.body.begin(), offered.body.end())).value();
    EXPECT_EQ(contents.find({"blobs"}).bytes.size(), 128U * 131'072);
    EXPECT_EQ(contents.find({"kzg_proofs"}).bytes.size(), 128U * 128 * 48);
    const Object block{types(kStart).block, copy(contents.find({"block"}))};
    const Signature signature = sign_as(proposer(kStart), block.root(), Purpose::kProposer, kStart);
    const Object signed_block = assemble(types(kStart).signed_block, {block.bytes, signature.bytes});
    Object whole = assemble(types(kStart).signed_block_contents,
                            {signed_block.bytes, contents.find({"kzg_proofs"}).bytes, contents.find({"blobs"}).bytes});
    const auto publish = [&](std::size_t node) {
        const net::Headers headers{{"content-type", "application/octet-stream"}, {"eth-consensus-version", "fulu"}};
        return wait_for(node, "POST", "/eth/v2/beacon/blocks", {whole.bytes.begin(), whole.bytes.end()}, headers).status;
    };
    EXPECT_EQ(publish(1), 413);
    whole.bytes.back() ^= 1U;
    EXPECT_EQ(publish(0), 400);
    whole.bytes.back() ^= 1U;
    EXPECT_EQ(publish(0), 200);
}

TEST_F(Mainnet, BuildersNeedARegistrationAndAnEarlyRequest) {
    SimulationOptions options = mainnet("prysm,lighthouse,prysm");
    options.config.proposals_of_ours = 1;
    options.config.blobs = {};
    options.builder_every = 1;
    start_mainnet(options);
    register_at(0, proposer(kStart));
    go_to(kStart);
    EXPECT_TRUE(offers_blinded(0, kStart));
    EXPECT_FALSE(offers_blinded(2, kStart)) << "Prysm ignores registrations through other nodes";
    EXPECT_TRUE(offers_blinded(1, kStart));
    go_to(kStart, 4100);
    EXPECT_FALSE(offers_blinded(0, kStart));
    EXPECT_EQ(wait_for(0, "POST", "/eth/v2/beacon/blinded_blocks").status, 500);
}

TEST_F(Mainnet, ClientsDescribeEmptySlotsDifferently) {
    start_mainnet(mainnet("prysm,lighthouse,teku"));
    command("/branch", R"({"block_percent":0})");
    go_to(kStart + 10);
    const auto reported = [this](std::size_t node) {
        const Json::Value status = data(node, "/eth/v1/node/syncing");
        return status["sync_distance"].asString() + (status["is_syncing"].asBool() ? " syncing" : " synced");
    };
    EXPECT_EQ(reported(0), "11 synced");
    EXPECT_EQ(reported(1), "11 syncing");
    EXPECT_EQ(reported(2), "0 synced");
}

TEST(MainnetProfile, DrawsHaveTheDocumentedDistributions) {
    const ChainConfig config = mainnet_config();
    constexpr std::size_t kDraws = 10'000;
    std::map<std::uint64_t, double> arrivals;
    std::vector<std::uint64_t> latencies;
    std::vector<std::uint64_t> blobs;
    SeededRandom random{1};
    for (Slot slot{0}; slot.value < kDraws; ++slot) {
        arrivals[block_arrival_ms(config, slot).value_or(0)] += 100.0 / kDraws;
        latencies.push_back(api_latency_ms(config, "/eth/v1/node/syncing", random));
        blobs.push_back(payload_size(config, slot).blobs);
    }
    EXPECT_NEAR(arrivals[0], 0.5, 0.3);
    EXPECT_NEAR(arrivals[1500], 67 * 0.933, 2);
    EXPECT_NEAR(arrivals[2400], 22 * 0.933, 2);
    std::ranges::sort(latencies);
    EXPECT_NEAR(static_cast<double>(latencies[kDraws / 2]), 10, 1);
    EXPECT_NEAR(static_cast<double>(latencies[kDraws * 99 / 100]), 300, 50);
    EXPECT_EQ(std::ranges::min(blobs), 0U);
    EXPECT_EQ(std::ranges::max(blobs), 21U);
}

}  // namespace
}  // namespace holdfast::sim
