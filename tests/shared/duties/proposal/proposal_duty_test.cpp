#include "shared/duties/proposal/proposal_duty.hpp"

#include "shared/ethereum/ssz.hpp"
#include "tests/shared/duties/proposal_fixture.hpp"

namespace holdfast::duties {
namespace {

using ethereum::ForkName;
using ethereum::schema::Object;
using testing::address;
using testing::BlockPlan;
using ::testing::HasSubstr;
using ::testing::SizeIs;

TEST_F(ProposalDutyTest, MostValuableBlockOfAllNodes_ApprovedSignedAndPublishedToAll) {
    plans[1].consensus_gwei = 20;
    perform_whole(kSlot);
    ASSERT_THAT(requests, SizeIs(3));
    EXPECT_EQ(requests[0].slot, kSlot);
    EXPECT_EQ(requests[0].fork, ForkName::kFulu);
    EXPECT_EQ(requests[0].graffiti, parse_graffiti("hello").value());
    EXPECT_EQ(requests[0].builder_boost_factor, 0U) << "builders are not used";
    EXPECT_EQ(report().done, 1U) << describe(report());
    EXPECT_THAT(report().what, HasSubstr("from node 2 worth"));
    EXPECT_THAT(report().of_nodes, SizeIs(3));
    EXPECT_EQ(report().deadline, spec.attestation_due(kSlot));
    ASSERT_THAT(quorum.block_requests, SizeIs(1));
    for (const FakeBeaconNode* fake : fakes) {
        ASSERT_THAT(fake->published_blocks, SizeIs(1));
        const beacon::SignedBlock& sent = *fake->published_blocks[0];
        EXPECT_EQ(sent.fork, ForkName::kFulu);
        EXPECT_FALSE(sent.blinded);
        ASSERT_TRUE(Object::make(nodes->types()->of(ForkName::kFulu).signed_block_contents, sent.object.bytes));
        const Root root = published_root(sent.object.find({"signed_block", "message"}), kSlot);
        EXPECT_EQ(quorum.block_requests[0].signing_root, root);
        EXPECT_EQ(sent.object.find({"signed_block", "signature"}).as_bytes<Signature>(), FakeDoor::signature(kKey, root));
        EXPECT_EQ(sent.object.find({"blobs"}).bytes.size(), 131'072U);
    }
    EXPECT_FALSE(duty->due_at(kSlot));
    EXPECT_TRUE(duty->idle());
}

TEST_F(ProposalDutyTest, RandaoIsSignedAheadAndOnce_AlsoWithTheGateClosed) {
    gate.close();
    group.spawn("randao", duty->prepare(kSlot));
    time.advance(1s);
    ASSERT_THAT(door.signed_messages, SizeIs(1));
    const signing::Message& message = door.signed_messages[0];
    EXPECT_EQ(message.kind, signing::MessageKind::kRandaoReveal);
    EXPECT_EQ(message.domain, domain(ethereum::kDomainRandao, Epoch{0}));
    EXPECT_EQ(message.object_root, ethereum::ssz::hash_tree_root(Epoch{0}));
    gate.open();
    perform_whole(kSlot);
    EXPECT_THAT(door.signed_messages, SizeIs(1));
    EXPECT_EQ(requests.at(0).randao_reveal,
              FakeDoor::signature(kKey, ethereum::compute_signing_root(message.object_root, message.domain)));
}

TEST_F(ProposalDutyTest, NoneOfOursProposes_NothingHappens) {
    perform_whole(Slot{8});
    EXPECT_THAT(requests, SizeIs(0));
    EXPECT_THAT(reports, SizeIs(0));
    EXPECT_FALSE(duty->due_at(Slot{8}));
}

TEST_F(ProposalDutyTest, ProposersKnownOnlyWithinTheSlot_ProposedStill) {
    proposers_known = false;
    go_to(kSlot);
    perform(kSlot);
    time.advance(3s);
    EXPECT_THAT(requests, SizeIs(0));
    proposers_known = true;
    duty->wake();
    time.advance(1s);
    EXPECT_EQ(report().done, 1U) << describe(report());
    EXPECT_EQ(report().started, Duration{3s});
}

TEST_F(ProposalDutyTest, ProposersNeverKnown_LookedForUntilTheSlotsEnd) {
    proposers_known = false;
    perform_whole(kSlot);
    proposers_known = true;
    duty->wake();
    time.advance(1s);
    EXPECT_THAT(requests, SizeIs(0));
    EXPECT_THAT(reports, SizeIs(0));
}

TEST_F(ProposalDutyTest, ProgramEnds_NoProposerIsWaitedFor) {
    const std::size_t tasks = group.size();
    go_to(Slot{8});
    perform(Slot{8});
    time.advance(1s);
    EXPECT_EQ(group.size(), tasks + 1);
    duty->look_no_more();
    time.advance(1ms);
    EXPECT_EQ(group.size(), tasks);
}

TEST_F(ProposalDutyTest, GateClosed_NothingIsAskedFor) {
    gate.close();
    perform_whole(kSlot);
    EXPECT_EQ(asked("produce_block"), 0U);
    EXPECT_TRUE(report().only_decided);
    EXPECT_EQ(report().missed_count(), 0U);
}

TEST_F(ProposalDutyTest, GateOpensWithinTheSlot_ProposedStill) {
    gate.close();
    go_to(kSlot);
    perform(kSlot);
    time.advance(4s);
    EXPECT_TRUE(duty->idle());
    gate.open();
    time.advance(1s);
    EXPECT_EQ(report().done, 1U);
    EXPECT_THAT(fakes[0]->published_blocks, SizeIs(1));
}

TEST_F(ProposalDutyTest, GateClosesBeforeItIsSigned_NotSigned) {
    quorum.on_request = [this] { gate.close(); };
    perform_whole(kSlot);
    EXPECT_TRUE(report().only_decided);
    EXPECT_THAT(door.made, SizeIs(0));
    EXPECT_THAT(fakes[0]->published_blocks, SizeIs(0));
}

TEST_F(ProposalDutyTest, Fenced_Missed) {
    quorum.fence_at_next_request = protection::Tenure{};
    perform_whole(kSlot);
    expect_missed(MissedReason::kFenced, "fenced by");
}

TEST_F(ProposalDutyTest, QuorumAwayForAMoment_AskedAgain) {
    quorum.late.insert(kKey);
    perform_whole(kSlot);
    EXPECT_EQ(report().done, 1U);
    ASSERT_THAT(quorum.block_requests, SizeIs(2));
    EXPECT_EQ(quorum.block_requests[0].signing_root, quorum.block_requests[1].signing_root);
}

TEST_F(ProposalDutyTest, NoQuorumUntilTheSlotsEnd_Missed) {
    quorum.available = false;
    perform_whole(kSlot);
    expect_missed(MissedReason::kNoQuorum, "protector 2: connection refused");
}

TEST_F(ProposalDutyTest, Refused_Missed) {
    quorum.refused.insert(kKey);
    perform_whole(kSlot);
    expect_missed(MissedReason::kRefused, "halted");
    EXPECT_THAT(quorum.block_requests, SizeIs(1)) << "asking again can't help";
}

TEST_F(ProposalDutyTest, AnotherBlockOfTheSlotIsRecorded_AReasonOfItsOwn) {
    quorum.recorded_block = protection::BlockMark{kSlot, testing::root_of(9)};
    perform_whole(kSlot);
    expect_missed(MissedReason::kAlreadyRecorded, "conflicts");
}

class ProposalAfterTakeoverTest : public ProposalDutyTest {
protected:
    const Root previous_block = testing::root_of(9);

    // Goes on duty after the previous instance's block was approved. Two seconds later, one node has `imported`.
    void take_over(const Root& imported) {
        quorum.recorded_block = protection::BlockMark{
            kSlot, ethereum::compute_signing_root(previous_block, domain(ethereum::kDomainBeaconProposer, Epoch{0}))};
        gate.close();
        go_to(kSlot);
        perform(kSlot);
        time.advance(1s);
        gate.open();
        time.advance(2s);
        EXPECT_THAT(quorum.block_requests, SizeIs(1));
        EXPECT_TRUE(duty->idle()) << "waiting for the block must not delay a handover";
        fakes[0]->head = imported;
        time.advance(10s);
        EXPECT_THAT(door.made, SizeIs(0));
    }
};

TEST_F(ProposalAfterTakeoverTest, RecordedBlockArrives_NotMissed) {
    take_over(previous_block);
    EXPECT_EQ(report().missed_count(), 0U);
    EXPECT_EQ(report().done, 0U);
    EXPECT_TRUE(report().only_decided);
}

TEST_F(ProposalAfterTakeoverTest, SlowNodeHasItAndAnotherHangs_NotMissed) {
    fakes[0]->behaviour["block_root"].delay = 1s;
    fakes[1]->behaviour["block_root"].hang = true;
    take_over(previous_block);
    EXPECT_EQ(report().missed_count(), 0U);
}

TEST_F(ProposalAfterTakeoverTest, AllNodesHang_Missed) {
    for (auto* fake : fakes) fake->behaviour["block_root"].hang = true;
    take_over(previous_block);
    expect_missed(MissedReason::kAlreadyRecorded, "conflicts");
}

TEST_F(ProposalAfterTakeoverTest, DifferentBlockArrives_Missed) {
    take_over(testing::root_of(8));
    expect_missed(MissedReason::kAlreadyRecorded, "conflicts");
}

// Without a takeover, the recorded block is another client's.
TEST_F(ProposalDutyTest, RecordedBlockIsInTheChainWithoutATakeover_Missed) {
    quorum.acquires = 1;
    fakes[0]->head = testing::root_of(9);
    quorum.recorded_block = protection::BlockMark{
        kSlot, ethereum::compute_signing_root(fakes[0]->head, domain(ethereum::kDomainBeaconProposer, Epoch{0}))};
    perform_whole(kSlot);
    expect_missed(MissedReason::kAlreadyRecorded, "conflicts");
}

TEST_F(ProposalDutyTest, RecordedBlockIsInTheChainInSharedMode_NotMissed) {
    ASSERT_EQ(quorum.generation(), 0U);
    fakes[0]->head = testing::root_of(9);
    quorum.recorded_block = protection::BlockMark{
        kSlot, ethereum::compute_signing_root(fakes[0]->head, domain(ethereum::kDomainBeaconProposer, Epoch{0}))};
    perform_whole(kSlot);
    EXPECT_EQ(report().missed_count(), 0U);
    EXPECT_EQ(report().what, "proposed by another instance");
}

TEST_F(ProposalDutyTest, BlockOfALaterSlotIsRecorded_Refused) {
    quorum.recorded_block = protection::BlockMark{kSlot + 1, testing::root_of(9)};
    perform_whole(kSlot);
    expect_missed(MissedReason::kRefused, "conflicts");
}

TEST_F(ProposalDutyTest, NoRandao_Missed) {
    door.missing.insert(kKey);
    perform_whole(kSlot);
    expect_missed(MissedReason::kNoRandao, "no such key");
    EXPECT_EQ(asked("produce_block"), 0U);
}

TEST_F(ProposalDutyTest, KeyGoneBeforeTheBlockIsSigned_Missed) {
    quorum.on_request = [this] { door.missing.insert(kKey); };
    perform_whole(kSlot);
    expect_missed(MissedReason::kSigningFailed, "not loaded");
}

TEST_F(ProposalDutyTest, BegunAfterItsSlot_TooLate) {
    go_to(kSlot + 1);
    perform(kSlot);
    time.advance(1s);
    expect_missed(MissedReason::kTooLate, "12000");
    EXPECT_EQ(asked("produce_block"), 0U);
}

TEST_F(ProposalDutyTest, BuildersBlock_PublishedBlinded) {
    settings.use_builder = true;
    plans[2].blinded = true;
    plans[2].payload_gwei = 1000;
    perform_whole(kSlot);
    time.advance(1s);
    EXPECT_EQ(requests.at(0).builder_boost_factor, 90U);
    EXPECT_THAT(report().what, HasSubstr("(builder block)"));
    ASSERT_THAT(fakes[0]->published_blocks, SizeIs(1));
    EXPECT_TRUE(fakes[0]->published_blocks[0]->blinded);
    const Object& sent = fakes[0]->published_blocks[0]->object;
    EXPECT_TRUE(Object::make(nodes->types()->of(ForkName::kFulu).signed_blinded_block, sent.bytes));
}

}  // namespace
}  // namespace holdfast::duties
