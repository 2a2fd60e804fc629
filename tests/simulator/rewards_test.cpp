// Goal: simulated nodes pay for what the chain included, and differ in ideal rewards and pruned states as the real clients do.
#include <gtest/gtest.h>

#include <cstdlib>
#include <string>
#include <vector>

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
    std::int64_t balance(std::uint64_t index) {
        const std::string path = "/eth/v1/beacon/states/head/validators?id=" + std::to_string(index);
        return std::stoll(get(0, path)["data"][0]["balance"].asString());
    }
    static std::int64_t amount(const Json::Value& value) { return value.isNull() ? 0 : std::stoll(value.asString()); }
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

TEST_F(SimRewards, ACheckpointSyncedNodeHasNoEarlierRewards) {
    start_chain("prysm,prysm,prysm");
    go_to(Slot{41}, 400);
    command("/faults", R"({"node":1,"faults":{"checkpoint_slot":32}})");
    EXPECT_EQ(status(0, "POST", route(2), R"(["0"])"), 200);
    EXPECT_EQ(status(1, "POST", route(2), R"(["0"])"), 404);
    EXPECT_EQ(status(1, "POST", route(3), R"(["0"])"), 200);
}

TEST_F(SimRewards, BalancesChangeByWhatTheRewardsRoutesReport) {
    start_chain("prysm,prysm,prysm");
    go_to(Slot{23}, 1000);
    std::vector<std::int64_t> expected;
    for (std::uint64_t index = 0; index < kValidators; ++index) expected.push_back(balance(index));
    go_to(Slot{25}, 1000);
    for (std::uint64_t index = 0; index < kValidators; ++index) {
        const std::string body = "[\"" + std::to_string(index) + "\"]";
        const Json::Value row = parsed(ask(0, "POST", route(1), body).body)["data"]["total_rewards"][0];
        for (const char* field : {"source", "target", "head", "inactivity"}) expected[index] += amount(row[field]);
        for (const std::string slot : {"24", "25"}) {
            const std::string path = "/eth/v1/beacon/rewards/sync_committee/" + slot;
            expected[index] += amount(parsed(ask(0, "POST", path, body).body)["data"][0]["reward"]);
        }
        EXPECT_EQ(balance(index), expected[index]) << index;
    }
    EXPECT_GT(balance(0), 32'000'000'000);
    EXPECT_LT(balance(63), 32'000'000'000);
}

TEST_F(SimRewards, ATopUpWaitsInTheQueueAndASweepWithdrawsIt) {
    start_chain("prysm,prysm,prysm");
    go_to(Slot{9}, 1000);
    command("/validator", R"({"top_up":0,"gwei":1000000000})");
    go_to(Slot{23}, 1000);
    EXPECT_EQ(get(0, "/eth/v1/beacon/states/head/pending_deposits")["data"][0]["amount"], "1000000000");
    EXPECT_LT(balance(0), 32'100'000'000);
    go_to(Slot{24}, 1000);
    EXPECT_TRUE(get(0, "/eth/v1/beacon/states/head/pending_deposits")["data"].empty());
    EXPECT_GT(balance(0), 33'000'000'000);
    command("/validator", R"({"sweep":0})");
    go_to(Slot{32}, 1000);
    EXPECT_LT(std::abs(balance(0) - 32'000'000'000), 100'000) << "only this block's sync committee reward may remain";
}

}  // namespace
}  // namespace holdfast::sim
