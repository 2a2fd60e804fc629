// Publishing in ProposalDuty: the signed block and, from Gloas on, its payload.
#include "tests/shared/duties/proposal_fixture.hpp"

namespace holdfast::duties {
namespace {

using ethereum::ForkName;
using ethereum::schema::Object;
using testing::BlockPlan;
using ::testing::HasSubstr;
using ::testing::SizeIs;

class ProposalPublishingTest : public ProposalDutyTest {
protected:
    // Requires that the nodes were queried. All return the same block.
    [[nodiscard]] Root root_of_block() const {
        BlockPlan plan = plans[0];
        plan.fork = requests.at(0).fork;
        plan.slot = requests.at(0).slot;
        plan.randao = requests.at(0).randao_reveal;
        const beacon::ProducedBlock made = testing::make_block(plan, ethereum::kMainnetPreset);
        return hash_tree_root(*made.block().type, made.block().bytes);
    }
};

TEST_F(ProposalPublishingTest, NoNodeAcceptsTheBlock_PublishedAgain) {
    all_nodes("publish_block", failing(ErrorCode::kUnavailable, "connection refused"));
    go_to(kSlot);
    perform(kSlot);
    time.advance(3s);
    all_nodes("publish_block", {});
    time.advance(3s);
    EXPECT_EQ(report().done, 1U) << describe(report());
    EXPECT_THAT(quorum.block_requests, SizeIs(1));
    EXPECT_THAT(door.made, SizeIs(1)) << "signed once";
}

TEST_F(ProposalPublishingTest, NoNodeEverAcceptsTheBlock_Missed) {
    all_nodes("publish_block", failing(ErrorCode::kUnavailable, "connection refused"));
    perform_whole(kSlot);
    expect_missed(MissedReason::kPublishFailed, "connection refused");
    EXPECT_TRUE(duty->due_at(kSlot));
}

// This happens with a builder block that the relay publishes, and with a block that the node already has.
TEST_F(ProposalPublishingTest, NodesOnlyBroadcast_NotResent_DoneOnceInTheChain) {
    for (FakeBeaconNode* fake : fakes) fake->receipt = beacon::BlockReceipt::kSentOn;
    go_to(kSlot);
    perform(kSlot);
    time.advance(2s);
    EXPECT_THAT(reports, SizeIs(0));
    fakes[1]->head = root_of_block();
    time.advance(1s);
    EXPECT_EQ(report().done, 1U) << describe(report());
    ASSERT_TRUE(report().posted);
    EXPECT_LT(*report().posted, 100ms);
    EXPECT_EQ(asked("publish_block"), 3U);
    EXPECT_FALSE(duty->due_at(kSlot));
}

TEST_F(ProposalPublishingTest, NodesOnlyBroadcast_NeverInTheChain_Missed) {
    for (FakeBeaconNode* fake : fakes) fake->receipt = beacon::BlockReceipt::kSentOn;
    perform_whole(kSlot);
    time.advance(1s);
    EXPECT_EQ(report().done, 0U);
    ASSERT_TRUE(report().missed.contains(MissedReason::kPublishFailed)) << describe(report());
    EXPECT_THAT(report().missed.at(MissedReason::kPublishFailed).detail, HasSubstr("202"));
    EXPECT_EQ(asked("publish_block"), 3U);
}

TEST_F(ProposalPublishingTest, BlindedBlockAcceptedWith200_CountsOnceANodeHasIt) {
    settings.use_builder = true;
    for (BlockPlan& plan : plans) plan.blinded = true;
    go_to(kSlot);
    perform(kSlot);
    time.advance(2s);
    EXPECT_THAT(reports, SizeIs(0));
    fakes[1]->head = root_of_block();
    time.advance(1s);
    EXPECT_EQ(report().done, 1U) << describe(report());
    EXPECT_EQ(asked("publish_block"), 3U);
}

TEST_F(ProposalPublishingTest, BlindedBlockAcceptedWith200_TheRelayWithholdsIt_Missed) {
    settings.use_builder = true;
    for (BlockPlan& plan : plans) plan.blinded = true;
    perform_whole(kSlot);
    time.advance(1s);
    EXPECT_EQ(report().done, 0U);
    ASSERT_TRUE(report().missed.contains(MissedReason::kPublishFailed)) << describe(report());
    EXPECT_THAT(report().missed.at(MissedReason::kPublishFailed).detail, HasSubstr("the relay accepted the blinded block"));
    EXPECT_EQ(asked("publish_block"), 3U);
}

// The node's first response was lost.
TEST_F(ProposalPublishingTest, NodesRefuseABlockThatTheyHave_TheChainShowsIt) {
    all_nodes("publish_block", failing(ErrorCode::kRefused, "400 already known"));
    go_to(kSlot);
    perform(kSlot);
    time.advance(2s);
    fakes[0]->head = root_of_block();
    time.advance(1s);
    EXPECT_EQ(report().done, 1U) << describe(report());
}

// Models a proxy in front of the node that has timed out.
TEST_F(ProposalPublishingTest, NodesReturn503_AHeadEventShowsTheBlock) {
    all_nodes("publish_block", failing(ErrorCode::kUnavailable, "status 503"));
    go_to(kSlot);
    perform(kSlot);
    time.advance(500ms);
    EXPECT_THAT(reports, SizeIs(0));
    announced = root_of_block();
    time.advance(2s);
    EXPECT_EQ(report().done, 1U) << describe(report());
}

TEST_F(ProposalPublishingTest, Gloas_SlowResponsesToTheBlock_AHeadEventReleasesThePayload) {
    all_nodes("publish_block", after(7s));
    go_to(kGloasSlot);
    perform(kGloasSlot);
    time.advance(1s);
    EXPECT_THAT(fakes[1]->published_envelopes, SizeIs(0));
    announced = root_of_block();
    time.advance(300ms);
    EXPECT_THAT(fakes[1]->published_envelopes, SizeIs(1));
    time.advance(kSlotTime);
    EXPECT_THAT(fakes[1]->published_envelopes, SizeIs(1));
}

TEST_F(ProposalPublishingTest, Gloas_PayloadFollowsTheBlock) {
    perform_whole(kGloasSlot);
    const ethereum::BlockTypes& types = nodes->types()->of(ForkName::kGloas);
    ASSERT_THAT(fakes[1]->published_blocks, SizeIs(1));
    const Object& block = fakes[1]->published_blocks[0]->object;
    EXPECT_TRUE(Object::make(types.signed_block, block.bytes)) << "the payload is published separately";
    ASSERT_THAT(fakes[1]->published_envelopes, SizeIs(1));
    const Object& sent = fakes[1]->published_envelopes[0]->object;
    ASSERT_TRUE(Object::make(types.signed_envelope_contents, sent.bytes));
    const auto envelope = sent.find({"signed_execution_payload_envelope", "message"});
    EXPECT_EQ(ethereum::schema::find(*envelope.type, envelope.bytes, {"beacon_block_root"}).as_bytes<Root>(),
              hash_tree_root(*block.find({"message"}).type, block.find({"message"}).bytes));
    const Root root = ethereum::compute_signing_root(hash_tree_root(*envelope.type, envelope.bytes),
                                                     domain(ethereum::kDomainBeaconBuilder, Epoch{1}));
    EXPECT_EQ(sent.find({"signed_execution_payload_envelope", "signature"}).as_bytes<Signature>(),
              FakeDoor::signature(kKey, root));
    EXPECT_EQ(sent.find({"blobs"}).bytes.size(), 131'072U);
    const DutyReport* of_payload = report_of(DutyKind::kEnvelope);
    ASSERT_NE(of_payload, nullptr);
    EXPECT_EQ(of_payload->done, 1U) << describe(*of_payload);
    EXPECT_EQ(of_payload->deadline, spec.payload_due(kGloasSlot));
}

TEST_F(ProposalPublishingTest, Gloas_BuildersBid_NoPayloadOfOurs) {
    settings.use_builder = true;
    for (BlockPlan& plan : plans) plan.builder_index = 5;
    for (BlockPlan& plan : plans) plan.with_contents = false;
    perform_whole(kGloasSlot);
    EXPECT_EQ(report().done, 1U);
    EXPECT_EQ(report_of(DutyKind::kEnvelope), nullptr);
}

TEST_F(ProposalPublishingTest, Gloas_BlockOnlyBroadcastOrRefused_PayloadIsStillSent) {
    fakes[0]->receipt = beacon::BlockReceipt::kSentOn;
    fakes[1]->behaviour["publish_block"] = failing(ErrorCode::kRefused, "400 already known");
    fakes[2]->behaviour["publish_block"] = failing(ErrorCode::kRefused, "400 already known");
    go_to(kGloasSlot);
    perform(kGloasSlot);
    time.advance(100ms);
    EXPECT_THAT(fakes[0]->published_envelopes, SizeIs(1));
}

TEST_F(ProposalPublishingTest, Gloas_NodeKeptThePayload_ItsDutyIsMissed) {
    for (BlockPlan& plan : plans) plan.with_contents = false;
    perform_whole(kGloasSlot);
    EXPECT_EQ(report().done, 1U);
    const DutyReport* of_payload = report_of(DutyKind::kEnvelope);
    ASSERT_NE(of_payload, nullptr);
    EXPECT_TRUE(of_payload->missed.contains(MissedReason::kNoPayload));
}

TEST_F(ProposalPublishingTest, Gloas_NodesThatDoNotHaveTheBlockYet_PayloadSentAgain) {
    all_nodes("publish_envelope", failing(ErrorCode::kMalformed, "400 unknown block"));
    go_to(kGloasSlot);
    perform(kGloasSlot);
    time.advance(400ms);
    all_nodes("publish_envelope", {});
    time.advance(400ms);
    EXPECT_THAT(fakes[0]->published_envelopes, SizeIs(1));
    const DutyReport* of_payload = report_of(DutyKind::kEnvelope);
    ASSERT_NE(of_payload, nullptr);
    EXPECT_EQ(of_payload->done, 1U) << describe(*of_payload);
}

// A faulty node accepts anything; the others do not have the block yet.
TEST_F(ProposalPublishingTest, Gloas_OnlyOneNodeAcceptsThePayload_ResentToTheOthers) {
    for (const std::size_t i : {1U, 2U}) {
        fakes[i]->behaviour["publish_envelope"] = failing(ErrorCode::kRefused, "400 unknown block");
    }
    go_to(kGloasSlot);
    perform(kGloasSlot);
    time.advance(400ms);
    EXPECT_FALSE(duty->idle());
    EXPECT_EQ(report_of(DutyKind::kEnvelope), nullptr);
    all_nodes("publish_envelope", {});
    time.advance(400ms);
    for (FakeBeaconNode* fake : fakes) EXPECT_THAT(fake->published_envelopes, SizeIs(1));
    EXPECT_EQ(fakes[0]->asked["publish_envelope"], 1U) << "not resent to a node that has it";
    const DutyReport* of_payload = report_of(DutyKind::kEnvelope);
    ASSERT_NE(of_payload, nullptr);
    EXPECT_EQ(of_payload->done, 1U);
    EXPECT_THAT(describe(*of_payload), HasSubstr("accepted by 3 of 3 nodes"));
    ASSERT_TRUE(of_payload->posted);
    EXPECT_LT(*of_payload->posted, 100ms) << "the time of the first acceptance";
    EXPECT_TRUE(duty->idle());
}

TEST_F(ProposalPublishingTest, Gloas_NodesThatRefuseThePayload_RetriedAndReported) {
    for (const std::size_t i : {1U, 2U}) {
        fakes[i]->behaviour["publish_envelope"] = failing(ErrorCode::kRefused, "400 unknown block");
    }
    perform_whole(kGloasSlot);
    EXPECT_EQ(fakes[1]->asked["publish_envelope"], 4U);
    EXPECT_EQ(fakes[2]->asked["publish_envelope"], 4U);
    const DutyReport* of_payload = report_of(DutyKind::kEnvelope);
    ASSERT_NE(of_payload, nullptr);
    EXPECT_EQ(of_payload->done, 1U);
    EXPECT_THAT(describe(*of_payload), HasSubstr("accepted by 1 of 3 nodes"));
}

TEST_F(ProposalPublishingTest, Gloas_NoNodeAcceptsThePayload_ItsDutyIsMissed) {
    all_nodes("publish_envelope", failing(ErrorCode::kUnavailable, "connection refused"));
    perform_whole(kGloasSlot);
    EXPECT_EQ(report().done, 1U);
    const DutyReport* of_payload = report_of(DutyKind::kEnvelope);
    ASSERT_NE(of_payload, nullptr);
    EXPECT_TRUE(of_payload->missed.contains(MissedReason::kPublishFailed)) << describe(*of_payload);
}

TEST_F(ProposalPublishingTest, Gloas_BlockNotPublished_NoPayloadEither) {
    all_nodes("publish_block", failing(ErrorCode::kUnavailable, "connection refused"));
    perform_whole(kGloasSlot);
    EXPECT_EQ(asked("publish_envelope"), 0U);
    EXPECT_EQ(report_of(DutyKind::kEnvelope), nullptr);
}

}  // namespace
}  // namespace holdfast::duties
