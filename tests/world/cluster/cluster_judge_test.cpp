// Goal: each property of a cluster can fail, and holds where the fault model allows a miss. Method: recordings written out
// here, without running any program.
#include "tests/world/cluster/cluster_judge.hpp"

#include <gtest/gtest.h>

#include <algorithm>
#include <set>

#include "tests/world/generator.hpp"

namespace holdfast::world {
namespace {

class ClusterJudgeTest : public ::testing::Test {
public:
    Recording recording;

    // The cluster has four peers unless `text` overrides that.
    [[nodiscard]] std::string verdict(const std::string& text) const {
        const std::optional<Scenario> scenario = parse_scenario("peers=4 " + text);
        return scenario ? kind_of(judge_cluster(*scenario, recording).violation) : "malformed";
    }
    // The peer's beacon node has confirmed the source.
    void sign(std::size_t peer, std::uint64_t slot, std::uint64_t source) {
        const Time time = start_of(slot);
        recording.confirmations.push_back({time, peer, source});
        recording.partial_attestations.push_back(
            {time, peer, 0, slot, source, slot / kSlotsPerEpoch, slot, false, false, source});
    }
    void miss_attestation(std::uint64_t slot) {
        recording.duties.push_back({slot, 0, false, false, 3});
        recording.block_slots.push_back(slot + 1);
    }
    void miss_block(std::uint64_t slot) { recording.duties.push_back({slot, 0, true, false, 0}); }
};

constexpr const char* kAttestationMissed = "available: feasible attestation missed";
constexpr const char* kBlockMissed = "available: feasible block missed";

TEST_F(ClusterJudgeTest, PartialSignatures_MustNotBeSlashableForOnePeer) {
    sign(0, 41, 4);
    sign(1, 42, 4);
    EXPECT_EQ(verdict(""), "");
    sign(1, 43, 4);
    EXPECT_EQ(verdict(""), "safe: slashable attestations");
    recording = {};
    recording.partial_blocks = {{{}, 0, 0, 40, 1, 1, false}, {{}, 1, 0, 40, 2, 1, false}};
    EXPECT_EQ(verdict(""), "");
    recording.partial_blocks[1].instance = 0;
    EXPECT_EQ(verdict(""), "safe: slashable blocks");
}

TEST_F(ClusterJudgeTest, CompleteSignatures_MustNotBeSlashable) {
    sign(0, 41, 4);
    sign(1, 42, 4);
    recording.attestations = recording.partial_attestations;
    EXPECT_EQ(verdict(""), "safe: slashable attestations");
}

TEST_F(ClusterJudgeTest, Signatures_MustBeValidAndOfKnownMessages) {
    sign(0, 41, 4);
    recording.attestations = recording.partial_attestations;
    EXPECT_EQ(verdict(""), "");
    recording.partial_attestations.clear();
    EXPECT_EQ(verdict(""), "safe: published without partial signatures");
    recording.invalid_signatures = {{start_of(41), 0}};
    EXPECT_EQ(verdict(""), "safe: invalid signature published");
    recording.unknown_partials = {{start_of(41), 0}};
    EXPECT_EQ(verdict(""), "safe: unknown message signed");
}

TEST_F(ClusterJudgeTest, Source_MustBeConfirmedByThePeersOwnNodeBeforehand) {
    sign(2, 41, 4);
    EXPECT_EQ(verdict(""), "");
    for (const Recording::Confirmation& other :
         {Recording::Confirmation{start_of(41), 1, 4}, {start_of(41), 2, 3}, {start_of(42), 2, 4}}) {
        recording.confirmations.assign(1, other);
        EXPECT_EQ(verdict(""), "safe: unconfirmed source signed");
    }
}

TEST_F(ClusterJudgeTest, OnePartialSignature_OfAWrongFeeRecipientFails) {
    recording.partial_blocks = {{{}, 0, 0, 40, 1, Scenario::fee_recipient(0), true}};
    EXPECT_EQ(verdict("builder=1"), "");
    EXPECT_EQ(verdict(""), "paid: unwanted builder");
    recording.partial_blocks = {{{}, 0, 0, 40, 1, kWrongFeeRecipient, false}};
    EXPECT_EQ(verdict("wrong-recipient:15@36+9"), "paid: wrong fee recipient");
}

TEST_F(ClusterJudgeTest, OnlyAByzantinePeer_MayBeAccused) {
    recording.accusations = {{start_of(40), 0, 3, "unreadable"}};
    EXPECT_EQ(verdict("padding:8@36+2"), "");
    EXPECT_EQ(verdict("padding:4@36+9"), "fair: honest peer accused");
    EXPECT_EQ(verdict("padding:8@41+9"), "fair: honest peer accused");
    EXPECT_EQ(verdict("kill:8@36+2"), "fair: honest peer accused");
}

TEST_F(ClusterJudgeTest, Attestation_IsFeasibleWithAThresholdOfHealthyPeers) {
    miss_attestation(40);
    EXPECT_EQ(verdict(""), kAttestationMissed);
    for (const char* fault : {"kill:1@38+9", "stuck:1@38+9", "split:1@38+9x50", "protector-down:1@38+9", "garbage:1@38+9"}) {
        EXPECT_EQ(verdict(fault), kAttestationMissed) << fault;
        EXPECT_EQ(verdict(std::string{fault} + " freeze:2@38+9"), "") << fault;
    }
    EXPECT_EQ(verdict("primary-nodes=3 node-down:585@38+9"), kAttestationMissed) << "each peer has two of three";
    EXPECT_EQ(verdict("no-publish:7@38+9"), kAttestationMissed);
    EXPECT_EQ(verdict("no-publish:15@38+9"), "");
}

TEST_F(ClusterJudgeTest, CutLink_ExcusesNothingWhileAnHonestPeerRelays) {
    miss_attestation(40);
    EXPECT_EQ(verdict("kill:8@38+9 cut-peers:1@38+9x2"), kAttestationMissed);
    EXPECT_EQ(verdict("silence:8@38+9x1 cut-peers:1@38+9x6"), "");
    EXPECT_EQ(verdict("cut-peers:3@38+9x12"), "");
}

TEST_F(ClusterJudgeTest, Share_IsLockedOutByAnAbandonedBranch) {
    miss_attestation(48);
    recording.approval_requests = {{start_of(41), 0, 0, 41, 4, 5, 0, true, true}};
    EXPECT_EQ(verdict(""), kAttestationMissed);
    recording.approval_requests.push_back({start_of(41), 1, 0, 41, 4, 5, 0, true, true});
    EXPECT_EQ(verdict(""), "");
}

TEST_F(ClusterJudgeTest, PeerWithOneForkedBeaconNode_MayFollowItTwice) {
    const auto follow = [this](std::uint64_t slot) {
        sign(1, slot, 3);
        recording.partial_attestations.back().key = slot;
        recording.partial_attestations.back().abandoned = true;
    };
    miss_attestation(40);
    EXPECT_EQ(verdict("primary-nodes=3 split:15@36+9x50"), kAttestationMissed);
    follow(39);
    follow(40);
    EXPECT_EQ(verdict("primary-nodes=3 split:15@36+9x50"), "");
    EXPECT_EQ(verdict("primary-nodes=3 split:7@36+9x50"), kAttestationMissed) << "it followed a peer";
    follow(38);
    EXPECT_EQ(verdict("primary-nodes=3 split:15@36+9x50"), kAttestationMissed);
}

TEST_F(ClusterJudgeTest, Block_IsFeasibleWithOneBuilderOfARightBlockAndOnePublisher) {
    miss_block(40);
    EXPECT_EQ(verdict("wrong-recipient:7@38+9 no-publish:14@38+9"), kBlockMissed);
    EXPECT_EQ(verdict("wrong-recipient:15@38+9"), "");
}

TEST_F(ClusterJudgeTest, SignedLocalBlock_MayBeLostWithItsLeader) {
    miss_block(40);
    recording.partial_blocks = {{{}, 0, 0, 40, 1, 1, false, 3}};
    EXPECT_EQ(verdict("kill:8@40.1+9"), "");
    EXPECT_EQ(verdict("kill:4@40.1+9"), kBlockMissed);
    recording.partial_blocks[0].from_builder = true;
    EXPECT_EQ(verdict("builder=1 kill:8@40.1+9"), kBlockMissed);
}

TEST_F(ClusterJudgeTest, RunOfMisses_MustShowInTheHealthOfEachRunningPeer) {
    for (std::uint64_t slot = 40; slot < 43; ++slot) miss_attestation(slot);
    EXPECT_EQ(verdict("kill:3@38+9"), "");
    miss_attestation(43);
    recording.health = {{start_of(44), 2, "cluster_nodes"}};
    EXPECT_EQ(verdict("kill:3@38+9"), "honest: health hides misses");
    recording.health.push_back({start_of(45), 3, "cluster_nodes"});
    EXPECT_EQ(verdict("kill:3@38+9"), "");
}

TEST_F(ClusterJudgeTest, PeersWithOnlyStuckNodes_MustReportMissesOnceTheGapIsLong) {
    for (std::uint64_t slot = 40; slot < 44; ++slot) miss_attestation(slot);
    EXPECT_EQ(verdict("stuck:15@38.5+12"), "");
    EXPECT_EQ(verdict("stuck:7@38.5+12"), "honest: health hides misses");
    for (std::uint64_t slot = 44; slot < 47; ++slot) miss_attestation(slot);
    EXPECT_EQ(verdict("stuck:15@38.5+12"), "honest: health hides misses");
}

TEST_F(ClusterJudgeTest, DutiesAndHealth_MustRecover) {
    recording.health = {{start_of(55), 2, "cluster_nodes"}};
    EXPECT_EQ(verdict("kill:3@38+9"), "");
    EXPECT_EQ(verdict(""), "honest: unhealthy without a fault");
    recording.health[0].time = start_of(56);
    EXPECT_EQ(verdict("kill:3@38+9"), "recovers: unhealthy after the faults");
    recording.health[0].problems = "proposals: the last 2 proposals failed";
    EXPECT_EQ(verdict("kill:3@38+9"), "");
    recording.duties.push_back({49, 0, true, true, 0});
    EXPECT_EQ(verdict("kill:3@38+9"), "recovers: unhealthy after the faults");
    miss_attestation(49);
    EXPECT_EQ(verdict("kill:3@38+9"), "recovers: feasible attestation missed");
}

TEST(ClusterScenarios, CoverAllSizesAndFaultsWithinTheFaultModel) {
    std::set<std::uint64_t> sizes;
    std::set<FaultKind> kinds;
    for (std::uint64_t seed = 1; seed <= 2000; ++seed) {
        const Scenario drawn = generate_cluster(seed);
        const Scenario parsed = parse_scenario(to_text(drawn)).value_or(Scenario{});
        ASSERT_EQ(why_invalid(drawn), "") << to_text(drawn);
        ASSERT_EQ(to_text(parsed), to_text(drawn));
        ASSERT_TRUE(std::ranges::equal(parsed.faults, drawn.faults, {}, &Fault::end, &Fault::end)) << to_text(drawn);
        sizes.insert(drawn.peers);
        for (const Fault& fault : drawn.faults) kinds.insert(fault.kind);
    }
    EXPECT_EQ(sizes, (std::set<std::uint64_t>{3, 4, 5, 6, 7}));
    for (auto kind = static_cast<std::size_t>(FaultKind::kWrongRecipient); kind < kFaultKinds; ++kind) {
        EXPECT_TRUE(kinds.contains(static_cast<FaultKind>(kind))) << name_of(static_cast<FaultKind>(kind));
    }
}

TEST(ClusterScenarios, RejectFaultsOutsideTheFaultModel) {
    for (const char* text : {"peers=3 garbage:1@40+1", "peers=6 garbage:1@40+1 replays:2@50+1", "padding:1@40+1",
                             "peers=4 halt:0@40+1x1", "peers=4 remote-signer=1"}) {
        EXPECT_NE(why_invalid(parse_scenario(text).value_or(Scenario{})), "") << text;
    }
}

TEST(ClusterScenarios, ShrinkingStaysWithinTheFaultModel) {
    const Scenario large = parse_scenario("peers=7 peer-ms=300 kill:2@35+9 padding:1@36+1").value_or(Scenario{});
    const auto fails = [](const Scenario& one) { return one.byzantine(0); };
    EXPECT_EQ(to_text(shrink(large, fails)), "seed=1 peers=4 padding:1@36+1");
}

}  // namespace
}  // namespace holdfast::world
