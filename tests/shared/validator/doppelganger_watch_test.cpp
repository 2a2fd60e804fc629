// A key does not sign until it is certain that no other client uses it, with any consensus client, and the health check reports
// when that takes longer than announced. Runs DoppelgangerWatch in virtual time with fake nodes and a fake quorum.
#include "shared/validator/safety/doppelganger_watch.hpp"

#include "tests/protector/temporary_directory.hpp"
#include "tests/shared/validator/doppelganger_fixture.hpp"

namespace holdfast::validator {
namespace {

using protection::HaltReason;
using ::testing::HasSubstr;

TEST_F(DoppelgangerWatchTest, ColdStart_ClearedLateInTheSecondEpochAfter) {
    begin();
    go_to_epoch(12);
    EXPECT_TRUE(allowed().empty());
    EXPECT_THAT(watch->check().detail, HasSubstr("until the end of epoch 12"));
    go_to(13 * 8 - 1);
    EXPECT_TRUE(allowed().empty());
    go_to_epoch(13);
    EXPECT_EQ(allowed().size(), kKeys);
    EXPECT_EQ(changes, 1U);
    EXPECT_TRUE(watch->check().ok);
}

TEST_F(DoppelgangerWatchTest, QuorumProvesThatWeSignedLast_ClearedAtOnce) {
    quorum.proved[Epoch{9}] = {key_of(0), key_of(1)};
    quorum.proved[Epoch{10}] = {key_of(2), key_of(3)};
    begin();
    EXPECT_EQ(allowed().size(), kKeys);
    EXPECT_TRUE(says[0].liveness_asked.empty());
}

TEST_F(DoppelgangerWatchTest, AfterAnOutage_TheBlocksClearTheKeysThatWereInUse) {
    with_blocks();
    quorum.proved[Epoch{3}] = {key_of(0), key_of(1)};
    quorum.proved[Epoch{2}] = {key_of(2)};
    begin();
    EXPECT_EQ(allowed(), (std::vector<std::uint64_t>{0, 1, 2})) << "key 3 has never signed here";
}

TEST_F(DoppelgangerWatchTest, NeverAttested_CountsActiveKeysUntilTheirFirstAttestation) {
    with_blocks();
    quorum.proved[Epoch{9}] = {key_of(0)};
    quorum.proved[Epoch{8}] = {key_of(1)};
    begin();
    EXPECT_EQ(watch->never_attested(), 2U);
    watch->on_published(Epoch{10}, {says[0].duties(Epoch{10}, ValidatorIndex{2})});
    EXPECT_EQ(watch->never_attested(), 1U);
    active.erase(key_of(3));
    EXPECT_EQ(watch->never_attested(), 0U);
}

TEST_F(DoppelgangerWatchTest, AfterAnOutage_TheStrictOptionWaits) {
    with_blocks();
    quorum.proved[Epoch{3}] = keys();
    begin({.check_gaps = false});
    EXPECT_TRUE(allowed().empty());
}

TEST_F(DoppelgangerWatchTest, AfterAnOutage_AnAttestationInTheGapHaltsAll) {
    with_blocks();
    put_attestation(9, 2);
    quorum.proved[Epoch{3}] = keys();
    begin();
    follow_to(120);
    EXPECT_TRUE(allowed().empty());
    EXPECT_EQ(quorum.halted.size(), kKeys);
}

TEST_F(DoppelgangerWatchTest, AfterARestore_AnAttestationInTheGapMakesAllWaitAndHaltsNone) {
    with_blocks();
    put_attestation(9, 2);
    quorum.proved[Epoch{3}] = keys();
    quorum.floor = {Epoch{10}, Slot{81}};
    begin();
    follow_to(102);
    EXPECT_TRUE(allowed().empty());
    EXPECT_THAT(watch->check().detail, HasSubstr("no record of"));
    EXPECT_FALSE(watch->check().ok);
    follow_to(104);
    EXPECT_EQ(allowed().size(), kKeys);
    EXPECT_TRUE(watch->check().ok);
    EXPECT_TRUE(quorum.halted.empty());
}

TEST_F(DoppelgangerWatchTest, AfterAnOutage_StuckNodesClearNothing) {
    with_blocks();
    quorum.proved[Epoch{3}] = keys();
    says[0].head = says[1].head = FakeChain::root(0xB0, 75);
    begin();
    EXPECT_TRUE(allowed().empty());
    follow_to(82);
    EXPECT_EQ(allowed().size(), kKeys);
}

TEST_F(DoppelgangerWatchTest, CopyOfARunningMachine_SeesTheOriginalsAttestation) {
    with_blocks();
    quorum.proved[Epoch{9}] = keys();
    put_attestation(10, 0);
    go_to(83);
    for (Says& node : says) node.head = FakeChain::root(0xB0, 83);
    begin();
    EXPECT_TRUE(allowed().empty());
}

TEST_F(DoppelgangerWatchTest, CopyOfARunningMachine_OneKeysAttestationInThePreviousEpochHoldsBackAll) {
    with_blocks();
    record_attestation(9, 0);
    quorum.proved[Epoch{8}] = {key_of(1), key_of(2), key_of(3)};
    put_attestation(9, 2);
    begin();
    EXPECT_TRUE(allowed().empty());
    EXPECT_EQ(quorum.halted.size(), kKeys);
}

TEST_F(DoppelgangerWatchTest, Restart_SearchesFromEachKeysOwnLastRecord) {
    with_blocks();
    quorum.proved[Epoch{9}] = {key_of(0)};
    for (std::uint64_t validator = 1; validator < kKeys; ++validator) record_attestation(10, validator);
    put_attestation(10, 0);
    go_to(85);
    for (Says& node : says) node.head = FakeChain::root(0xB0, 85);
    begin();
    EXPECT_TRUE(allowed().empty());
    EXPECT_EQ(quorum.halted.size(), kKeys);
}

TEST_F(DoppelgangerWatchTest, RestartAfterSomeSlots_AStuckNodeClearsNothing) {
    with_blocks();
    quorum.proved[Epoch{9}] = keys();
    go_to(86);
    begin();
    EXPECT_TRUE(allowed().empty());
}

TEST_F(DoppelgangerWatchTest, StuckNodes_DoNotEndTheFullWait) {
    for (Says& node : says) node.last_block = Slot{93};
    active.erase(key_of(3));
    begin();
    go_to_epoch(15);
    EXPECT_TRUE(allowed().empty());
    EXPECT_FALSE(watch->check().ok);
    EXPECT_THAT(watch->check().detail, HasSubstr("may be stuck"));
    for (Says& node : says) node.last_block.reset();
    time.advance(12s);
    watch->on_inactive({key_of(3)});
    go_to_epoch(16);
    EXPECT_EQ(allowed().size(), kKeys);
}

TEST_F(DoppelgangerWatchTest, StuckNodes_DoNotClearKeysThatTheyCallInactive) {
    for (Says& node : says) node.last_block = Slot{80};
    active.clear();
    begin();
    go_to_epoch(14);
    watch->on_inactive(keys());
    go_to_epoch(15);
    EXPECT_TRUE(allowed().empty());
}

TEST_F(DoppelgangerWatchTest, PendingKey_StaysClearedWithTheStrictOption) {
    with_blocks();
    active.clear();
    begin({.check_gaps = false});
    for (std::uint64_t epoch = 13; epoch < 22; ++epoch) {
        watch->on_inactive(keys());
        follow_to(epoch * 8);
        EXPECT_EQ(allowed().size(), kKeys) << "epoch " << epoch;
    }
}

TEST_F(DoppelgangerWatchTest, ReimportedKey_GetsTheFullWaitEvenAfterARestart) {
    begin_on_duty();
    watch->forget({key_of(1)});
    halts->on_keys({key_of(1)});
    watch->add({key_of(1)});
    follow_to(82);
    EXPECT_EQ(allowed(), (std::vector<std::uint64_t>{0, 2, 3}));
    restart();
    follow_to(103);
    EXPECT_EQ(allowed(), (std::vector<std::uint64_t>{0, 2, 3}));
    follow_to(104);
    EXPECT_EQ(allowed().size(), kKeys);
}

TEST_F(DoppelgangerWatchTest, ReimportedKey_ThePreviousClientsLastAttestationHaltsNothing) {
    begin_on_duty();
    watch->forget({key_of(1)});
    halts->on_keys({key_of(1)});
    watch->add({key_of(1)});
    put_attestation(10, 1);
    follow_to(87);
    EXPECT_EQ(allowed(), (std::vector<std::uint64_t>{0, 2, 3}));
    EXPECT_TRUE(quorum.halted.empty());
}

TEST_F(DoppelgangerWatchTest, FrozenForSomeSlots_ReadsTheMissedBlocksFirst) {
    begin_on_duty();
    follow_to(81);
    go_to(86);
    for (Says& node : says) node.head = FakeChain::root(0xB0, 86);
    watch->begin_slot(Slot{86});
    EXPECT_TRUE(allowed().empty());
    time.advance(100ms);
    EXPECT_EQ(allowed().size(), kKeys);
}

TEST_F(DoppelgangerWatchTest, NodesThatHangOnBlocks_AreReportedAndTheFullWaitStillEnds) {
    begin_on_duty();
    follow_to(81);
    for (Says& node : says) node.hangs_on_blocks = true;
    go_to(86);
    watch->begin_slot(Slot{86});
    EXPECT_FALSE(watch->cannot_check());
    go_to(89);
    EXPECT_TRUE(watch->cannot_check());
    EXPECT_THAT(watch->check().detail, HasSubstr("cannot be read"));
    follow_to(102);
    EXPECT_TRUE(allowed().empty());
    follow_to(105);
    EXPECT_EQ(allowed().size(), kKeys);
    EXPECT_FALSE(watch->cannot_check());
}

TEST_F(DoppelgangerWatchTest, OtherHardware_RecordsClearNothing) {
    quorum.proved[Epoch{10}] = keys();
    begin({.maybe_cloned = true});
    go_to_epoch(12);
    EXPECT_TRUE(allowed().empty());
    go_to_epoch(13);
    EXPECT_EQ(allowed().size(), kKeys);
}

TEST_F(DoppelgangerWatchTest, NoSignatureAndNoNodesForTwoEpochs_ClearanceExpires) {
    begin_on_duty();
    for (Says& node : says) node.down = true;
    follow_to(83);
    EXPECT_EQ(allowed().size(), kKeys);
    follow_to(96);
    EXPECT_TRUE(allowed().empty());
    for (Says& node : says) node.down = false;
    follow_to(99);
    EXPECT_EQ(allowed().size(), kKeys);
}

TEST_F(DoppelgangerWatchTest, NoSignatureAndNoOtherSignerInTheBlocks_ClearanceIsRenewed) {
    begin_on_duty();
    follow_to(120);
    EXPECT_EQ(allowed().size(), kKeys);
    EXPECT_EQ(changes, 1U);
}

TEST_F(DoppelgangerWatchTest, AttestationWithoutARecord_HaltsTheInstallation) {
    begin_on_duty();
    put_attestation(10, 1);
    follow_to(83);
    EXPECT_EQ(allowed().size(), kKeys);
    follow_to(84);
    EXPECT_TRUE(allowed().empty());
    EXPECT_EQ(quorum.halted.size(), kKeys);
    EXPECT_TRUE(quorum.halts.halts(key_of(9))) << "a key that only the other instance has";
    EXPECT_THAT(watch->check().detail, HasSubstr("message of validator " + to_hex(key_of(1)) + " for slot 82"));
    EXPECT_THAT(watch->check().detail, HasSubstr("then run holdfast protection lift --all"));
}

TEST_F(DoppelgangerWatchTest, SilenceAfterProof_ResumesNothingUntilALiftAndTheFullWait) {
    begin_on_duty();
    put_attestation(10, 1);
    follow_to(105);
    EXPECT_TRUE(allowed().empty());
    EXPECT_FALSE(watch->check().ok);
    lift_at_protectors(keys());
    follow_to(127);
    EXPECT_TRUE(allowed().empty());
    EXPECT_TRUE(watch->check().ok) << "a routine wait";
    follow_to(128);
    EXPECT_EQ(allowed().size(), kKeys);
}

TEST_F(DoppelgangerWatchTest, RestartAfterALift_StillWaits) {
    begin_on_duty();
    halt_at_protectors(HaltReason::kManual, {key_of(1)});
    lift_at_protectors({key_of(1)});
    restart();
    EXPECT_EQ(allowed(), (std::vector<std::uint64_t>{0, 2, 3}));
}

TEST_F(DoppelgangerWatchTest, MessageFromBeforeALift_CausesNoNewHalt) {
    begin_on_duty();
    put_attestation(10, 1);
    put_attestation(11, 1);
    for (Says& node : says) node.live[Epoch{11}] = {1};
    follow_to(90);
    ASSERT_EQ(quorum.halted.size(), kKeys);
    lift_at_protectors(keys());
    follow_to(112);
    EXPECT_TRUE(quorum.halted.empty());
    EXPECT_EQ(allowed().size(), kKeys);
}

TEST_F(DoppelgangerWatchTest, SlashedKey_StillRevealsTheSecondSigner) {
    begin_on_duty();
    put_attestation(10, 1);
    follow_to(82);
    time.advance(5s);
    halts->halt_keys(7, HaltReason::kSlashed, {key_of(1)}, "");
    auto others = active;
    others.erase(key_of(1));
    duties.keep_only(others);
    follow_to(84);
    EXPECT_EQ(quorum.halted.size(), kKeys);
}

TEST_F(DoppelgangerWatchTest, RestartSoonAfterALongOutage_KeysThatHaveNotAttestedSinceNeedNoFullWait) {
    with_blocks();
    quorum.proved[Epoch{2}] = {key_of(1), key_of(2), key_of(3)};
    quorum.proved[Epoch{10}] = {key_of(0)};
    begin();
    EXPECT_EQ(allowed().size(), kKeys);
}

TEST_F(DoppelgangerWatchTest, BlockWithoutARecord_HaltsTheInstallation) {
    begin_on_duty();
    put_block(82, {}, 3);
    follow_to(83);
    EXPECT_EQ(quorum.halted.size(), kKeys);
}

TEST_F(DoppelgangerWatchTest, MessagesOfTheOtherInstance_AreExplainedByTheRecords) {
    begin_on_duty();
    put_attestation(10, 1);
    record_attestation(10, 1);
    put_block(85, {}, 3);
    quorum.latest_block = protection::BlockMark{Slot{85}, {}};
    follow_to(87);
    EXPECT_EQ(allowed().size(), kKeys);
}

TEST_F(DoppelgangerWatchTest, DeniedMessage_StopsOnlyItsKeyForTwoEpochs) {
    const protector::TemporaryDirectory directory;
    data_dir = directory / ".";
    begin_on_duty();
    const auto honest = says[1].blocks;
    put_attestation(10, 1);
    says[1].blocks = says[2].blocks = honest;
    follow_to(87);
    EXPECT_EQ(allowed(), (std::vector<std::uint64_t>{0, 2, 3}));
    says[0].blocks = honest;
    restart();
    follow_to(99);
    EXPECT_EQ(allowed(), (std::vector<std::uint64_t>{0, 2, 3})) << "a restart does not end the stop";
    follow_to(100);
    EXPECT_EQ(allowed().size(), kKeys);
    EXPECT_TRUE(quorum.halted.empty());
}

TEST_F(DoppelgangerWatchTest, BlockThatReachesASecondNodeLater_IsProof) {
    begin_on_duty();
    const auto honest = says[1].blocks;
    put_attestation(10, 1);
    says[1].blocks = says[2].blocks = honest;
    follow_to(84);
    ASSERT_TRUE(quorum.halted.empty());
    says[1].blocks = says[0].blocks;
    follow_to(85);
    EXPECT_EQ(quorum.halted.size(), kKeys);
}

TEST_F(DoppelgangerWatchTest, ProtectorsThatMayHaveLostTheRecord_SuspendButHaltNothing) {
    begin_on_duty();
    quorum.floor = {Epoch{10}, Slot{81}};
    put_attestation(10, 1);
    follow_to(85);
    EXPECT_TRUE(allowed().empty());
    EXPECT_TRUE(quorum.halted.empty());
}

TEST_F(DoppelgangerWatchTest, MovedKey_LeavesTheOthersOnDuty) {
    begin_on_duty();
    halt_at_protectors(HaltReason::kMoved, {key_of(1)});
    put_attestation(10, 1);
    follow_to(85);
    EXPECT_EQ(allowed(), (std::vector<std::uint64_t>{0, 2, 3}));
    EXPECT_TRUE(watch->check().ok);
}

TEST_F(DoppelgangerWatchTest, HaltedKeyInUseElsewhere_HaltsOnlyThatKey) {
    begin_on_duty();
    halt_at_protectors(HaltReason::kManual, {key_of(1)});
    put_attestation(11, 1);
    follow_to(93);
    EXPECT_EQ(allowed(), (std::vector<std::uint64_t>{0, 2, 3}));
    EXPECT_EQ(halts->reason(key_of(1)), HaltReason::kSecondSigner);
}

TEST_F(DoppelgangerWatchTest, KeyThatAnOlderInstanceHaltedAfterTheMessage_HaltsTheOthersToo) {
    begin_on_duty();
    put_attestation(10, 1);
    follow_to(82);
    time.advance(5s);
    halt_at_protectors(HaltReason::kUnspecified, {key_of(1)});
    follow_to(85);
    EXPECT_TRUE(allowed().empty());
}

TEST_F(DoppelgangerWatchTest, NewKeyThatIsLiveAndInABlock_IsHalted) {
    with_blocks();
    put_attestation(11, 2);
    for (Says& node : says) node.live[Epoch{11}] = {2};
    begin();
    follow_to(104);
    EXPECT_EQ(quorum.halted, std::set{key_of(2)});
    EXPECT_EQ(allowed(), (std::vector<std::uint64_t>{0, 1, 3}));
}

TEST_F(DoppelgangerWatchTest, RecordsThatComeLater_AreReadSoon) {
    quorum.available = false;
    quorum.proved[Epoch{10}] = keys();
    begin();
    EXPECT_TRUE(allowed().empty());
    quorum.available = true;
    time.advance(5s);
    EXPECT_EQ(allowed().size(), kKeys);
}

TEST_F(DoppelgangerWatchTest, OneNodeReportsLive_ThatKeyStaysBlocked) {
    begin();
    says[2].live[Epoch{11}] = {1};
    go_to_epoch(13);
    EXPECT_TRUE(quorum.halted.empty());
    EXPECT_EQ(allowed(), (std::vector<std::uint64_t>{0, 2, 3}));
    const HealthCheck check = watch->check();
    EXPECT_FALSE(check.ok);
    EXPECT_FALSE(moves_duty(check.impact()));
    EXPECT_THAT(check.detail, HasSubstr(to_hex(key_of(1))));
    go_to_epoch(14);
    EXPECT_EQ(allowed().size(), kKeys) << "two epochs without liveness later";
}

// The other instance of the pair is on duty, and its attestations are seen.
TEST_F(DoppelgangerWatchTest, LiveThroughOurOtherInstance_Cleared) {
    begin();
    for (Says& node : says) node.live[Epoch{11}] = {0, 1, 2, 3};
    time.advance(30s);
    quorum.proved[Epoch{11}] = keys();
    go_to_epoch(12);
    EXPECT_EQ(allowed().size(), kKeys);
    EXPECT_TRUE(watch->check().ok);
}

TEST_F(DoppelgangerWatchTest, LiveWhileRecordsCanNotBeRead_NotJudgedYet) {
    begin();
    for (Says& node : says) node.live[Epoch{11}] = {0};
    quorum.available = false;
    go_to_epoch(12);
    EXPECT_TRUE(watch->rule().found().empty());
    EXPECT_TRUE(allowed().empty());
    quorum.available = true;
    go_to_epoch(13);
    EXPECT_EQ(watch->rule().found().size(), 1U);
}

TEST_F(DoppelgangerWatchTest, TooFewNodesAnswer_ClearedOnlyWhenTheyDo) {
    begin();
    says[0].down = true;
    says[1].answers_in_part = true;
    go_to_epoch(14);
    EXPECT_TRUE(allowed().empty());
    says[1].answers_in_part = false;
    go_to_epoch(15);
    EXPECT_EQ(allowed().size(), kKeys);
}

// Epoch 12 ends with slot 103; its last attestations are in the next two blocks.
TEST_F(DoppelgangerWatchTest, NoNodeTracksLiveness_BlocksClearTheKeys) {
    without_liveness();
    begin();
    follow_to(105);
    EXPECT_TRUE(allowed().empty());
    EXPECT_TRUE(watch->check().ok) << watch->check().detail;
    follow_to(107);
    EXPECT_EQ(allowed().size(), kKeys);
    EXPECT_TRUE(watch->check().ok);
}

TEST_F(DoppelgangerWatchTest, NoNodeTracksLiveness_AnAttestationInABlockRevealsTheKey) {
    without_liveness();
    put_attestation(11, 2);
    begin();
    follow_to(100);
    EXPECT_EQ(quorum.halted, std::set{key_of(2)});
    follow_to(110);
    EXPECT_EQ(allowed(), (std::vector<std::uint64_t>{0, 1, 3}));
}

// The missing block may contain the other client's attestation.
TEST_F(DoppelgangerWatchTest, NoLivenessAndAMissingBlock_NoKeyIsClearedAndTheCheckFails) {
    without_liveness();
    for (Says& node : says) node.blocks.erase(to_hex(FakeChain::root(0xB0, 98)));
    begin();
    follow_to(112);
    EXPECT_TRUE(allowed().empty());
    const HealthCheck check = watch->check();
    EXPECT_FALSE(check.ok);
    EXPECT_FALSE(moves_duty(check.impact()));
    EXPECT_THAT(check.detail, HasSubstr("expected end of epoch 12"));
    EXPECT_THAT(check.detail, HasSubstr("tracking is not enabled"));
}

TEST_F(DoppelgangerWatchTest, NoNodeTracksLiveness_OurOtherInstanceIsNoDoppelganger) {
    without_liveness();
    put_attestation(11, 2);
    begin();
    record_attestation(11, 2);
    follow_to(110);
    EXPECT_EQ(allowed().size(), kKeys);
}

TEST_F(DoppelgangerWatchTest, KeyAddedAtRunTime_WatchedWhileOthersAreOnDuty) {
    quorum.proved[Epoch{10}] = keys();
    begin();
    const PublicKey added = key_of(7);
    active.emplace(added, ValidatorIndex{7});
    watch->add({added});
    time.advance(10s);
    EXPECT_FALSE(watch->allows(added));
    EXPECT_EQ(allowed().size(), kKeys);
    says[0].live[Epoch{12}] = {7};
    go_to_epoch(13);
    EXPECT_EQ(watch->rule().found().count(added), 1U);
}

TEST_F(DoppelgangerWatchTest, NotActive_NotAskedForButWaits) {
    active.clear();
    begin();
    watch->on_inactive(keys());
    go_to_epoch(13);
    EXPECT_EQ(allowed().size(), kKeys);
    EXPECT_TRUE(says[0].liveness_asked.empty());
}

TEST_F(DoppelgangerWatchTest, DeadFallbacks_DoNotWeakenProof) {
    begin_on_duty();
    says[1].down = says[2].down = true;
    put_attestation(10, 1);
    follow_to(84);
    EXPECT_TRUE(allowed().empty());
    EXPECT_TRUE(quorum.halted.empty());
    follow_to(86);
    EXPECT_EQ(quorum.halted.size(), kKeys);
}

TEST_F(DoppelgangerWatchTest, RecordsAheadOfTheClock_StillExplainMessages) {
    begin_on_duty();
    put_attestation(10, 1);
    put_attestation(10, 2);
    record_attestation(13, 1);
    record_attestation(40, 2);
    follow_to(88);
    EXPECT_EQ(allowed().size(), kKeys);
}

TEST_F(DoppelgangerWatchTest, WithoutALookup_NeitherSilenceNorRecordsClearAKey) {
    with_blocks();
    quorum.proved[Epoch{3}] = {key_of(0)};
    const auto all = std::exchange(active, {});
    begin();
    follow_to(114);
    EXPECT_TRUE(allowed().empty());
    EXPECT_THAT(watch->check().detail, HasSubstr("validator lookup"));
    active = all;
    watch->on_inactive({});
    follow_to(115);
    EXPECT_EQ(allowed(), (std::vector<std::uint64_t>{0}));
    follow_to(120);
    EXPECT_EQ(allowed().size(), kKeys);
}

TEST_F(DoppelgangerWatchTest, LivenessFromALateInclusion_RestartsNoWait) {
    with_blocks();
    testing::OnChain vote{{}, {0}, 4, {2}};
    vote.data.slot = Slot{83};
    put_block(88, {vote});
    for (Says& node : says) node.live[Epoch{11}] = {2, 3};
    begin();
    follow_to(104);
    EXPECT_EQ(allowed(), (std::vector<std::uint64_t>{0, 1, 2}));
}

TEST_F(DoppelgangerWatchTest, AfterAnOutage_ARateLimitOnlySlowsTheCheck) {
    with_blocks();
    quorum.proved[Epoch{3}] = keys();
    for (Says& node : says) node.refuses_every_nth_block = 4;
    begin();
    follow_to(82);
    EXPECT_EQ(allowed().size(), kKeys);
}

TEST_F(DoppelgangerWatchTest, Off_EverythingIsAllowed) {
    DoppelgangerOptions off;
    off.enabled = false;
    begin(off);
    EXPECT_EQ(allowed().size(), kKeys);
    EXPECT_TRUE(watch->allows(key_of(9)));
}

}  // namespace
}  // namespace holdfast::validator
