// Voluntary exits on the simulated chain, as defined in consensus-specs.
#include "tests/simulator/sim_fixture.hpp"

namespace holdfast::sim {
namespace {

constexpr const char* kPool = "/eth/v1/beacon/pool/voluntary_exits";

class ExitsTest : public SimTest {
protected:
    static constexpr std::size_t kCapella = 3;
    static constexpr std::size_t kElectra = 5;

    // `fork` is the index in forks_of() of the fork version to sign with.
    std::string signed_exit(std::uint64_t validator, std::uint64_t epoch, std::size_t fork = kCapella) {
        const ChainConfig& config = simulation->options().config;
        const ethereum::VoluntaryExit exit{Epoch{epoch}, ValidatorIndex{validator}};
        const Root root =
            signing_root_of(root_of(exit), Purpose::kExit, forks_of(config)[fork].version, genesis_validators_root_of(config));
        return R"({"message":{"epoch":")" + std::to_string(epoch) + R"(","validator_index":")" + std::to_string(validator) +
               R"("},"signature":")" + to_hex(sign(interop_secret(validator), root)) + "\"}";
    }

    void refused(const std::string& why, const std::string& exit) {
        const net::HttpResponse response = ask(0, "POST", kPool, exit);
        EXPECT_EQ(response.status, 400);
        EXPECT_NE(response.body.find(why), std::string::npos) << response.body;
    }

    Json::Value validator(std::uint64_t index) {
        return get(0, "/eth/v1/beacon/states/head/validators?id=" + std::to_string(index))["data"][0];
    }
};

TEST_F(ExitsTest, ExitIsIncludedAndDutiesEndAtTheExitEpoch) {
    start();
    go_to(Slot{17}, 1000);
    EXPECT_EQ(validator(5)["status"].asString(), "active_ongoing");
    EXPECT_EQ(ask(0, "POST", kPool, signed_exit(5, 2)).status, 200);
    EXPECT_EQ(get(1, kPool)["data"][0]["message"]["validator_index"].asString(), "5") << "the exit is gossiped to all nodes";
    go_to(Slot{18}, 1000);
    EXPECT_EQ(get(0, kPool)["data"].size(), 0U);
    const Json::Value block = get(0, "/eth/v2/beacon/blocks/18")["data"]["message"]["body"]["voluntary_exits"];
    ASSERT_EQ(block.size(), 1U);
    EXPECT_EQ(block[0]["message"]["validator_index"].asString(), "5");
    EXPECT_EQ(validator(5)["status"].asString(), "active_exiting");
    EXPECT_EQ(validator(5)["validator"]["exit_epoch"].asString(), "7") << "2 + 1 + MAX_SEED_LOOKAHEAD";
    EXPECT_EQ(validator(5)["validator"]["withdrawable_epoch"].asString(), "263");
    refused("already initiated exit", signed_exit(5, 2));
    go_to(Slot{50}, 1000);
    EXPECT_FALSE(duty(0, 5, Epoch{6}).isNull());
    EXPECT_TRUE(duty(0, 5, Epoch{7}).isNull());
    EXPECT_FALSE(duty(0, 6, Epoch{7}).isNull());
    go_to(Slot{56}, 1000);
    EXPECT_EQ(validator(5)["status"].asString(), "exited_unslashed");
    refused("not active", signed_exit(5, 2));
}

TEST_F(ExitsTest, InvalidExitsAreRejected) {
    start();
    go_to(Slot{15}, 1000);
    refused("not been active long enough", signed_exit(5, 1));
    go_to(Slot{16}, 1000);
    refused("invalid voluntary exit signature", signed_exit(5, 2, kElectra));
    refused("epoch is in the future", signed_exit(5, 3));
    refused("out of range", signed_exit(kValidators, 2));
    refused("Could not decode", R"({"message":{"epoch":2}})");
    command("/withdraw", R"({"validator":6})");
    refused("pending partial withdrawals", signed_exit(6, 2));
    EXPECT_EQ(get(0, "/eth/v1/beacon/states/head/pending_partial_withdrawals")["data"][0]["validator_index"].asString(), "6");
    command("/slash", R"({"validator":7})");
    refused("already initiated exit", signed_exit(7, 2));
    EXPECT_EQ(ask(0, "POST", kPool, signed_exit(5, 2)).status, 200);
    EXPECT_EQ(ask(1, "POST", kPool, signed_exit(5, 2)).status, 200) << "gossip ignores duplicates";
}

TEST_F(ExitsTest, ChurnLimitSpreadsExitsOverEpochs) {
    const ChainConfig config = defaults().config;
    ExitQueue queue;
    for (std::uint64_t validator = 0; validator < 5; ++validator) queue.initiate(config, validator, Epoch{2});
    const std::map<std::uint64_t, Epoch> expected{{0, Epoch{7}}, {1, Epoch{7}}, {2, Epoch{8}}, {3, Epoch{8}}, {4, Epoch{9}}};
    EXPECT_EQ(queue.exits, expected) << "64 ETH per epoch";
}

}  // namespace
}  // namespace holdfast::sim
