// Goal: proposer duties use the newest route version that the node supports, and submissions match the API format.
#include <gmock/gmock.h>

#include "shared/beacon/messages/proposers.hpp"
#include "tests/shared/beacon/http_node_fixture.hpp"

namespace holdfast::beacon {
namespace {

using ethereum::ForkName;
using ::testing::HasSubstr;

using HttpProposersTest = HttpBeaconNodeTest;

TEST_F(HttpProposersTest, RecordedProposersOfVersion2) {
    SAMPLE_OR_SKIP(recorded, "api/duties_proposer_v2");
    answer_recorded(recorded);
    const auto duties = run(node->proposer_duties(Epoch{4}, soon()));
    ASSERT_TRUE(duties.has_value()) << duties.error().message;
    ASSERT_EQ(duties.value().duties.size(), recorded["response"]["body"]["data"].size());
    EXPECT_EQ(duties.value().duties[1].slot, Slot{129});
    EXPECT_EQ(duties.value().duties[1].validator_index, ValidatorIndex{30});
    ASSERT_TRUE(duties.value().dependent_root.has_value());
    EXPECT_EQ(to_hex(*duties.value().dependent_root), recorded["response"]["body"]["dependent_root"].asString());
    expect_as_recorded(recorded);
}

// The dependent root of version 1 is unreliable and must be ignored.
TEST_F(HttpProposersTest, RecordedProposersOfVersion1WhereThereIsNoOther) {
    SAMPLE_OR_SKIP(recorded, "api/duties_proposer");
    const HttpResponse old = recorded_response(recorded);
    answer = [&](const ServerRequest& request) {
        return Reply{request.message.url.starts_with("/eth/v2") ? net::make_error(404, "404 page not found") : old};
    };
    const auto duties = run(node->proposer_duties(Epoch{4}, soon()));
    ASSERT_TRUE(duties.has_value()) << duties.error().message;
    ASSERT_EQ(duties.value().duties.size(), recorded["response"]["body"]["data"].size());
    EXPECT_EQ(duties.value().duties[1].slot, Slot{129});
    EXPECT_EQ(duties.value().duties[1].validator_index, ValidatorIndex{30});
    EXPECT_FALSE(duties.value().dependent_root.has_value());
    expect_as_recorded(recorded);
    EXPECT_EQ(requests.size(), 2U);
    EXPECT_TRUE(run(node->proposer_duties(Epoch{4}, soon())).has_value());
    EXPECT_EQ(requests.size(), 3U) << "version 2 is requested only once";
}

// A 404 may be transient or come from a proxy, and a node may gain the route without an outage.
TEST_F(HttpProposersTest, Version2IsRetriedInTheNextEpoch) {
    const auto root_known = [&](std::uint64_t epoch) {
        return run(node->proposer_duties(Epoch{epoch}, soon())).value().dependent_root.has_value();
    };
    const auto newest = [&] { return requests.back().message.url.substr(0, 7); };
    bool old = true;
    const std::string duties =
        R"({"dependent_root":"0x)" + std::string(64, '1') + R"(","execution_optimistic":false,"data":[]})";
    answer = [&](const ServerRequest& request) {
        if (old && request.message.url.starts_with("/eth/v2")) return Reply{net::make_error(404, "no")};
        return Reply{net::make_response(200, "application/json", duties)};
    };
    EXPECT_FALSE(root_known(7));
    EXPECT_EQ(requests.size(), 2U);
    for (const std::uint64_t epoch : {7U, 6U, 7U}) {
        EXPECT_FALSE(root_known(epoch));
        EXPECT_EQ(newest(), "/eth/v1");
    }
    EXPECT_EQ(requests.size(), 5U) << "version 1 is used directly for these two epochs";
    EXPECT_FALSE(root_known(8));
    EXPECT_EQ(requests.size(), 7U) << "version 2 is retried once";
    EXPECT_FALSE(root_known(8));
    EXPECT_EQ(requests.size(), 8U);
    old = false;
    EXPECT_TRUE(root_known(9));
    EXPECT_TRUE(root_known(8));
    EXPECT_EQ(requests.size(), 10U);
}

TEST_F(HttpProposersTest, Version1FollowsAnyErrorResponse_OnlyAnUnsupportedRouteIsRemembered) {
    bool lighthouse = false;
    answer = [&](const ServerRequest& request) {
        if (request.message.url.starts_with("/eth/v1"))
            return Reply{net::make_response(200, "application/json", R"({"execution_optimistic":false,"data":[]})")};
        return Reply{lighthouse ? lighthouse_unsupported_route(request) : net::make_error(403, "blocked by a proxy")};
    };
    for (int i = 0; i < 2; ++i) EXPECT_TRUE(run(node->proposer_duties(Epoch{7}, soon())).has_value());
    EXPECT_EQ(requests.size(), 4U);
    lighthouse = true;
    for (int i = 0; i < 2; ++i) EXPECT_TRUE(run(node->proposer_duties(Epoch{7}, soon())).has_value());
    EXPECT_EQ(requests.size(), 7U);
}

TEST_F(HttpProposersTest, BothVersionsFail_TheErrorIsThatOfTheNewestRouteThatExists) {
    bool has_v2 = true;
    answer = [&](const ServerRequest& request) {
        if (request.message.url.starts_with("/eth/v1")) return Reply{net::make_error(500, "v1 failed")};
        return Reply{has_v2 ? net::make_error(503, "v2 failed") : lighthouse_unsupported_route(request)};
    };
    EXPECT_THAT(run(node->proposer_duties(Epoch{7}, soon())).error().message, HasSubstr("v2 failed"));
    has_v2 = false;
    EXPECT_THAT(run(node->proposer_duties(Epoch{7}, soon())).error().message, HasSubstr("v1 failed"));
}

TEST_F(HttpProposersTest, LighthouseWithoutTheRouteForPreferences_IsNotFound) {
    answer = [](const ServerRequest& request) { return Reply{lighthouse_unsupported_route(request)}; };
    EXPECT_EQ(run(node->publish_preferences(shared("[]"), ForkName::kGloas, soon())).error().code, ErrorCode::kNotFound);
}

TEST_F(HttpProposersTest, PreparationsRegistrationsAndPreferences) {
    answer_with(200, "", "");
    const std::string address = "0x" + std::string(40, '0');
    const std::string signature = R"("signature":")" + to_hex(Signature{}) + "\"";
    EXPECT_TRUE(run(node->prepare_proposers({{ValidatorIndex{7}, Address{}}}, soon())).has_value());
    expect_posted("/eth/v1/validator/prepare_beacon_proposer",
                  R"([{"validator_index":"7","fee_recipient":")" + address + "\"}]");
    SignedRegistration registration;
    registration.message.gas_limit = 45;
    registration.message.timestamp = 99;
    EXPECT_TRUE(run(node->register_validators(shared(encode_registrations({registration})), soon())).has_value());
    expect_posted("/eth/v1/validator/register_validator", R"([{"message":{"fee_recipient":")" + address +
                                                              R"(","gas_limit":"45","timestamp":"99","pubkey":")" +
                                                              to_hex(PublicKey{}) + "\"}," + signature + "}]");
    SignedPreferences preferences;
    preferences.message.proposal_slot = Slot{32};
    preferences.message.validator_index = ValidatorIndex{7};
    preferences.message.target_gas_limit = 60;
    const auto body = shared(encode_preferences({preferences}));
    EXPECT_TRUE(run(node->publish_preferences(body, ForkName::kGloas, soon())).has_value());
    expect_posted("/eth/v1/validator/proposer_preferences",
                  R"([{"message":{"dependent_root":")" + to_hex(Root{}) +
                      R"(","proposal_slot":"32","validator_index":"7","fee_recipient":")" + address +
                      R"(","target_gas_limit":"60"},)" + signature + "}]",
                  "gloas");
}

TEST_F(HttpProposersTest, RecordedPreparationAndRefusedRegistration) {
    SAMPLE_OR_SKIP(preparation, "api/prepare_beacon_proposer");
    SAMPLE_OR_SKIP(registration, "api/register_validator_no_builder");
    answer_recorded(preparation);
    const Json::Value& asked = preparation["request"]["body"][0];
    const auto address = parse_hex<Address>(asked["fee_recipient"].asString());
    EXPECT_TRUE(run(node->prepare_proposers({{ValidatorIndex{1}, address.value()}}, soon())).has_value());
    expect_posted(preparation["request"]["path"].asString(), write(preparation["request"]["body"]));
    answer_recorded(registration);
    const auto refused = run(node->register_validators(shared(write(registration["request"]["body"])), soon()));
    ASSERT_FALSE(refused.has_value());
    EXPECT_EQ(refused.error().code, ErrorCode::kRefused);
    EXPECT_THAT(refused.error().message, HasSubstr("builder endpoint not configured"));
}

}  // namespace
}  // namespace holdfast::beacon
