// Checkpoint disputes as one instance sees them. The fake quorum records disputes and approves regardless.
#include <gmock/gmock.h>

#include "tests/shared/validator/engine_fixture.hpp"

namespace holdfast::validator {
namespace {

using duties::MissedReason;
using protection::Dispute;
using ::testing::HasSubstr;

class EngineDisputesTest : public EngineFixture {
protected:
    // From the first slot of epoch 3 on, the two nodes that are up follow different branches.
    void split() {
        controls[2].down = true;
        controls[1].own_branch_from = Slot{24};
    }
    [[nodiscard]] HealthCheck check() const {
        const std::vector<HealthCheck> checks = engine->checks();
        return *std::ranges::find(checks, Check::kCheckpoints, &HealthCheck::id);
    }
    [[nodiscard]] Dispute dispute_of_the_other(Dispute::State state) const {
        const ethereum::AttestationData data = chain.data(Slot{24}, Slot{24});
        return {"other", 24, state, {{data.source, data.target}, {data.source, {Epoch{3}, FakeChain::root(0xB1, 24)}}}};
    }
    [[nodiscard]] std::size_t signed_in_epoch(std::uint64_t epoch) const {
        const auto in_epoch = [epoch](const FakeNode::Sent& sent) {
            return sent.slot.value / FakeChain::kSlotsPerEpoch == epoch;
        };
        return static_cast<std::size_t>(std::ranges::count_if(controls[0].sent, in_epoch));
    }
    [[nodiscard]] bool missed_as(std::uint64_t slot, MissedReason reason) const {
        return report_of(slot) != nullptr && report_of(slot)->missed.contains(reason);
    }
};

TEST_F(EngineDisputesTest, ConflictingBranchesAreRecordedAtOnce_AndResolvedWhenAThresholdAgrees) {
    split();
    begin();
    go_to(24, 1s);
    EXPECT_NE(quorum.disputes.blocking(Epoch{3}), nullptr);
    go_to(26, 1s);
    EXPECT_EQ(signed_in_epoch(3), 0U);
    EXPECT_TRUE(missed_as(24, MissedReason::kDisputedCheckpoints));
    EXPECT_FALSE(check().ok);
    EXPECT_FALSE(moves_duty(check().impact()));
    EXPECT_THAT(check().detail, HasSubstr(to_hex(FakeChain::root(0xB1, 24))));
    EXPECT_THAT(check().detail, HasSubstr("holdfast protection dismiss unnamed"));
    controls[2].down = false;
    go_to(27, 0s);
    EXPECT_EQ(quorum.disputes.blocking(Epoch{3}), nullptr);
    EXPECT_TRUE(check().ok);
    EXPECT_EQ(signed_in_epoch(3), 2U);
}

TEST_F(EngineDisputesTest, AMinorityOnAnotherBranchIsNoDispute) {
    controls[0].own_branch_from = Slot{24};
    controls[2].block_delay = 3s;
    begin();
    go_to(32, 0s);
    EXPECT_TRUE(quorum.disputes.all().empty());
    expect_all_attested(3, 1, controls[1]);
    expect_right_heads(controls[1]);
}

TEST_F(EngineDisputesTest, ALateBlockAtTheEpochBoundaryIsNoDispute) {
    controls[2].down = true;
    begin();
    go_to(23, 0s);
    controls[1].block_delay = 9s;
    go_to(25, 0s);
    EXPECT_TRUE(quorum.disputes.all().empty());
    ASSERT_NE(report_of(24), nullptr);
    EXPECT_EQ(report_of(24)->attested, 2U);
}

TEST_F(EngineDisputesTest, TheOtherInstancesDisputeBindsUs_AlsoInLaterEpochs_UntilItIsDismissed) {
    begin();
    quorum.disputes.merge({dispute_of_the_other(Dispute::State::kOpen)});
    go_to(33, 6s);
    expect_all_attested(2, 1, controls[0]);
    EXPECT_EQ(signed_in_epoch(3) + signed_in_epoch(4), 0U);
    EXPECT_TRUE(missed_as(32, MissedReason::kDisputedCheckpoints));
    EXPECT_THAT(check().detail, HasSubstr("holdfast protection dismiss other"));
    quorum.disputes.merge({dispute_of_the_other(Dispute::State::kDismissed)});
    go_to(34, 0s);
    EXPECT_EQ(signed_in_epoch(4), 2U) << "the slot in which it ended is not lost";
}

TEST_F(EngineDisputesTest, ADismissedDisputeIsNotReopenedWhileTheSplitLasts) {
    split();
    begin();
    go_to(25, 0s);
    ASSERT_EQ(quorum.disputes.all().size(), 1U);
    Dispute dismissed = quorum.disputes.all().front();
    dismissed.state = Dispute::State::kDismissed;
    quorum.disputes.merge({dismissed});
    go_to(34, 1s);
    EXPECT_EQ(quorum.disputes.all(), std::vector{dismissed});
    EXPECT_TRUE(missed_as(33, MissedReason::kNoAgreement));
    EXPECT_EQ(signed_in_epoch(3), 0U) << "our own threshold still applies";
}

TEST_F(EngineDisputesTest, ARestartedWitnessResolvesItsOwnDispute) {
    Dispute ours = dispute_of_the_other(Dispute::State::kOpen);
    ours.witness = quorum.instance();
    quorum.disputes.merge({ours});
    begin_warm();
    go_to(18, 0s);
    EXPECT_EQ(quorum.disputes.all().front().state, Dispute::State::kResolved);
}

TEST_F(EngineDisputesTest, KeptAttestationsForTheLosingTargetAreNotCaughtUp) {
    begin_warm();
    go_to(26, 0s);
    Dispute resolved = dispute_of_the_other(Dispute::State::kResolved);
    resolved.agreed = resolved.claims[1].target;
    quorum.disputes.merge({resolved});
    go_to(26, 11s);
    engine->reopen();
    go_to(27, 0s);
    EXPECT_EQ(signed_in_epoch(3), 0U);
    EXPECT_TRUE(missed_as(25, MissedReason::kDisputedCheckpoints));
}

TEST_F(EngineDisputesTest, AWaitingAttestationForTheLosingTargetIsNotSigned) {
    begin();
    quorum.disputes.merge({dispute_of_the_other(Dispute::State::kOpen)});
    go_to(26, 6s);
    Dispute resolved = dispute_of_the_other(Dispute::State::kResolved);
    resolved.agreed = resolved.claims[1].target;
    quorum.disputes.merge({resolved});
    go_to(27, 0s);
    EXPECT_EQ(signed_in_epoch(3), 0U);
    EXPECT_TRUE(missed_as(26, MissedReason::kDisputedCheckpoints));
    EXPECT_THAT(check().detail, HasSubstr("resolved for another target"));
    EXPECT_FALSE(check().ok);
    go_to(28, 0s);
    EXPECT_EQ(signed_in_epoch(3), 2U) << "a threshold has confirmed the target after the resolution";
    EXPECT_TRUE(check().ok);
}

TEST_F(EngineDisputesTest, AReorgAfterTheResolutionCostsNoAttestation) {
    split();
    begin();
    go_to(25, 0s);
    controls[0].own_branch_from = Slot{24};
    go_to(26, 0s);
    ASSERT_EQ(quorum.disputes.all().at(0).agreed->root, FakeChain::root(0xB1, 24));
    controls[0].own_branch_from = controls[1].own_branch_from = std::nullopt;
    go_to(32, 0s);
    EXPECT_EQ(signed_in_epoch(3), 14U);
}

TEST_F(EngineDisputesTest, ARivalBranchWhoseNodeIsGone_EndsAfterHalfAnEpoch_AndCountsAgainWhenItReturns) {
    split();
    begin_warm();
    go_to(25, 1s);
    controls[1].down = true;
    go_to(28, 6s);
    EXPECT_FALSE(quorum.disputes.all().at(0).agreed);
    go_to(29, 1s);
    EXPECT_EQ(quorum.disputes.all().at(0).agreed, chain.data(Slot{28}, Slot{28}).target);
    EXPECT_TRUE(quorum.disputes.all().at(0).open()) << "the other instance may follow the rival branch";
    controls[1].down = false;
    go_to(31, 1s);
    EXPECT_FALSE(quorum.disputes.all().at(0).agreed);
}

TEST_F(EngineDisputesTest, ARivalBranchWithoutABlockForTwoEpochs_Ends_AndOpensNoOtherDispute) {
    split();
    controls[1].last_block = Slot{24};
    begin_warm();
    go_to(40, 6s);
    EXPECT_FALSE(quorum.disputes.all().at(0).agreed);
    go_to(41, 1s);
    Dispute dispute = quorum.disputes.all().at(0);
    EXPECT_EQ(dispute.agreed, chain.data(Slot{40}, Slot{40}).target);
    dispute.state = Dispute::State::kResolved;
    quorum.disputes.merge({dispute});
    go_to(50, 0s);
    EXPECT_EQ(quorum.disputes.all(), std::vector{dispute});
    EXPECT_TRUE(check().ok);
}

TEST_F(EngineDisputesTest, ARivalBranchThatGrows_NeverEnds_NorDoesOneWhileAllNodesAreGone) {
    split();
    begin_warm();
    go_to(50, 0s);
    EXPECT_FALSE(quorum.disputes.all().at(0).agreed);
    controls[0].down = controls[1].down = true;
    go_to(60, 0s);
    controls[1].down = false;
    go_to(62, 1s);
    EXPECT_FALSE(quorum.disputes.all().at(0).agreed);
    EXPECT_TRUE(quorum.disputes.all().at(0).open());
}

TEST_F(EngineDisputesTest, TheOtherInstancesDisputeIsResolved_OnlyIfOurNodesConfirmItsRemainingTarget) {
    begin();
    Dispute dispute = dispute_of_the_other(Dispute::State::kOpen);
    dispute.agreed = dispute.claims[1].target;
    quorum.disputes.merge({dispute});
    go_to(27, 6s);
    EXPECT_EQ(signed_in_epoch(3), 0U);
    ++dispute.sequence;
    dispute.agreed = dispute.claims[0].target;
    quorum.disputes.merge({dispute});
    go_to(29, 0s);
    EXPECT_EQ(quorum.disputes.all().at(0).state, Dispute::State::kResolved);
    EXPECT_EQ(signed_in_epoch(3), 2U);
}

TEST_F(EngineDisputesTest, ADisputeThatNoQuorumHasRecordedSaysSo_AndIsRecordedLater) {
    split();
    begin();
    quorum.available = false;
    go_to(25, 0s);
    EXPECT_THAT(check().detail, HasSubstr("No quorum of protectors"));
    quorum.available = true;
    go_to(25, 2s);
    EXPECT_NE(quorum.disputes.blocking(Epoch{3}), nullptr);
    EXPECT_THAT(check().detail, ::testing::Not(HasSubstr("No quorum of protectors")));
}

}  // namespace
}  // namespace holdfast::validator
