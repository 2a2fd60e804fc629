// Goal: recorded chain and validator responses are decoded, and validators are requested in batches that the node accepts.
#include <gmock/gmock.h>

#include "tests/shared/beacon/http_node_fixture.hpp"

namespace holdfast::beacon {
namespace {

using std::chrono::seconds;

using HttpChainTest = HttpBeaconNodeTest;

TEST_F(HttpChainTest, RecordedSpec) {
    SAMPLE_OR_SKIP(recorded, "api/config_spec");
    answer_recorded(recorded);
    const auto spec = run(node->spec(soon()));
    ASSERT_TRUE(spec.has_value()) << spec.error().message;
    EXPECT_EQ(spec.value().slots_per_epoch(), 32U);
    EXPECT_EQ(spec.value().forks().back().name, ethereum::ForkName::kFulu);
    expect_as_recorded(recorded);
}

TEST_F(HttpChainTest, RecordedGenesis) {
    SAMPLE_OR_SKIP(recorded, "api/beacon_genesis");
    answer_recorded(recorded);
    const auto genesis = run(node->genesis(soon()));
    ASSERT_TRUE(genesis.has_value()) << genesis.error().message;
    EXPECT_EQ(genesis.value().time, WallTime{seconds{1795230212}});
    EXPECT_EQ(to_hex(genesis.value().fork_version), "0x10000042");
    expect_as_recorded(recorded);
}

TEST_F(HttpChainTest, RecordedVersionAndSyncing) {
    SAMPLE_OR_SKIP(version, "api/node_version");
    SAMPLE_OR_SKIP(syncing, "api/node_syncing");
    answer_recorded(version);
    EXPECT_EQ(run(node->version(soon())).value(), "Prysm/v7.1.6-1fc4645 (linux amd64)");
    expect_as_recorded(version);
    answer_recorded(syncing);
    const auto status = run(node->syncing(soon()));
    ASSERT_TRUE(status.has_value());
    EXPECT_EQ(status.value().head_slot, Slot{139});
    EXPECT_FALSE(status.value().is_syncing);
    expect_as_recorded(syncing);
}

TEST_F(HttpChainTest, RecordedBlockRoot) {
    SAMPLE_OR_SKIP(recorded, "api/block_root_head");
    answer_recorded(recorded);
    const auto root = run(node->block_root("head", soon()));
    ASSERT_TRUE(root.has_value());
    EXPECT_EQ(to_hex(root.value()), recorded["response"]["body"]["data"]["root"].asString());
    expect_as_recorded(recorded);
}

TEST_F(HttpChainTest, RootOfASlotComesFromAHeaderOfThatSlot) {
    SAMPLE_OR_SKIP(recorded, "api/block_header_head");
    const Json::Value& data = recorded["response"]["body"]["data"];
    const std::uint64_t slot = std::stoull(data["header"]["message"]["slot"].asString());
    answer_recorded(recorded);
    const auto root = run(node->block_root(std::to_string(slot), soon()));
    ASSERT_TRUE(root.has_value());
    EXPECT_EQ(to_hex(root.value()), data["root"].asString());

    answer_recorded(recorded);
    const auto next = run(node->block_root(std::to_string(slot + 1), soon()));
    ASSERT_FALSE(next.has_value());
    EXPECT_EQ(next.error().code, ErrorCode::kNotFound);
}

TEST_F(HttpChainTest, RecordedValidators) {
    SAMPLE_OR_SKIP(recorded, "api/state_validators_post");
    answer_recorded(recorded);
    std::vector<PublicKey> keys;
    for (const Json::Value& one : recorded["response"]["body"]["data"]) {
        keys.push_back(parse_hex<PublicKey>(one["validator"]["pubkey"].asString()).value());
    }
    const auto validators = run(node->validators(keys, soon()));
    ASSERT_TRUE(validators.has_value()) << validators.error().message;
    ASSERT_EQ(validators.value().size(), 2U);
    EXPECT_EQ(validators.value()[1].index, ValidatorIndex{1});
    EXPECT_TRUE(validators.value()[1].attests());
    EXPECT_EQ(requests.back().message.method, "POST");
    EXPECT_EQ(requests.back().message.url, recorded["request"]["path"].asString());
    EXPECT_EQ(last_header("content-type"), "application/json");
    EXPECT_EQ(parse(requests.back().message.body)["ids"].size(), 2U);
}

TEST_F(HttpChainTest, RecordedUnknownValidatorIsLeftOut) {
    SAMPLE_OR_SKIP(recorded, "api/state_validators_post_unknown_pubkey");
    answer_recorded(recorded);
    const PublicKey key = parse_hex<PublicKey>(recorded["request"]["body"]["ids"][0].asString()).value();
    const auto validators = run(node->validators({key}, soon()));
    ASSERT_TRUE(validators.has_value());
    EXPECT_TRUE(validators.value().empty());
    expect_as_recorded(recorded);
}

TEST_F(HttpChainTest, RecordedLiveness) {
    SAMPLE_OR_SKIP(recorded, "api/liveness");
    answer_recorded(recorded);
    const auto live = run(node->liveness(Epoch{4}, {ValidatorIndex{0}, ValidatorIndex{1}, ValidatorIndex{2}}, soon()));
    ASSERT_TRUE(live.has_value()) << live.error().message;
    ASSERT_EQ(live.value().size(), 3U);
    EXPECT_FALSE(live.value()[0].is_live);
    EXPECT_TRUE(live.value()[1].is_live);
    EXPECT_EQ(run(node->liveness(Epoch{4}, {ValidatorIndex{0}, ValidatorIndex{1}}, soon())).error().code, ErrorCode::kMalformed)
        << "includes a validator that was not requested";
    expect_posted("/eth/v1/validator/liveness/4", R"(["0","1"])");
}

// --- validator batches ---

std::vector<PublicKey> many_keys(std::size_t count) {
    std::vector<PublicKey> keys(count);
    for (std::size_t i = 0; i < count; ++i) {
        keys[i].bytes[0] = static_cast<std::uint8_t>(i >> 8U);
        keys[i].bytes[1] = static_cast<std::uint8_t>(i);
    }
    return keys;
}

std::string validators_of(const std::vector<std::string>& ids) {
    Json::Value body;
    body["data"] = Json::Value{Json::arrayValue};
    for (const std::string& id : ids) {
        Json::Value one;
        one["index"] = std::to_string(std::stoul(id.substr(2, 4), nullptr, 16));
        one["status"] = "active_ongoing";
        one["validator"]["pubkey"] = id;
        body["data"].append(one);
    }
    return write(body);
}

TEST_F(HttpChainTest, ValidatorsAreRequestedInBatchesOf1000) {
    answer = [](const ServerRequest& request) {
        std::vector<std::string> ids;
        const Json::Value body = parse(request.message.body);
        for (const Json::Value& id : body["ids"]) ids.push_back(id.asString());
        return Reply{net::make_response(200, "application/json", validators_of(ids))};
    };
    const auto validators = run(node->validators(many_keys(2'001), soon()));
    ASSERT_TRUE(validators.has_value()) << validators.error().message;
    ASSERT_EQ(validators.value().size(), 2'001U);
    EXPECT_EQ(validators.value().back().index, ValidatorIndex{2'000});
    EXPECT_EQ(requests.size(), 3U);
}

TEST_F(HttpChainTest, WherePostIsUnknownGetIsUsedFromThenOn) {
    for (const int status : {400, 404, 405, 410, 501}) {
        node = make_http_beacon_node(*client, clock, shown);
        requests.clear();
        answer = [status](const ServerRequest& request) {
            if (request.message.method == "POST")
                return Reply{status == 400 ? lighthouse_unsupported_route(request) : net::make_error(status, "no")};
            std::vector<std::string> ids;
            std::istringstream list{request.parameter("id").value_or("")};
            for (std::string id; std::getline(list, id, ',');) ids.push_back(id);
            EXPECT_LE(ids.size(), 64U);
            return Reply{net::make_response(200, "application/json", validators_of(ids))};
        };
        const auto validators = run(node->validators(many_keys(130), soon()));
        ASSERT_TRUE(validators.has_value()) << validators.error().message;
        EXPECT_EQ(validators.value().size(), 130U);
        EXPECT_EQ(requests.size(), 4U);
        EXPECT_TRUE(run(node->validators(many_keys(1), soon())).has_value());
        EXPECT_EQ(requests.back().message.method, "GET");
        EXPECT_EQ(requests.size(), 5U);
    }
}

TEST_F(HttpChainTest, OneFailedBatchFailsTheRequest) {
    answer = [this](const ServerRequest&) {
        return Reply{requests.size() == 1 ? net::make_response(200, "application/json", R"({"data":[]})")
                                          : net::make_error(500, "no")};
    };
    EXPECT_EQ(run(node->validators(many_keys(1'001), soon())).error().code, ErrorCode::kInternal);
}

}  // namespace
}  // namespace holdfast::beacon
