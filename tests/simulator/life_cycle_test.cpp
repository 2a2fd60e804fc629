// Deposits, activations, consolidations and requested exits, as a node's Beacon API shows them.
#include "simulator/options.hpp"
#include "tests/simulator/sim_fixture.hpp"

namespace holdfast::sim {
namespace {

class LifeCycleTest : public SimTest {
protected:
    static constexpr std::uint32_t kUndeposited = 1;
    static constexpr std::uint32_t kQueued = 2;
    static constexpr std::uint32_t kExited = 3;

    void start_with(std::uint64_t participation = 100) {
        SimulationOptions options = defaults();
        options.config.undeposited = {kUndeposited, 1};
        options.config.queued = {kQueued, 1};
        options.config.exited = {kExited, 1};
        options.config.sync_seats = 8;
        options.config.participation = participation;
        options.attest_rest = {0, kValidators};
        start(options);
    }

    void go_to_epoch(std::uint64_t epoch) { go_to(Slot{epoch * 8}, 1000); }
    Json::Value state(const std::string& what, std::size_t node = 0) {
        return get(node, "/eth/v1/beacon/states/head/" + what)["data"];
    }
    Json::Value entry(std::uint32_t index) { return state("validators?id=" + std::to_string(index))[0]; }
    std::string status(std::uint32_t index) { return entry(index)["status"].asString(); }
    bool attests(std::uint32_t index, std::uint64_t epoch) { return !duty(0, index, Epoch{epoch}).isNull(); }
    bool has_seat(std::uint32_t index, std::uint64_t epoch) {
        const std::string path = "/eth/v1/validator/duties/sync/" + std::to_string(epoch);
        const net::HttpResponse response = ask(0, "POST", path, "[\"" + std::to_string(index) + "\"]");
        EXPECT_EQ(response.status, 200);
        return !parsed(response.body)["data"].empty();
    }
};

TEST_F(LifeCycleTest, QueuedDepositHasNoIndex) {
    start_with();
    go_to_epoch(1);
    command("/validator", R"({"deposit":1})");
    EXPECT_EQ(state("pending_deposits").size(), 1U) << "the request is not in a block yet";
    go_to_epoch(2);
    const Json::Value queue = state("pending_deposits");
    ASSERT_EQ(queue.size(), 2U);
    EXPECT_EQ(queue[0]["pubkey"].asString(), to_hex(keys().key(kQueued)));
    EXPECT_EQ(queue[1]["slot"].asString(), "9");
    EXPECT_EQ(queue[1]["amount"].asString(), "32000000000");
    EXPECT_EQ(state("validators").size(), kValidators - 2);
    EXPECT_EQ(ask(0, "GET", "/eth/v1/beacon/states/head/validators/" + to_hex(keys().key(kQueued))).status, 404);
    EXPECT_EQ(ask(0, "POST", "/eth/v1/validator/duties/attester/2", R"(["2"])").status, 400);
}

TEST_F(LifeCycleTest, ActivationFollowsFinality) {
    start_with();
    go_to_epoch(2);
    command("/validator", R"({"activate":2})");
    go_to_epoch(3);
    EXPECT_TRUE(state("pending_deposits").empty());
    EXPECT_EQ(status(kQueued), "pending_initialized");
    go_to_epoch(5);
    EXPECT_EQ(status(kQueued), "pending_queued");
    EXPECT_EQ(entry(kQueued)["validator"]["activation_eligibility_epoch"].asString(), "4");
    EXPECT_EQ(entry(kQueued)["validator"]["activation_epoch"].asString(), to_string(kFarFutureEpoch));
    go_to_epoch(6);
    EXPECT_EQ(entry(kQueued)["validator"]["activation_epoch"].asString(), "10");
    go_to_epoch(9);
    EXPECT_FALSE(attests(kQueued, 9));
    EXPECT_TRUE(attests(kQueued, 10));
    go_to_epoch(10);
    EXPECT_EQ(status(kQueued), "active_ongoing");
    EXPECT_FALSE(has_seat(kQueued, 16)) << "that committee was drawn in epoch 8";
}

TEST_F(LifeCycleTest, WithoutFinalityOnlyAGivenEpochActivates) {
    start_with(50);
    command("/validator", R"({"deposit":1})");
    command("/validator", R"({"activate":1,"epoch":2})");
    command("/validator", R"({"activate":2})");
    go_to_epoch(2);
    EXPECT_EQ(status(kUndeposited), "active_ongoing");
    go_to_epoch(9);
    EXPECT_EQ(status(kQueued), "pending_queued");
}

TEST_F(LifeCycleTest, ExitedValidatorKeepsTheSeatsThatWereDrawn) {
    start_with();
    go_to_epoch(1);
    EXPECT_EQ(status(kExited), "exited_unslashed");
    EXPECT_FALSE(attests(kExited, 1) || has_seat(kExited, 1));
    faults(1, R"({"stuck":true})");
    command("/validator", R"({"exit":5})");
    go_to_epoch(5);
    EXPECT_EQ(status(5), "active_exiting");
    EXPECT_EQ(state("validators/5", 1)["status"].asString(), "active_ongoing") << "the stuck node has not seen the request";
    EXPECT_TRUE(attests(5, 5));
    EXPECT_FALSE(attests(5, 6));
    go_to_epoch(8);
    EXPECT_EQ(status(5), "exited_unslashed");
    EXPECT_TRUE(has_seat(5, 15));
    EXPECT_FALSE(has_seat(5, 16));
}

TEST_F(LifeCycleTest, ConsolidationMovesTheBalanceOnceItIsWithdrawable) {
    start_with();
    command("/validator", R"({"consolidate":5,"target":6,"epoch":2})");
    go_to_epoch(2);
    EXPECT_EQ(state("pending_consolidations"), parsed(R"([{"source_index":"5","target_index":"6"}])"));
    EXPECT_EQ(status(5), "exited_unslashed");
    EXPECT_TRUE(entry(6)["validator"]["withdrawal_credentials"].asString().starts_with("0x02"));
    const LifeCycle& life = simulation->chain().life();
    const Slot moved = simulation->options().config.first_slot(Epoch{258});
    EXPECT_EQ(life.facts(6, moved - 1, {}, false).balance_eth, 32U);
    EXPECT_EQ(life.facts(6, moved, {}, false).balance_eth, 64U);
    EXPECT_EQ(life.facts(5, moved, {}, false).status, "withdrawal_done");
    EXPECT_EQ(life.facts(kExited, moved, {}, false).status, "withdrawal_possible");
    EXPECT_TRUE(life.pending_consolidations(moved).empty());
}

TEST_F(LifeCycleTest, ImpossibleRequestsChangeNothing) {
    start_with();
    for (const char* body :
         {R"({"deposit":2})", R"({"activate":1})", R"({"activate":5})", R"({"exit":2})", R"({"exit":3})", R"({"exit":64})",
          R"({"exit":5,"epoch":1})", R"({"exit":"5"})", R"({"exit":5,"when":9})", R"({"consolidate":5})",
          R"({"consolidate":5,"target":5})", R"({"consolidate":5,"target":3})", "{}"})
        EXPECT_EQ(ask_any(*admin, "POST", "/validator", body).status, 400) << body;
    go_to_epoch(1);
    EXPECT_EQ(state("validators?status=active_ongoing").size(), kValidators - 3);
}

TEST(LifeCycleOptions, RangesCountFromTheFirstKeyAndMustNotOverlap) {
    const auto with_exited = [](const char* range) {
        const std::array words{"holdfast-sim", "--profile", "mainnet", "--queued", "1:2", "--exited", range};
        return parse_options(static_cast<int>(words.size()), words.data()).options;
    };
    const ChainConfig config = with_exited("3:1").value().simulation.config;
    EXPECT_EQ(config.queued.first, config.first_index + 1);
    EXPECT_EQ(config.exited.end(), config.first_index + 4);
    EXPECT_FALSE(with_exited("2:1"));
}

}  // namespace
}  // namespace holdfast::sim
