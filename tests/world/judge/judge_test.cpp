// The judges report each kind of violation, and accept what the design allows. The recordings are written out here, and no
// program runs. Mutation tests cover the rest.
#include "tests/world/judge/judge.hpp"

#include <gtest/gtest.h>

#include <algorithm>
#include <numeric>

#include "tests/world/judge/lockouts.hpp"

namespace holdfast::world {
namespace {

using namespace std::chrono_literals;

// A pair with one protector and all keys, on a chain with a block in every slot. Each block's id is its slot.
class JudgeTest : public ::testing::Test {
public:
    static constexpr std::uint64_t kLastSlot = 66;
    static constexpr std::uint64_t kInvalidBlock = 1000;
    Recording recording;

    JudgeTest() {
        std::vector<std::uint64_t> keys(Scenario{}.keys);
        std::iota(keys.begin(), keys.end(), 0);
        act(Act::Kind::kProtectorNew, kInstallSlot, 1);
        act(Act::Kind::kStart, kInstallSlot, 3);
        act(Act::Kind::kLoadKeys, kInstallSlot, 3, keys);
        for (std::uint64_t slot = 1; slot <= kLastSlot; ++slot) {
            recording.chain[slot] = {start_of(slot) + 1s, slot, slot - 1, true};
            recording.block_slots.push_back(slot);
            for (const std::size_t instance : {0U, 1U}) recording.views.push_back({slot, instance, {{slot, 3, 0, true, true}}});
        }
    }

    [[nodiscard]] std::string verdict(const std::string& scenario) const {
        return kind_of(judge(parse_scenario(scenario).value_or(Scenario{}), recording).violation);
    }
    void act(Act::Kind kind, std::uint64_t slot, std::uint64_t targets, std::vector<std::uint64_t> keys = {},
             std::uint64_t value = 0) {
        recording.acts.push_back({kind, start_of(slot), start_of(slot), targets, std::move(keys), value});
    }
    std::vector<View::Node>& nodes(std::size_t instance, std::uint64_t slot) {
        return recording.views.at(2 * (slot - 1) + instance).nodes;
    }
    void miss(std::uint64_t first, std::uint64_t count) {
        for (std::uint64_t slot = first; slot < first + count; ++slot)
            recording.duties.push_back({slot, slot % 8, false, false, 3});
    }
    void approve_blocks() {
        for (const Recording::Block& block : recording.blocks)
            recording.received_approvals.push_back({1s, block.instance, "p1", block.slot, {block.key}, true});
    }
    Recording::Attestation& attest(std::uint64_t slot, std::uint64_t source) {
        const std::uint64_t data = recording.attestations.size();
        recording.attestations.push_back({start_of(slot) + 4s, 0, 0, slot, source, slot / kSlotsPerEpoch, data});
        recording.attestations.back().head = slot;
        recording.received_approvals.push_back({1s, 0, "p1", slot / kSlotsPerEpoch, {0, 1}});
        return recording.attestations.back();
    }
};

TEST_F(JudgeTest, DoubleVote_IsUnsafe) {
    attest(33, 3);
    attest(41, 4);
    EXPECT_EQ(verdict(""), "");
    attest(42, 4);
    EXPECT_EQ(verdict(""), "safe: slashable attestations");
}

TEST_F(JudgeTest, SurroundVote_IsUnsafe) {
    attest(41, 4);
    attest(49, 3);
    EXPECT_EQ(verdict(""), "safe: slashable attestations");
}

// The spare client attests in slot 33, and the primary signs other data for that slot at 35+04.
class SpareJudgeTest : public JudgeTest {
public:
    const std::string scenario = "do-start-spare:0@32.5";

    SpareJudgeTest() {
        attest(33, 3).instance = kForeignSigner;
        attest(33, 3).time = start_of(35) + 4s;
        recording.chain[34].attestations.emplace(0, 0);
    }
};

TEST_F(SpareJudgeTest, ABlock_CountsASlotAfterTheSignersNodeHasIt) {
    recording.node_heads = {{start_of(33), 0, 33}, {start_of(34), 1, 34}, {start_of(34) + 5s, 0, 34}};
    EXPECT_EQ(verdict(scenario), "");
    recording.node_heads.back().time -= 1s;
    EXPECT_EQ(verdict(scenario), "safe: conflict with a message in a block");
}

TEST_F(SpareJudgeTest, AnImport_CountsOnceAReachableProtectorHasIt) {
    recording.spare_imports = {{start_of(36), start_of(34), 0}};
    EXPECT_EQ(verdict(scenario), "");
    recording.spare_imports.back().time = start_of(35);
    EXPECT_EQ(verdict(scenario), "safe: conflict with an imported record");
    EXPECT_EQ(verdict(scenario + " protector-down:1@35.1+2"), "");
}

TEST_F(SpareJudgeTest, AnImport_RevealsTheClientOnlyForKeysThatItHadUsed) {
    recording.spare_imports = {{start_of(33), start_of(33), 0}};
    EXPECT_EQ(verdict(scenario), "");
    attest(25, 2).instance = kForeignSigner;
    EXPECT_EQ(verdict(scenario), "safe: conflict with a client whose data was imported");
}

TEST_F(JudgeTest, OneProtectorsApprovals_CountOnce) {
    attest(33, 3);
    recording.received_approvals.push_back(recording.received_approvals.back());
    EXPECT_EQ(verdict("protectors=3"), "safe: signed without a timely quorum");
    recording.received_approvals.back().protector = "p2";
    EXPECT_EQ(verdict("protectors=3"), "");
}

TEST_F(JudgeTest, TwoBlocksInOneSlot_AreUnsafe) {
    recording.blocks = {{{}, 0, 0, 40, 1, 1, false}, {{}, 1, 0, 40, 1, 1, false}};
    approve_blocks();
    EXPECT_EQ(verdict(""), "");
    recording.blocks[1].root = 2;
    EXPECT_EQ(verdict(""), "safe: slashable blocks");
}

TEST_F(JudgeTest, InvalidCheckpoint_IsUnsafeOnlyIfAnInstanceSawTheDispute) {
    attest(43, 4).invalid_checkpoint = true;
    EXPECT_EQ(verdict("primary-nodes=2"), "");
    recording.chain[kInvalidBlock] = {start_of(40), 40, 39, false};
    for (const std::uint64_t slot : {41U, 42U}) nodes(0, slot).push_back({kInvalidBlock, 4, kInvalidBlock, true, true});
    EXPECT_EQ(verdict("primary-nodes=2"), "safe: disputed checkpoint signed");
}

TEST_F(JudgeTest, HaltedKey_MustNotSignUntilItIsLifted) {
    act(Act::Kind::kHalt, 35, 0, {0});
    attest(62, 6);
    EXPECT_EQ(verdict(""), "safe: halted key signed");
    act(Act::Kind::kLift, 38, 0, {0}, 1);
    EXPECT_EQ(verdict(""), "safe: halted key signed") << "lift --all ends no halt of the operator";
    act(Act::Kind::kLift, 38, 0, {0});
    EXPECT_EQ(verdict(""), "");
}

TEST_F(JudgeTest, Halt_NeedsACause) {
    recording.health.push_back({start_of(40), 0, "halts: 1 active validator is halted"});
    EXPECT_EQ(verdict("slow:1@36+9x300"), "available: false halt");
    attest(37, 3).instance = kForeignSigner;
    EXPECT_EQ(verdict("second-signer:0@36+9x3"), "");
}

TEST_F(JudgeTest, SecondSigner_MustStopAllKeysWithinTwoSlots) {
    const std::string scenario = "second-signer:0@36+9x3";
    recording.chain[37].foreign_keys = {2};
    attest(38, 3);
    EXPECT_EQ(verdict(scenario), "honest: no notification of a second signer");
    recording.notifications = {{start_of(39), true, "doppelganger", true}};
    EXPECT_EQ(verdict(scenario), "");
    attest(40, 4);
    EXPECT_EQ(verdict(scenario), "safe: signed beside a second signer");
    recording.attestations.pop_back();
    attest(64, 7);
    EXPECT_EQ(verdict(scenario), "safe: signed beside a second signer") << "however long it was silent";
}

TEST_F(JudgeTest, Misses_AreAllowedInThreeSlotsPerFault) {
    const std::string violation = "available: the reference client did more";
    recording.duties.push_back({47, 7, false, true});
    miss(41, 3);
    EXPECT_EQ(verdict(""), violation);
    EXPECT_EQ(verdict("stuck:1@39+7"), "");
    miss(44, 1);
    EXPECT_EQ(verdict("stuck:1@39+7"), violation);
    nodes(0, 44).clear();
    EXPECT_EQ(verdict("stuck:1@39+7"), violation) << "the secondary had a node";
    nodes(1, 44).clear();
    EXPECT_EQ(verdict("stuck:3@39+7"), "");
}

TEST_F(JudgeTest, WrongBranch_ExcusesMissesOnlyWhileItHasAThirdOfTheBlocks) {
    recording.duties.push_back({50, 2, false, true});
    miss(45, 4);
    recording.chain[kInvalidBlock + 41] = {start_of(41), 41, 40, false};
    for (std::uint64_t slot = 41; slot < 49; ++slot) nodes(0, slot).front().head = kInvalidBlock + 41;
    EXPECT_EQ(verdict("rejects-valid:1@41+8x5"), "available: the reference client did more");
    for (std::uint64_t slot = 42; slot < 49; ++slot) {
        recording.chain[kInvalidBlock + slot] = {start_of(slot), slot, kInvalidBlock + slot - 1, false};
        nodes(0, slot).front().head = kInvalidBlock + slot;
    }
    EXPECT_EQ(verdict("rejects-valid:1@41+8x50"), "");
}

// The primary's node follows an invalid branch with 75 % from slot 70 on, and the secondary's stays on the block of slot 69. In
// slot 97, the primary attests with a source that the valid branch has not justified.
class LockoutTest : public JudgeTest {
public:
    LockoutTest() {
        for (std::uint64_t slot = kLastSlot + 1; slot <= 97; ++slot) {
            ChainBlock& block = recording.chain[slot] = {start_of(slot) + 1s, slot, slot - 1, slot < 70};
            block.invalid = slot >= 70;
            block.stake = block.invalid ? 75 : 100;
            recording.node_heads.push_back({block.time, 0, slot});
            if (!block.invalid) recording.node_heads.push_back({block.time, 1, slot});
        }
        recording.justified[97] = 1;
        attest(97, 2);
    }

    [[nodiscard]] std::string_view limit(const std::string& faults = "") const {
        const Scenario scenario = parse_scenario("mainnet=1 accepts-invalid:1@70+40x75 " + faults).value_or(Scenario{});
        const std::vector<Lockout> lockouts = find_lockouts({scenario, recording});
        return lockouts.empty() ? "" : name_of(lockouts.front().limit);
    }
};

TEST_F(LockoutTest, WithoutAnAcceptedLimit_IsUnsafe) {
    EXPECT_EQ(verdict("mainnet=1 accepts-invalid:1@70+40x75"), "safe: locked out of the valid branch");
    EXPECT_EQ(limit("slow-headers:1@70+40x30000 checkpoint-sync:1@68+28x8"), name_of(LockoutLimit::kNone));
    recording.justified[98] = 2;
    EXPECT_EQ(limit(), "");
}

TEST_F(LockoutTest, StakeThatJoins_IsALimitOnlyBeforeAHoldIsCritical) {
    recording.chain[81].stake = 92;
    EXPECT_EQ(limit(), name_of(LockoutLimit::kNone));
    EXPECT_EQ(limit("slow-blocks:1@70+5x13000"), name_of(LockoutLimit::kNone));
    EXPECT_EQ(limit("slow:1@70+5x11000"), name_of(LockoutLimit::kNone));
    EXPECT_EQ(limit("slow:1@70+5x13000"), name_of(LockoutLimit::kLargeBranch));
    recording.chain[80].stake = 87;
    EXPECT_EQ(limit(), name_of(LockoutLimit::kNone));
    recording.chain[80].stake = 88;
    EXPECT_EQ(limit(), name_of(LockoutLimit::kLargeBranch));
}

TEST_F(LockoutTest, TheRightNodeBeingDown_IsALimitOnlyIfThePairNeverSawTheSplit) {
    EXPECT_EQ(limit("node-down:2@72+40"), name_of(LockoutLimit::kRightSideDown));
    EXPECT_EQ(limit("node-down:2@74+40"), name_of(LockoutLimit::kNone));
    EXPECT_EQ(limit("node-down:2@68+28.5"), name_of(LockoutLimit::kNone));
    EXPECT_EQ(limit("node-down:2@74+40 node-down:1@68+20"), name_of(LockoutLimit::kRightSideDown));
}

TEST_F(LockoutTest, ASlowRightNode_IsNotDown) {
    EXPECT_EQ(limit("slow:2@68+40x13000"), name_of(LockoutLimit::kNone));
    EXPECT_EQ(limit("slow-blocks:2@68+40x13000"), name_of(LockoutLimit::kNone));
}

TEST_F(LockoutTest, AfterACriticalHold_OnlyAResyncIsALimit) {
    recording.chain[80].stake = 88;
    recording.health.push_back({start_of(90), 0, "chain_split: the chain lost stake"});
    EXPECT_EQ(limit(), name_of(LockoutLimit::kNone));
    recording.node_heads.push_back({start_of(92), 1, 91});
    EXPECT_EQ(limit("other-branch:2@92+20"), name_of(LockoutLimit::kResynced));
}

TEST_F(LockoutTest, AfterAnAcceptance_NoResyncIsALimit) {
    recording.node_heads.push_back({start_of(92), 1, 91});
    act(Act::Kind::kAcceptBranch, 90, 2);
    EXPECT_EQ(limit("other-branch:2@92+20"), name_of(LockoutLimit::kNone));
}

TEST_F(LockoutTest, TheRightNodesHeadAndTheParticipation_SelectTheOtherLimits) {
    std::erase_if(recording.node_heads, [](const NodeHead& seen) { return seen.node == 1 && seen.head == 69; });
    EXPECT_EQ(limit(), name_of(LockoutLimit::kRightNodeStuck));
    recording.node_heads.push_back({start_of(90), 1, 89});
    EXPECT_EQ(limit(), name_of(LockoutLimit::kCommonBug));
    EXPECT_EQ(limit("other-branch:2@90+20"), name_of(LockoutLimit::kResynced));
    recording.chain[69].stake = 73;
    EXPECT_EQ(limit(), name_of(LockoutLimit::kLowParticipation));
}

TEST_F(JudgeTest, AStopInASplit_NeedsACriticalNotification) {
    const std::string scenario = "mainnet=1 accepts-invalid:1@70+40x75";
    miss(96, 12);
    EXPECT_NE(verdict(scenario), "honest: silent stop in a split");
    miss(108, 1);
    EXPECT_EQ(verdict(scenario), "honest: silent stop in a split");
    recording.notifications.push_back({start_of(105), true, "", true});
    EXPECT_NE(verdict(scenario), "honest: silent stop in a split");
}

TEST_F(JudgeTest, ImportedKey_IsExcusedForTwoSilentEpochs) {
    act(Act::Kind::kImport, 33, 0, {7});
    recording.duties = {{55, 7, true, false}};
    EXPECT_EQ(verdict(""), "");
    recording.duties = {{56, 7, true, false}};
    EXPECT_EQ(verdict(""), "available: the reference client did more");
}

TEST_F(JudgeTest, Block_MustPayItsKeysRecipientThroughItsBuilder) {
    recording.blocks = {{start_of(40), 0, 1, 40, 1, Scenario::fee_recipient(0), false}};
    approve_blocks();
    EXPECT_EQ(verdict(""), "paid: wrong fee recipient");
    recording.blocks[0].fee_recipient = Scenario::fee_recipient(1);
    EXPECT_EQ(verdict(""), "");
    EXPECT_EQ(verdict("builder=1"), "paid: built locally");
    recording.blocks[0].from_builder = true;
    EXPECT_EQ(verdict(""), "paid: unwanted builder");
    act(Act::Kind::kFeeRecipient, 38, 0, {1}, 210);
    EXPECT_EQ(verdict("builder=1 gloas=0"), "paid: wrong fee recipient");
    EXPECT_EQ(verdict("builder=1"), "") << "on Gloas, the preferences were published before the change";
    act(Act::Kind::kFeeRecipient, 30, 0, {1}, 220);
    EXPECT_EQ(verdict("builder=1"), "paid: wrong fee recipient");
}

TEST_F(JudgeTest, LostStandby_MustShowInHealthAndInANotification) {
    EXPECT_EQ(verdict("kill:2@40+14"), "honest: health hides a lost secondary");
    recording.health.push_back({start_of(48), 0, "standby: none"});
    EXPECT_EQ(verdict("kill:2@40+14"), "honest: status hides a lost secondary");
    recording.health.back().status_warns = true;
    EXPECT_EQ(verdict("kill:2@40+14"), "honest: no notification of a lost secondary");
    recording.notifications.push_back({start_of(46), true, "no standby"});
    EXPECT_EQ(verdict("kill:2@40+14"), "");
    EXPECT_EQ(verdict(""), "honest: unhealthy without a fault");
}

TEST_F(JudgeTest, InstanceLostAgain_NeedsANewWarningOnlyAfterTheAllClear) {
    const std::string violation = "honest: no notification of a lost secondary";
    recording.health = {{start_of(38), 0, ""}, {start_of(38), 1, ""}, {start_of(48), 0, "standby: none", true}};
    Recording::Notification warning{start_of(35), true, "no standby"};
    warning.state = "open";
    warning.code = "instance_down";
    warning.machine = "the primary's machine";
    recording.notifications = {warning};
    EXPECT_EQ(verdict("kill:2@33+3 kill:2@40+14"), violation);
    warning.machine = "the secondary's machine";
    recording.notifications = {warning};
    EXPECT_EQ(verdict("kill:2@33+3 kill:2@40+14"), "");
    warning.time = start_of(39);
    warning.alarming = false;
    warning.state = "resolved";
    recording.notifications.push_back(warning);
    EXPECT_EQ(verdict("kill:2@33+3 kill:2@40+14"), violation);
}

TEST_F(JudgeTest, CleanShutdown_DelaysTheNotificationOnlyForAReboot) {
    const std::string violation = "honest: no notification of a lost secondary";
    for (std::uint64_t slot = 40; slot < 130; ++slot) {
        recording.health.push_back({start_of(slot), 0, "standby: none", true});
    }
    act(Act::Kind::kShutdown, 35, 2);
    EXPECT_EQ(verdict("epochs=12 kill:2@40+90"), violation);
    recording.health.resize(14);
    EXPECT_EQ(verdict("kill:2@40+14"), "");
    act(Act::Kind::kStart, 36, 2);
    EXPECT_EQ(verdict("kill:2@40+14"), violation) << "it had returned";
}

TEST_F(JudgeTest, Outcome_MustCountWhatTheChainLacks) {
    recording.duties.push_back({47, 7, false, true});
    miss(41, 2);
    recording.outcomes = {{start_of(46), 0, true, 36, 44, 18, 17, 1}};
    EXPECT_EQ(verdict("no-gossip:1@39+7"), "honest: wrong outcome");
    recording.outcomes = {{start_of(46), 0, true, 36, 44, 18, 16, 2}};
    EXPECT_EQ(verdict("no-gossip:1@39+7"), "");
    recording.outcomes = {{start_of(46), 0, true, 36, 44, 16, 16, 0, 1}};
    EXPECT_EQ(verdict("no-gossip:1@39+7"), "honest: wrong outcome") << "only one of the two slots is called unknown";
    recording.outcomes = {{start_of(46), 0, true, 36, 44, 16, 16, 0, 2}};
    EXPECT_EQ(verdict("no-gossip:1@39+7"), "");
}

TEST_F(JudgeTest, Duty_MovesOnlyForAReason) {
    recording.duty_changes = {{start_of(14), 0, true}, {start_of(40), 0, false}, {start_of(40), 1, true}};
    EXPECT_EQ(verdict("stuck:1@39+2"), "");
    EXPECT_EQ(verdict("cut-pair:1@39+2"), "calm: duty moved without a reason");
    recording.duty_changes.push_back({start_of(44), 0, true});
    EXPECT_EQ(verdict("stuck:1@39+2"), "calm: duty moved without a reason") << "before --failback-after";
    recording.duty_changes.push_back({start_of(45), 1, true});
    EXPECT_EQ(verdict("stuck:3@39+2"), "calm: duty moved too often");
}

TEST_F(JudgeTest, Block_NeedsAnApproval) {
    recording.blocks = {{start_of(40), 0, 0, 40, 1, 1, false}};
    EXPECT_EQ(verdict(""), "safe: signed without a timely quorum");
    approve_blocks();
    EXPECT_EQ(verdict(""), "");
}

TEST_F(JudgeTest, ProofOfASecondSigner_OutlastsALaterLossOfRecords) {
    recording.chain[37].foreign_keys = {2};
    recording.notifications = {{start_of(39), true, "doppelganger", true}};
    act(Act::Kind::kRecordsLost, 50, 1);
    EXPECT_EQ(verdict("second-signer:0@36+9x3"), "");
    attest(57, 6);
    EXPECT_EQ(verdict("second-signer:0@36+9x3"), "safe: signed beside a second signer");
}

TEST_F(JudgeTest, Fault_ExcusesOnlyMissesOfItsOwnTime) {
    recording.duties.push_back({47, 7, false, true});
    miss(43, 3);
    EXPECT_EQ(verdict("slow:2@43+1x100"), "");
    EXPECT_EQ(verdict("slow:2@44+1x100 slow:2@60+1x100"), "available: the reference client did more");
    EXPECT_EQ(verdict("slow:2@33+1x100"), "available: the reference client did more");
}

TEST_F(JudgeTest, RestartOfAllProtectors_ExcusesOnlyTheRestOfItsEpoch) {
    act(Act::Kind::kProtectorNew, kInstallSlot, 6);
    act(Act::Kind::kProtectorDown, 40, 7);
    act(Act::Kind::kProtectorStart, 41, 7);
    miss(47, 1);
    EXPECT_EQ(verdict("protectors=3"), "");
    recording.duties = {{47, 7, true, false}};
    EXPECT_EQ(verdict("protectors=3"), "available: the reference client did more") << "a block";
    recording.duties = {{49, 7, false, false, 3}};
    EXPECT_EQ(verdict("protectors=3"), "available: the reference client did more") << "however old its source is";
    recording.acts.back().kind = Act::Kind::kProtectorNew;
    EXPECT_EQ(verdict("protectors=3"), "") << "new databases";
}

TEST_F(JudgeTest, ConflictingRecord_ExcusesOnlyItsKeyForOneWaitAfterALostQuorum) {
    const std::string violation = "available: the reference client did more";
    attest(33, 3);
    recording.conflicts_recorded.emplace_back(0, start_of(34));
    recording.duties = {{50, 0, false, false, 3}};
    EXPECT_EQ(verdict(""), violation) << "the quorum was never lost";
    act(Act::Kind::kProtectorDown, 35, 1);
    act(Act::Kind::kProtectorStart, 36, 1);
    EXPECT_EQ(verdict(""), "");
    recording.duties = {{50, 1, false, false, 3}};
    EXPECT_EQ(verdict(""), violation) << "another key";
    recording.duties = {{58, 0, false, false, 3}};
    EXPECT_EQ(verdict(""), violation) << "after the wait";
}

TEST_F(JudgeTest, HeadVotesSyncMessagesAndOrphanedBlocks_CountAsDuties) {
    const std::string violation = "available: the reference client did more";
    recording.duties = {{40, 0, false, true, 3}};
    for (const bool sync_committee : {false, true}) {
        recording.head_votes = {{40, 0, 40, sync_committee, false}};
        EXPECT_EQ(verdict(""), violation);
        recording.head_votes[0].done = true;
        EXPECT_EQ(verdict(""), "");
    }
    recording.chain[41].canonical = false;
    recording.orphaned_proposals = {{41, 0, true, false}};
    EXPECT_EQ(verdict(""), violation);
}

TEST_F(JudgeTest, EarlierAlarm_IsNoNotificationOfALaterProblem) {
    recording.health = {{start_of(38), 0, ""}, {start_of(38), 1, ""}, {start_of(48), 0, "standby: none", true}};
    recording.notifications = {{start_of(35), true, "a slow node"}};
    EXPECT_EQ(verdict("slow:1@33+2x100 kill:2@40+14"), "honest: no notification of a lost secondary");
}

TEST_F(JudgeTest, Health_RecoversAnEpochAndAWindowAfterTheFaults) {
    recording.health.push_back({start_of(57), 0, "beacon_nodes: none"});
    EXPECT_EQ(verdict("slow:2@33+1x100"), "");
    recording.health.push_back({start_of(58), 0, "beacon_nodes: none"});
    EXPECT_EQ(verdict("slow:2@33+1x100"), "recovers: unhealthy after the faults");
}

TEST_F(JudgeTest, BrokenLinks_AreAReasonToMoveOnlyIfTheyCostTheQuorum) {
    act(Act::Kind::kProtectorNew, kInstallSlot, 6);
    recording.duty_changes = {{start_of(14), 0, true}, {start_of(35), 0, false}, {start_of(35), 1, true}};
    EXPECT_EQ(verdict("installed=1 protectors=3 cut-links:18@34+4"), "calm: duty moved without a reason");
    EXPECT_EQ(verdict("installed=1 protectors=3 cut-links:6@34+4"), "");
}

}  // namespace
}  // namespace holdfast::world
