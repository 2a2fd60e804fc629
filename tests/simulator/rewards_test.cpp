// Goal: simulated nodes pay for what the chain included, and differ in ideal rewards and pruned states as the real clients do.
#include <gtest/gtest.h>

#include <string>

#include "tests/simulator/consensus_client_fixture.hpp"

namespace holdfast::sim {
namespace {

class SimRewards : public ConsensusClientFixture {
protected:
    // Validator 63 never attests.
    void start_chain(const std::string& clients) {
        SimulationOptions options = defaults();
        options.attest_rest = {0, kValidators - 1};
        start_as(clients, options);
    }
    static std::string route(std::uint64_t epoch) { return "/eth/v1/beacon/rewards/attestations/" + std::to_string(epoch); }
};

TEST_F(SimRewards, AnAbsentValidatorPaysWhatTheOthersEarnForSourceAndTarget) {
    start_chain("lighthouse,prysm,nimbus");
    go_to(Slot{25}, 400);
    const Json::Value data = parsed(ask(0, "POST", route(1), R"(["0","63"])").body)["data"];
    const Json::Value& ideal = data["ideal_rewards"][31];
    EXPECT_EQ(data["total_rewards"][0]["head"], ideal["head"]);
    EXPECT_EQ(data["total_rewards"][1]["head"], "0");
    EXPECT_EQ(data["total_rewards"][1]["source"], "-" + ideal["source"].asString());
    EXPECT_EQ(data["total_rewards"][1]["target"], "-" + ideal["target"].asString());
    EXPECT_EQ(parsed(ask(1, "POST", route(1), R"(["0"])").body)["data"]["ideal_rewards"].size(), 1U);
    EXPECT_EQ(status(2, "POST", route(1), R"(["0"])"), 404);
    EXPECT_EQ(status(0, "POST", route(2), R"(["0"])"), 404) << "too early";
}

TEST_F(SimRewards, FinalizedStatesArePrunedByLighthouseAndTeku) {
    start_chain("lighthouse,teku,prysm");
    go_to(Slot{41}, 400);
    EXPECT_EQ(status(0, "POST", route(2), R"(["0"])"), 200);
    EXPECT_EQ(status(0, "POST", route(1), R"(["0"])"), 404);
    EXPECT_EQ(status(1, "POST", route(1), R"(["0"])"), 400);
    EXPECT_EQ(status(2, "POST", route(1), R"(["0"])"), 200);
    EXPECT_EQ(status(0, "GET", "/eth/v1/beacon/rewards/blocks/25"), 200);
    EXPECT_EQ(status(0, "GET", "/eth/v1/beacon/rewards/blocks/24"), 404);
}

}  // namespace
}  // namespace holdfast::sim
