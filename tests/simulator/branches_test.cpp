// Branches, participation, the inactivity leak, slow and stuck nodes, and incidents, in virtual time.
#include <bit>

#include "simulator/incidents.hpp"
#include "tests/simulator/client.hpp"

namespace holdfast::sim {
namespace {

using std::chrono::milliseconds;

class Branches : public ClientTest {
protected:
    static SimulationOptions with_others() {
        SimulationOptions options = defaults();
        options.config.others = 1984;
        return options;
    }
    Json::Value branch(Json::ArrayIndex number) { return admin_get("/status")["branches"][number]; }
    Json::Value report(Slot slot) { return admin_get("/attestations?slot=" + to_string(slot)); }
    int block_status(std::size_t node, const Block& block) {
        return ask(node, "GET", "/eth/v2/beacon/blocks/" + to_hex(block.root)).status;
    }
    const Block& head_of(std::size_t node) { return simulation->node(node).head(); }
    int sync_bits(std::size_t node) {
        const Object& block = *simulation->desk().signed_block(head_of(node).root);
        int count = 0;
        for (const std::uint8_t byte : block.find({"message", "body", "sync_aggregate", "sync_committee_bits"}).bytes)
            count += std::popcount(byte);
        return count;
    }
    // Virtual time until the node responds, in steps of 10 ms.
    std::int64_t answer_ms(std::size_t node, const std::string& url) {
        const Replies reply = ask_later(simulation->node(node), "GET", url);
        std::int64_t ms = 0;
        for (; !reply->has_value() && ms < 10'000; ms += 10) time.advance(milliseconds{10});
        return ms;
    }
};

TEST_F(Branches, EachJustifiesWithItsOwnAttesters) {
    start(with_others());
    go_to(Slot{23}, 1000);
    command("/branch", R"({"branch":1,"nodes":[2],"participation":80})");
    command("/branch", R"({"participation":20})");
    go_to(Slot{41}, 1000);
    EXPECT_EQ(branch(0)["justified_epoch"], 2);
    EXPECT_EQ(branch(1)["justified_epoch"], 4);
    EXPECT_EQ(data_of(0, Slot{41}), data_of(1, Slot{41}));
    EXPECT_EQ(data_of(2, Slot{41})["source"]["epoch"], "4");
    EXPECT_NE(data_of(2, Slot{41})["target"], data_of(0, Slot{41})["target"]);
    EXPECT_EQ(block_status(0, head_of(2)), 404);
    EXPECT_EQ(block_status(2, head_of(0)), 404);
    EXPECT_EQ(block_status(2, simulation->chain().ancestor(head_of(0), Slot{23})), 200) << "from before the split";
}

TEST_F(Branches, AnAttestationIsIncludedOnlyOnTheBranchOfItsHead) {
    start();
    go_to(Slot{1}, 1000);
    command("/branch", R"({"branch":1,"nodes":[2]})");
    go_to(Slot{2}, 600);
    attest(2, Slot{2});
    go_to(Slot{3}, 600);
    attest(0, Slot{3});
    go_to(Slot{5}, 600);
    EXPECT_EQ(one_line(report(Slot{2})["included"]), "[0,8]");
    EXPECT_EQ(one_line(report(Slot{3})["included"]), "[8,0]");
    const Json::Value signed_data = report(Slot{2})["signed"][0];
    EXPECT_EQ(signed_data["head_branch"], 1);
    EXPECT_EQ(signed_data["target_branch"], 0);
    EXPECT_EQ(signed_data["validators"].size(), 8U);
    EXPECT_EQ(report(Slot{2})["due"].size(), 8U);
    EXPECT_EQ(admin_get("/score?slot=2")["included"], 0) << "the score is that of branch 0";
}

TEST_F(Branches, ANodeSwitchesToAnOlderHeadWithAReorg) {
    start();
    go_to(Slot{2}, 1000);
    command("/branch", R"({"branch":1,"nodes":[1]})");
    command("/branch", R"({"block_percent":0})");
    go_to(Slot{5}, 1000);
    EXPECT_EQ(head_of(1).slot, Slot{5});
    const auto events = listen(1, "chain_reorg");
    command("/branch", R"({"nodes":[1]})");
    time.advance(Duration{0});
    EXPECT_EQ(head_of(1).slot, Slot{2});
    EXPECT_NE(events->text.find(R"("depth":"3")"), std::string::npos) << events->text;
}

TEST_F(Branches, AProposalExtendsTheBranchOfTheNodeThatMadeIt) {
    start(proposing());
    command("/branch", R"({"branch":1,"nodes":[2]})");
    go_to(Slot{1}, 50);
    EXPECT_EQ(propose(2, Slot{1}), 200);
    go_to(Slot{1}, 1000);
    EXPECT_EQ(branch(1)["head_slot"], 1);
    EXPECT_EQ(branch(1)["own_blocks"], 1);
    EXPECT_EQ(branch(0)["head_slot"], 0);
    EXPECT_EQ(head_of(0).slot, Slot{0});
}

TEST_F(Branches, SyncBitsFollowTheStakeFromTheSecondBlock) {
    SimulationOptions options = with_others();
    options.config.sync_seats = 0;
    start(options);
    go_to(Slot{2}, 1000);
    command("/branch", R"({"branch":1,"nodes":[2],"participation":75})");
    command("/branch", R"({"participation":25})");
    go_to(Slot{3}, 1000);
    EXPECT_EQ(sync_bits(2), 32);
    go_to(Slot{4}, 1000);
    EXPECT_EQ(sync_bits(0) + sync_bits(2), 32);
    EXPECT_GT(sync_bits(2), sync_bits(0));
    EXPECT_GT(sync_bits(0), 0);
    command("/chain", R"({"late":5,"ms":1500})");
    go_to(Slot{6}, 1000);
    EXPECT_EQ(sync_bits(0), 0) << "nobody signed the late block";
}

TEST_F(Branches, ADisconnectedNodeGrowsAPrivateBranch_AndLeavesItForAnOlderHeavierHead) {
    start(proposing());
    faults(2, R"({"disconnected":true})");
    EXPECT_EQ(get(2, "/eth/v1/node/peer_count")["data"]["connected"], "0");
    for (const Slot slot : {Slot{1}, Slot{2}, Slot{3}}) {
        go_to(slot, 50);
        EXPECT_EQ(propose(slot == Slot{2} ? 0 : 2, slot), 200);
    }
    go_to(Slot{3}, 1000);
    EXPECT_EQ(head_of(2).slot, Slot{3});
    EXPECT_EQ(head_of(2).parent->slot, Slot{1});
    EXPECT_EQ(head_of(0).parent->slot, Slot{0});
    EXPECT_EQ(block_status(0, head_of(2)), 404);
    EXPECT_EQ(block_status(2, head_of(0)), 404);
    faults(2, "{}");
    EXPECT_EQ(head_of(2).slot, Slot{2});
}

TEST_F(Branches, ABlockOnAnOldParentIsImportedAndOrphaned) {
    start(proposing());
    faults(2, R"({"lag_ms":3000})");
    go_to(Slot{1}, 50);
    EXPECT_EQ(propose(0, Slot{1}), 200);
    go_to(Slot{2}, 50);
    EXPECT_EQ(propose(2, Slot{2}), 200);
    go_to(Slot{2}, 600);
    EXPECT_EQ(head_of(2).slot, Slot{2});
    EXPECT_EQ(head_of(0).slot, Slot{1});
    EXPECT_EQ(block_status(0, head_of(2)), 200);
    go_to(Slot{4}, 0);
    EXPECT_EQ(head_of(2).slot, Slot{1});
    EXPECT_EQ(kinds(Slot{2})["proposal"]["missed"][0]["why"], "orphaned");
}

TEST_F(Branches, InvalidCommandsChangeNothing) {
    start();
    for (const char* body : {R"({"branch":2})", R"({"branch":1,"nodes":[3]})", R"({"branch":1,"participation":101})",
                             R"({"branch":1,"nodes":1})", R"({"branch":1,"speed":1})", R"({"branch":-1})"}) {
        EXPECT_EQ(ask_any(*admin, "POST", "/branch", body).status, 400) << body;
    }
    EXPECT_EQ(admin_get("/status")["branches"].size(), 1U);
    EXPECT_EQ(ask_any(*admin, "POST", "/stall", R"({"node":0})").status, 400);
    EXPECT_EQ(ask_any(*admin, "POST", "/faults", R"({"node":0,"faults":{"path_latency_ms":5}})").status, 400);
}

TEST_F(Branches, ParticipationAlsoLimitsAttestersWithKeys) {
    SimulationOptions options = defaults();
    options.attest_rest = {0, kValidators};
    options.config.participation = 40;
    start(options);
    go_to(Slot{33}, 1000);
    EXPECT_EQ(branch(0)["justified_epoch"], 0);
    command("/branch", R"({"participation":100})");
    go_to(Slot{49}, 1000);
    EXPECT_EQ(branch(0)["justified_epoch"], 5);
}

TEST_F(Branches, TheInactivityLeakRestoresFinality) {
    SimulationOptions options = with_others();
    options.config.participation = 50;
    options.config.leak_speed = 2000;
    start(options);
    go_to(Slot{57}, 1000);
    EXPECT_EQ(branch(0)["justified_epoch"], 0);
    EXPECT_EQ(branch(0)["leaking"], true);
    go_to(Slot{105}, 1000);
    EXPECT_EQ(branch(0)["justified_epoch"], 12);
    EXPECT_EQ(branch(0)["leaking"], false);
}

TEST_F(Branches, AStuckNodeHasNoLaterBlocksUntilItIsHealed) {
    start();
    go_to(Slot{2}, 1000);
    faults(1, R"({"stuck":true})");
    go_to(Slot{5}, 1000);
    EXPECT_EQ(head_of(1).slot, Slot{2});
    EXPECT_EQ(block_status(1, head_of(0)), 404);
    EXPECT_EQ(get(1, "/eth/v1/node/syncing")["data"]["sync_distance"], "3");
    attest(1, Slot{5});
    EXPECT_EQ(report(Slot{5})["signed"][0]["head_lag"], 3);
    faults(1, R"({"stuck":true,"zero_sync_distance":true})");
    EXPECT_EQ(get(1, "/eth/v1/node/syncing")["data"]["sync_distance"], "0");
    faults(1, "{}");
    EXPECT_EQ(block_status(1, head_of(0)), 200);
}

TEST_F(Branches, ASyncingNodeStillServesDuties) {
    start();
    go_to(Slot{2}, 1000);
    faults(1, R"({"syncing":true})");
    EXPECT_EQ(get(1, "/eth/v1/node/syncing")["data"]["is_syncing"], true);
    EXPECT_EQ(ask(1, "GET", "/eth/v1/node/health").status, 206);
    EXPECT_EQ(data_of(1, Slot{2}), data_of(0, Slot{2}));
}

TEST_F(Branches, LatencyAppliesByPath) {
    start();
    faults(0, R"({"latency_ms":100,"path_latency_ms":{"/syncing":700}})");
    EXPECT_EQ(answer_ms(0, "/eth/v1/node/syncing"), 800);
    EXPECT_EQ(answer_ms(0, "/eth/v1/node/version"), 100);
    faults(0, R"({"latency_ms":100,"latency_max_ms":900})");
    std::set<std::int64_t> latencies;
    for (int i = 0; i < 10; ++i) latencies.insert(answer_ms(0, "/eth/v1/node/version"));
    EXPECT_GT(latencies.size(), 5U);
    EXPECT_GE(*latencies.begin(), 100);
    EXPECT_LE(*latencies.rbegin(), 900);
}

TEST_F(Branches, AStallDelaysResponsesAndImports) {
    start();
    go_to(Slot{1}, 1500);
    command("/stall", R"({"node":0,"ms":1500})");
    go_to(Slot{2}, 600);
    EXPECT_EQ(head_of(0).slot, Slot{1});
    EXPECT_EQ(head_of(1).slot, Slot{2});
    EXPECT_EQ(answer_ms(0, "/eth/v1/node/version"), 400);
    EXPECT_EQ(head_of(0).slot, Slot{2});
}

TEST_F(Branches, HoleskyJustifiesTheInvalidBranchAndRecovers) {
    SimulationOptions options = with_others();
    options.config.start_slot = Slot{802};
    const Incident incident = prepare_incident("holesky-2025", false, options).value();
    start(options);
    tasks.spawn("incident", play_incident(incident, *simulation, clock));
    const Json::Value phases = to_json(incident, config())["phases"];
    EXPECT_EQ(phases[0]["first_slot"].asUInt64(), 806U);
    go_to(Slot{817}, 1000);
    EXPECT_EQ(head_of(2).branch, 1U);
    EXPECT_EQ(branch(1)["justified_epoch"], 101);
    EXPECT_LT(branch(0)["justified_epoch"].asUInt64(), 101U);
    go_to(Slot{phases[3]["first_slot"].asUInt64()}, 1000);
    EXPECT_EQ(&head_of(2), &simulation->head());
}

TEST(Incidents, AllEndWithAttestationsAfterOneKill) {
    for (const std::string& name : incident_names()) {
        SimulationOptions options;
        const Incident incident = prepare_incident(name, true, options).value();
        EXPECT_EQ(std::ranges::count_if(incident.phases, &IncidentPhase::kills_active), 1) << name;
        EXPECT_EQ(incident.phases.back().expectation, Expectation::kAllSlots) << name;
    }
    SimulationOptions options;
    EXPECT_FALSE(prepare_incident("june-2021", false, options));
}

}  // namespace
}  // namespace holdfast::sim
