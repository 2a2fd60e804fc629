#include "protector/recovery/bootstrap_rules.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <array>

namespace holdfast::protector {
namespace {

using Peer = PeerReport::State;
using BootstrapStep = BootstrapDecision::Step;

BootstrapDecision decision_for(LocalData local, const std::vector<Peer>& states) {
    std::vector<PeerReport> peers;
    peers.reserve(states.size());
    for (const Peer state : states) peers.push_back({"p" + std::to_string(peers.size() + 2), state, "connection refused"});
    return decide_bootstrap(local, peers);
}

BootstrapStep step_for(const std::vector<Peer>& states) { return decision_for(LocalData::kNone, states).step; }

TEST(BootstrapRules, AllMembersWithoutHistory_AreANewCluster) {
    EXPECT_EQ(step_for({Peer::kEmpty, Peer::kEmpty}), BootstrapStep::kCreate);
    EXPECT_EQ(step_for({}), BootstrapStep::kCreate);
    // This member crashed while the others created theirs.
    EXPECT_EQ(step_for({Peer::kUnused, Peer::kEmpty}), BootstrapStep::kCreate);
}

TEST(BootstrapRules, AnEmptyMajority_WaitsForTheLastMember) {
    const BootstrapDecision decision = decision_for(LocalData::kNone, {Peer::kEmpty, Peer::kUnused, Peer::kUnknown});
    EXPECT_EQ(decision.step, BootstrapStep::kWait);
    EXPECT_THAT(decision.reason, testing::EndsWith("(p4: connection refused)"));
}

TEST(BootstrapRules, OneMemberWithHistory_MeansARejoin) {
    EXPECT_EQ(step_for({Peer::kEmpty, Peer::kHistory}), BootstrapStep::kRejoin);
    EXPECT_EQ(step_for({Peer::kUnknown, Peer::kHistory}), BootstrapStep::kRejoin);
}

TEST(BootstrapRules, AMemberThatWaitedWhileTheClusterWasCreated_NeedsNoRejoin) {
    EXPECT_EQ(step_for({Peer::kHistory, Peer::kFounder, Peer::kUnknown}), BootstrapStep::kCreate);
}

TEST(BootstrapRules, LocalData_TakesPrecedenceOverPeers) {
    constexpr std::array kAll{Peer::kUnknown, Peer::kEmpty, Peer::kUnused, Peer::kHistory, Peer::kFounder};
    for (const Peer one : kAll) {
        for (const Peer other : kAll) {
            EXPECT_EQ(decision_for(LocalData::kDatabase, {one, other}).step, BootstrapStep::kOpen);
            EXPECT_EQ(decision_for(LocalData::kLost, {one, other}).step, BootstrapStep::kRejoin);
        }
    }
    EXPECT_EQ(decision_for(LocalData::kLost, {}).step, BootstrapStep::kWait);
}

TEST(BootstrapRules, EverySignOfUse_IsHistory) {
    protection::StatusAnswer unused;
    unused.state = "rejoining";
    unused.position = {1, 1};
    unused.floor = {Epoch{7}, Slot{230}};
    EXPECT_FALSE(shows_history(unused));
    std::vector<protection::StatusAnswer> used(5, unused);
    used[0].validators = 1;
    used[1].tenure.generation = 1;
    used[2].position.incarnation = 2;
    used[3].change = "waits for p3";
    used[4].state = "stale";
    for (const protection::StatusAnswer& status : used) EXPECT_TRUE(shows_history(status));
}

TEST(BootstrapRules, ANewDatabase_RefusesEverythingALostOneMayHaveApproved) {
    const std::chrono::seconds slot{12};
    const protection::ChainIdentity chain{WallTime{std::chrono::seconds{1000}}, {}, slot, 32};
    const auto floor_at = [&](int number) { return new_cluster_plan(chain, chain.genesis_time + number * slot).floor; };
    EXPECT_EQ(floor_at(3210), (protection::Floor{Epoch{100}, Slot{3211}}));
    EXPECT_EQ(floor_at(3231), (protection::Floor{Epoch{101}, Slot{3232}}));
    EXPECT_EQ(floor_at(0), (protection::Floor{Epoch{1}, Slot{1}}));
    EXPECT_EQ(floor_at(-2), protection::Floor{});
}

}  // namespace
}  // namespace holdfast::protector
