// Block selection in ProposalDuty: which nodes are queried, how often, and until when.
#include "tests/shared/duties/proposal_fixture.hpp"

namespace holdfast::duties {
namespace {

using testing::address;
using testing::BlockPlan;
using ::testing::HasSubstr;
using ::testing::SizeIs;

using ProposalChoosingTest = ProposalDutyTest;

TEST_F(ProposalChoosingTest, NodeThatHangs_DecidedAtTwoSeconds) {
    fakes[2]->behaviour["produce_block"] = kHang;
    go_to(kSlot);
    perform(kSlot);
    time.advance(1900ms);
    EXPECT_THAT(reports, SizeIs(0));
    EXPECT_TRUE(duty->due_at(kSlot));
    EXPECT_FALSE(duty->idle());
    time.advance(200ms);
    EXPECT_EQ(report().done, 1U);
    EXPECT_EQ(report().decided, Duration{2000400us});
}

TEST_F(ProposalChoosingTest, NodeThatIsCutOff_IsNamedInAWarning) {
    fakes[2]->behaviour["produce_block"] = after(2200ms);
    ::testing::internal::CaptureStderr();
    perform_whole(kSlot);
    const std::string log = ::testing::internal::GetCapturedStderr();
    EXPECT_THAT(log, HasSubstr("Slot 7: beacon node http://node3 returned no block within 2000 ms"));
    EXPECT_THAT(log, ::testing::Not(HasSubstr("http://node1 returned no block")));
}

TEST_F(ProposalChoosingTest, BuilderAlwaysWanted_ItsBlockIsAwaitedLonger) {
    settings.use_builder = true;
    settings.builder_boost_factor = kBuilderAlways;
    plans[2].blinded = true;
    fakes[2]->behaviour["produce_block"] = after(2200ms);
    fakes[1]->behaviour["produce_block"] = kHang;
    perform_whole(kSlot);
    time.advance(1s);
    EXPECT_THAT(report().what, HasSubstr("from node 3 "));
    EXPECT_EQ(report().decided, Duration{2200ms}) << "the node that hangs is not awaited";
}

TEST_F(ProposalChoosingTest, BuilderAlwaysWanted_ALocalBlockIsTakenBeforeTheAttestationDeadline) {
    settings.use_builder = true;
    settings.builder_boost_factor = kBuilderAlways;
    fakes[2]->behaviour["produce_block"] = kHang;
    perform_whole(kSlot);
    EXPECT_EQ(report().decided, spec.attestation_due(kSlot) * 3 / 4);
}

TEST_F(ProposalChoosingTest, OnlyAFaultyNodeIsOnTime_TheOthersAreAwaitedLonger) {
    plans[0].payee = address(0x22);
    fakes[1]->behaviour["produce_block"] = after(2200ms);
    fakes[2]->behaviour["produce_block"] = kHang;
    perform_whole(kSlot);
    EXPECT_THAT(report().what, HasSubstr("from node 2 "));
    EXPECT_EQ(report().decided, Duration{2200ms});
}

class ProposalCutoffTest : public ProposalDutyTest {
protected:
    ProposalCutoffTest() : ProposalDutyTest(ProposalOptions{.cutoff = 3500ms}) {}
};

TEST_F(ProposalCutoffTest, SlowerNodeWithABetterBlock_IsAwaited) {
    plans[2].payload_gwei = 1'000'000;
    fakes[2]->behaviour["produce_block"] = after(3200ms);
    perform_whole(kSlot);
    EXPECT_THAT(report().what, HasSubstr("from node 3 "));
}

TEST_F(ProposalCutoffTest, NeverLaterThanTheAttestationDeadline) {
    fakes[2]->behaviour["produce_block"] = kHang;
    perform_whole(kGloasSlot);
    EXPECT_EQ(report().decided, Duration{3s});
}

TEST_F(ProposalChoosingTest, LastRequestTimesOut_TheNodesExplanationIsKept) {
    all_nodes("produce_block", failing(ErrorCode::kRefused, "the execution client gave no payload"));
    go_to(kSlot);
    perform(kSlot);
    time.advance(5s);
    all_nodes("produce_block", failing(ErrorCode::kTimeout, "no answer within 4 ms"));
    time.advance(8s);
    expect_missed(MissedReason::kNoBlock, "the execution client gave no payload (the next request timed out)");
}

TEST_F(ProposalChoosingTest, NoBlockBeforeTheCutoff_TheFirstToArriveIsUsed) {
    all_nodes("produce_block", after(5s));
    fakes[1]->behaviour["produce_block"] = after(3s);
    perform_whole(kSlot);
    EXPECT_THAT(report().what, HasSubstr("from node 2 "));
    EXPECT_EQ(report().decided, Duration{3s});
}

TEST_F(ProposalChoosingTest, NoNodeReturnsABlock_RetriedUntilTheSlotEnds) {
    all_nodes("produce_block", failing(ErrorCode::kMalformed, "500"));
    go_to(kSlot);
    perform(kSlot);
    time.advance(2s);
    const std::size_t times = asked("produce_block");
    EXPECT_GE(times, 12U);
    time.advance(10s);
    expect_missed(MissedReason::kNoBlock, "node 1: http://node1 produce_block: 500");
}

TEST_F(ProposalChoosingTest, NodeThatWasBusy_GivesItsBlockAMomentLater) {
    all_nodes("produce_block", failing(ErrorCode::kUnavailable, "503"));
    go_to(kSlot);
    perform(kSlot);
    time.advance(600ms);
    all_nodes("produce_block", {});
    time.advance(1s);
    EXPECT_EQ(report().done, 1U) << describe(report());
}

TEST_F(ProposalChoosingTest, WrongBlocksAreNeverSigned) {
    for (BlockPlan& plan : plans) plan.proposer = ValidatorIndex{4};
    perform_whole(kSlot);
    expect_missed(MissedReason::kNoBlock, "the proposer is 4, expected 3");
    EXPECT_THAT(quorum.block_requests, SizeIs(0));
}

TEST_F(ProposalChoosingTest, NodesWithoutABlock_StayUsableForOtherDuties) {
    all_nodes("produce_block", failing(ErrorCode::kUnavailable, "500"));
    go_to(kSlot);
    perform(kSlot);
    for (int i = 0; i < 100; ++i) {
        time.advance(100ms);
        ASSERT_EQ(nodes->fit_count(), 3U) << i;
    }
    EXPECT_GE(asked("produce_block"), 60U);
}

TEST_F(ProposalChoosingTest, NodesWithInvalidBlocks_StayUsableForOtherDuties) {
    for (BlockPlan& plan : plans) plan.proposer = ValidatorIndex{4};
    go_to(kSlot);
    perform(kSlot);
    for (int i = 0; i < 100; ++i) {
        time.advance(100ms);
        ASSERT_EQ(nodes->fit_count(), 3U) << i;
    }
}

TEST_F(ProposalChoosingTest, WrongFeeRecipient_NotChosen_LowersTheNodesScore) {
    plans[0].payee = address(0x99);
    plans[0].consensus_gwei = 100;
    go_to(kSlot);
    perform(kSlot);
    time.advance(10ms);
    EXPECT_THAT(report().what, HasSubstr("from node 2 "));
    EXPECT_LT(nodes->states()[0].score, nodes->states()[1].score);
}

TEST_F(ProposalChoosingTest, OnlyWrongFeeRecipients_UsedAndReported) {
    for (BlockPlan& plan : plans) plan.payee = address(0x99);
    perform_whole(kSlot);
    EXPECT_EQ(report().done, 1U);
    EXPECT_THAT(report().what, HasSubstr("though it pays " + to_hex(address(0x99))));
    ASSERT_EQ(duty->problems().size(), 1U);
    EXPECT_THAT(duty->problems().front().detail, HasSubstr("it pays " + to_hex(address(0x99))));
    for (std::size_t node = 0; node < nodes->size(); ++node) nodes->remove(node);
    EXPECT_THAT(duty->problems(), SizeIs(0));
}

// A node that hangs costs only its own block.
TEST_F(ProposalChoosingTest, OneNodeHangsAndTheOtherWasBusy_AskedAgainAMomentLater) {
    all_nodes("produce_block", kHang);
    fakes[1]->behaviour["produce_block"] = failing(ErrorCode::kUnavailable, "503");
    go_to(kSlot);
    perform(kSlot);
    time.advance(300ms);
    EXPECT_EQ(fakes[1]->asked["produce_block"], 2U) << "250 ms after its failure";
    fakes[1]->behaviour["produce_block"] = {};
    time.advance(2s);
    EXPECT_EQ(report().done, 1U) << describe(report());
    EXPECT_THAT(report().what, HasSubstr("from node 2 "));
    EXPECT_EQ(fakes[0]->asked["produce_block"], 1U);
}

TEST_F(ProposalChoosingTest, NodeThatBecomesUsableWithinTheSlot_IsQueriedToo) {
    all_nodes("produce_block", kHang);
    all_nodes("syncing", failing(ErrorCode::kUnavailable, "connection refused"));
    go_to(kSlot);
    perform(kSlot);
    time.advance(1s);
    EXPECT_EQ(asked("produce_block"), 0U);
    fakes[2]->behaviour = {};
    time.advance(3s);
    EXPECT_EQ(report().done, 1U) << describe(report());
}

// Models restarted nodes, which pay their default fee recipient until they receive ours.
class RestartedNodesTest : public ProposalDutyTest {
protected:
    RestartedNodesTest() {
        for (std::size_t i = 0; i < fakes.size(); ++i) {
            plans[i].payee = address(0x99);
            fakes[i]->on_prepare_proposers = [this, i](const std::vector<beacon::ProposerPreparation>& told) -> Result<void> {
                EXPECT_THAT(told, SizeIs(1));
                EXPECT_EQ(told.at(0).validator_index, ValidatorIndex{3});
                plans[i].payee = told.at(0).fee_recipient;
                return success();
            };
        }
    }
};

TEST_F(RestartedNodesTest, WrongFeeRecipient_NodesArePreparedAndQueriedAgain) {
    go_to(kSlot);
    perform(kSlot);
    time.advance(1s);
    EXPECT_EQ(report().done, 1U);
    EXPECT_THAT(report().what, ::testing::Not(HasSubstr("though")));
    for (const FakeBeaconNode* fake : fakes) EXPECT_THAT(fake->prepared, SizeIs(1));
    EXPECT_THAT(duty->problems(), SizeIs(0));
}

TEST_F(RestartedNodesTest, StartedAfterTheCutoff_StillPreparedAndQueriedAgain) {
    go_to(kSlot, 3s);
    perform(kSlot);
    time.advance(1s);
    EXPECT_EQ(report().done, 1U);
    EXPECT_THAT(report().what, ::testing::Not(HasSubstr("though")));
}

TEST_F(RestartedNodesTest, OneCorrectBlock_IsUsedWithoutWaiting) {
    plans[0].payee = address(0x11);
    go_to(kSlot);
    perform(kSlot);
    time.advance(10ms);
    EXPECT_EQ(report().done, 1U);
    EXPECT_THAT(report().what, HasSubstr("from node 1 "));
}

TEST_F(RestartedNodesTest, NoTimeLeft_TheBlockWithTheWrongRecipientIsUsed) {
    all_nodes("produce_block", after(1900ms));
    go_to(kSlot);
    perform(kSlot);
    time.advance(3700ms);
    EXPECT_EQ(report().done, 1U);
    EXPECT_THAT(report().what, HasSubstr("though it pays " + to_hex(address(0x99))));
}

ProposalOptions second_node_proposes() {
    ProposalOptions options;
    options.nodes = {1};
    return options;
}

class ProposalNodesTest : public ProposalDutyTest {
protected:
    ProposalNodesTest() : ProposalDutyTest(second_node_proposes()) {}
};

TEST_F(ProposalNodesTest, OnlyListedNodesAreQueried_PublishedToAll) {
    perform_whole(kSlot);
    EXPECT_EQ(fakes[1]->asked["produce_block"], 1U);
    EXPECT_EQ(asked("produce_block"), 1U);
    for (const FakeBeaconNode* fake : fakes) EXPECT_THAT(fake->published_blocks, SizeIs(1));
}

TEST_F(ProposalNodesTest, NoListedNodeIsUsable_TheOthersAreQueried) {
    fakes[1]->behaviour["syncing"] = failing(ErrorCode::kUnavailable, "connection refused");
    perform_whole(kSlot);
    EXPECT_EQ(report().done, 1U) << describe(report());
    EXPECT_EQ(fakes[1]->asked["produce_block"], 0U);
}

class ProposalRejectionTest : public ProposalDutyTest {
protected:
    void reject_if(bool (*rejects)(const beacon::BlockRequest&), const Error& error) {
        for (FakeBeaconNode* fake : fakes) {
            fake->on_produce_block = [=, produce = fake->on_produce_block](const beacon::BlockRequest& request) {
                return rejects(request) ? Result<beacon::ProducedBlock>{error} : produce(request);
            };
        }
    }
};

TEST_F(ProposalRejectionTest, RejectedBuilderList_TheBlockIsRequestedAtOnceWithoutIt) {
    settings.use_builder = true;
    settings.builders = {builder_at("https://builder.example").value()};
    reject_if([](const beacon::BlockRequest& request) { return !request.builders.builders.empty(); },
              Error{ErrorCode::kInternal, "status 500: illegal character", 500});
    perform_whole(kGloasSlot);
    EXPECT_EQ(report().done, 1U);
    EXPECT_EQ(report().decided, Duration{});
    EXPECT_TRUE(requests.at(0).graffiti.has_value());
    ASSERT_EQ(duty->problems().size(), 3U);
    EXPECT_THAT(duty->problems().front().detail, HasSubstr("only without the builder list"));
    EXPECT_THAT(duty->problems().front().detail, HasSubstr("illegal character"));
    EXPECT_EQ(duty->problems().front().fault, PreparationFault::kBuilderRejected);
}

TEST_F(ProposalRejectionTest, RejectedGraffiti_IsAProblemUntilAWholeRequestIsAccepted) {
    reject_if([](const beacon::BlockRequest& request) { return request.slot == kSlot && request.graffiti; },
              Error{ErrorCode::kRefused, "status 400", 400});
    perform_whole(kSlot);
    EXPECT_EQ(report().done, 1U);
    EXPECT_EQ(requests.at(0).builder_boost_factor, 0U);
    ASSERT_EQ(duty->problems().size(), 3U);
    EXPECT_EQ(duty->problems().front().fault, PreparationFault::kOtherRejected);
    perform_whole(kGloasSlot);
    EXPECT_TRUE(duty->problems().empty());
}

TEST_F(ProposalRejectionTest, ANodeThatRejectsEveryRequest_IsNoProblemOfAnOptionalPart) {
    reject_if([](const beacon::BlockRequest& /*request*/) { return true; }, Error{ErrorCode::kRefused, "status 400", 400});
    perform_whole(kSlot);
    expect_missed(MissedReason::kNoBlock, "status 400");
    EXPECT_TRUE(duty->problems().empty());
}

}  // namespace
}  // namespace holdfast::duties
