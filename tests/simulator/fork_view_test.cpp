// Per-node fork schedules, and the behaviour of nodes that were not upgraded.
#include "tests/simulator/client.hpp"

namespace holdfast::sim {
namespace {

class Upgrades : public ClientTest {
protected:
    // Gloas from epoch 1 (slot 8) on; nodes 1 and 2 are not upgraded.
    static SimulationOptions half_upgraded() {
        SimulationOptions options = defaults();
        options.config.fulu_epoch = Epoch{0};
        options.config.gloas_epoch = Epoch{1};
        options.not_upgraded = {1, 2};
        return options;
    }
    Json::Value spec(std::size_t node) { return get(node, "/eth/v1/config/spec")["data"]; }
    void restart(std::size_t node, const std::string& forks) {
        command("/restart", R"({"node":)" + std::to_string(node) + R"(,"down_ms":100,"forks":)" + forks + "}");
        time.advance(std::chrono::milliseconds{150});
    }
    bool left_behind(Json::ArrayIndex node) { return admin_get("/status")["nodes"][node]["left_behind"].asBool(); }
};

TEST_F(Upgrades, ConfigSpecReportsOnlyKnownForks) {
    start(half_upgraded());
    EXPECT_EQ(spec(0)["GLOAS_FORK_EPOCH"], "1");
    EXPECT_EQ(get(0, "/eth/v1/config/fork_schedule")["data"].size(), 8U);
    EXPECT_EQ(spec(1)["GLOAS_FORK_EPOCH"], "18446744073709551615");
    EXPECT_EQ(get(1, "/eth/v1/config/fork_schedule")["data"].size(), 7U);
    restart(1, R"({"GLOAS_FORK_EPOCH":null})");
    EXPECT_FALSE(spec(1).isMember("GLOAS_FORK_EPOCH"));
    EXPECT_FALSE(spec(1).isMember("GLOAS_FORK_VERSION"));
    restart(1, R"({"GLOAS_FORK_EPOCH":1,"HEZE_FORK_EPOCH":9})");
    EXPECT_EQ(spec(1)["GLOAS_FORK_EPOCH"], "1");
    EXPECT_EQ(spec(1)["GLOAS_FORK_VERSION"], spec(0)["GLOAS_FORK_VERSION"]);
    EXPECT_EQ(spec(1)["HEZE_FORK_EPOCH"], "9");
    EXPECT_FALSE(spec(0).isMember("HEZE_FORK_EPOCH"));
}

TEST_F(Upgrades, OutdatedNodeStaysOnTheOldChainUntilUpgraded) {
    start(half_upgraded());
    restart(1, R"({"GLOAS_FORK_EPOCH":1})");
    go_to(Slot{7}, 400);
    EXPECT_FALSE(left_behind(2));
    go_to(Slot{9}, 1500);
    EXPECT_EQ(simulation->node(0).head().slot, Slot{9});
    EXPECT_EQ(simulation->node(1).head().slot, Slot{9});
    EXPECT_EQ(simulation->node(2).head().slot, Slot{7});
    EXPECT_TRUE(left_behind(2));
    EXPECT_EQ(get(2, "/eth/v1/node/syncing")["data"]["sync_distance"], "2");
    const Json::Value data = data_of(2, Slot{9});
    EXPECT_EQ(data["beacon_block_root"], to_hex(simulation->node(2).head().root));
    EXPECT_EQ(data["index"], "0") << "the old fork has no payload status";
    restart(2, R"({"GLOAS_FORK_EPOCH":1})");
    EXPECT_EQ(simulation->node(2).head().slot, Slot{9});
    EXPECT_FALSE(left_behind(2));
}

TEST_F(Upgrades, NodeWithAWrongForkEpochStopsFollowing) {
    start(half_upgraded());
    restart(1, R"({"GLOAS_FORK_EPOCH":2})");
    go_to(Slot{17}, 1500);
    EXPECT_EQ(simulation->node(1).head().slot, Slot{7}) << "its blocks of epoch 2 would have other parents";
}

TEST_F(Upgrades, MessagesPostedToAnOutdatedNodeAreLost) {
    start(half_upgraded());
    go_to(Slot{9}, 700);
    std::uint32_t attester = 0;
    while (duty(0, attester, Epoch{1})["slot"] != "9") ++attester;
    Json::Value list;
    list.append(attestation(0, attester, Slot{9}));
    EXPECT_EQ(post(2, list).status, 200);
    EXPECT_TRUE(simulation->ledger().pool().by_slot().empty());
    EXPECT_EQ(post(0, list).status, 200);
    EXPECT_EQ(simulation->ledger().pool().by_slot().size(), 1U);
}

TEST_F(Upgrades, OutdatedNodeProducesBlocksOfTheOldFork) {
    SimulationOptions options = half_upgraded();
    options.config.proposals_of_ours = 1;
    start(options);
    go_to(Slot{8}, 100);
    EXPECT_EQ(get(2, block_url(Slot{8}))["version"], "fulu");
    EXPECT_EQ(ask(0, "GET", block_url(Slot{8})).status, 400);
}

TEST_F(Upgrades, AdminApiRejectsInvalidForkSchedules) {
    start(half_upgraded());
    for (const char* forks :
         {R"({"OSAKA":1})", R"({"GLOAS_FORK_EPOCH":"1"})", "7", R"({"FULU_FORK_EPOCH":5,"GLOAS_FORK_EPOCH":4})"})
        EXPECT_EQ(ask_any(*admin, "POST", "/restart", std::string{R"({"node":1,"forks":)"} + forks + "}").status, 400) << forks;
    EXPECT_EQ(spec(1)["GLOAS_FORK_EPOCH"], "18446744073709551615");
}

TEST_F(Upgrades, SchedulesAreListsOfEpochsAndValues) {
    SimulationOptions options = half_upgraded();
    options.config.blob_schedule = {{Epoch{2}, 15}, {Epoch{4}, 21}};
    options.config.gas_limit_schedule = {{Epoch{3}, 200'000'000}};
    start(options);
    EXPECT_EQ(one_line(spec(0)["BLOB_SCHEDULE"]),
              R"([{"EPOCH":"2","MAX_BLOBS_PER_BLOCK":"15"},{"EPOCH":"4","MAX_BLOBS_PER_BLOCK":"21"}])");
    EXPECT_EQ(one_line(spec(0)["GAS_LIMIT_SCHEDULE"]), R"([{"EPOCH":"3","GAS_LIMIT":"200000000"}])");
}

}  // namespace
}  // namespace holdfast::sim
