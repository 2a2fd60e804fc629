// The outcome figure and its verdicts, from scripted slots.
#include "shared/validator/reports/outcome_window.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace holdfast::validator {
namespace {

using duties::MissedReason;
using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::Pair;

// What the chain shows of the attestations and the block that were published for one slot.
struct Published {
    Slot slot;
    std::size_t published{0};
    std::size_t later_blocks{0};
    std::size_t included{0};
    bool block_lost{false};
    std::size_t all_due{0};
    std::size_t all_included{0};
    std::size_t wrong_head{0};
    std::size_t all_wrong_head{0};
};

class OutcomeWindowTest : public ::testing::Test {
protected:
    void evaluate() {
        std::vector<SlotFigures> all;
        for (const auto& [at, figures] : slots) all.push_back(figures);
        window.follow_clock(now);
        window.update(all, now);
    }
    void update(const std::vector<Published>& published, Slot at) {
        for (const Published& one : published) {
            SlotFigures figures{.slot = one.slot,
                                .due = one.published + suspended,
                                .done = one.included,
                                .wrong_head = one.wrong_head,
                                .later_blocks = one.later_blocks,
                                .all = {one.all_due + suspended, one.all_included, one.all_wrong_head},
                                .accepted = one.published,
                                .published = one.published,
                                .included = one.included,
                                .block_lost = one.block_lost};
            const std::size_t absent = one.published - one.included;
            if (absent > 0)
                (one.later_blocks < kBlocksToJudge ? figures.pending : figures.missed[MissedReason::kNotIncluded]) = absent;
            if (suspended > 0) figures.missed[MissedReason::kSuspended] = suspended;
            slots[one.slot] = figures;
        }
        now = at;
        evaluate();
    }
    // The next slot: four of ours and 100 other attestations are due.
    void on_chain(std::size_t ours, std::size_t others = 100) {
        update({{slot, 4, 2, ours, false, 104, ours + others}}, slot + 2);
        slot = slot + 1;
    }
    void miss(MissedReason reason, std::size_t count, bool check_fails) {
        duties::SlotReport report;
        report.slot = slot;
        report.epoch = Epoch{slot.value / 8};
        const Loss loss = window.classify(report, reason, [check_fails](Check) { return check_fails; });
        SlotFigures& figures = slots[slot] = {.slot = slot, .due = 4, .pending = 4 - count, .accepted = 4 - count};
        if (count > 0) figures.missed[reason] = count;
        figures.losses = loss == Loss::kNone ? 0 : count;
        figures.unexplained = loss == Loss::kUnexplained ? count : 0;
        // The previous slot's other attestations are in this slot's block.
        if (const auto previous = slots.find(slot - 1); previous != slots.end()) {
            SlotFigures& before = previous->second;
            before.done = before.published = before.included = std::exchange(before.pending, 0);
            before.later_blocks = 1;
        }
        evaluate();
        slot = slot + 1;
    }
    [[nodiscard]] bool failing() const { return !window.loss().empty(); }
    [[nodiscard]] Outcome figure() const { return window.figure().value_or(Outcome{}); }

    Slot slot{16};
    Slot now{10};
    std::size_t suspended{0};
    std::map<Slot, SlotFigures> slots;
    OutcomeWindow window{8, Slot{10}};
};

TEST_F(OutcomeWindowTest, TotalLoss_OneSlotIsNoFailure_TwoAre) {
    update({{Slot{10}, 30, 2, 0}}, Slot{12});
    EXPECT_FALSE(failing());
    update({{Slot{11}, 30, 1, 0}}, Slot{12});
    EXPECT_THAT(window.loss(), HasSubstr("none of the 60 attestations"));
    update({{Slot{12}, 30, 1, 30}}, Slot{13});
    EXPECT_FALSE(failing());
}

TEST_F(OutcomeWindowTest, TotalLoss_SingleValidatorNeedsTwoEpochs_AndALateAggregateIsWaitedFor) {
    update({{Slot{11}, 1, 8, 0}}, Slot{19});
    update({{Slot{22}, 1, 1, 0}}, Slot{23});
    EXPECT_FALSE(failing());
    update({{Slot{22}, 1, 2, 0}}, Slot{24});
    EXPECT_TRUE(failing());
}

TEST_F(OutcomeWindowTest, TotalLoss_LostBlockCountsAsAMissingSlot_UntilItArrives) {
    update({{Slot{11}, 0, 0, 0, true}}, Slot{11});
    EXPECT_FALSE(failing());
    update({{Slot{10}, 30, 1, 0}}, Slot{12});
    EXPECT_TRUE(failing());
    update({{Slot{11}, 0, 0, 0, false}}, Slot{12});
    EXPECT_FALSE(failing());
}

TEST_F(OutcomeWindowTest, LastLossIsTheLatestOfAnyKind) {
    update({{Slot{12}, 0, 0, 0, true}, {Slot{15}, 0, 0, 0, true}}, Slot{16});
    EXPECT_TRUE(failing());
    EXPECT_EQ(window.last_loss(), Slot{15});
    miss(MissedReason::kPublishFailed, 4, false);
    EXPECT_EQ(window.last_loss(), Slot{16});
}

TEST_F(OutcomeWindowTest, FigureIsCurrentOnlyWhileAttestationsAreIncluded) {
    miss(MissedReason::kChainSplit, 0, false);
    miss(MissedReason::kChainSplit, 4, false);
    EXPECT_TRUE(figure().is_current) << "the latest slot may still await its block";
    miss(MissedReason::kChainSplit, 4, false);
    EXPECT_FALSE(figure().poor);
    EXPECT_FALSE(figure().is_current);
    miss(MissedReason::kChainSplit, 0, false);
    EXPECT_FALSE(figure().is_current) << "published, but not included yet";
    miss(MissedReason::kChainSplit, 0, false);
    EXPECT_TRUE(figure().is_current);
}

TEST_F(OutcomeWindowTest, FigureIsNotCurrentAfterASlotWithUnknownDuties) {
    on_chain(4);
    slots[slot] = {.slot = slot, .duties_known = false};
    evaluate();
    EXPECT_EQ(figure().included, 4U);
    EXPECT_FALSE(figure().is_current);
}

TEST_F(OutcomeWindowTest, AttestationsOfThePreviousInstanceAreNotJudged) {
    update({{Slot{9}, 30, 2, 0}, {Slot{8}, 30, 3, 0}}, Slot{11});
    EXPECT_FALSE(failing());
    EXPECT_FALSE(window.figure());
}

TEST_F(OutcomeWindowTest, WindowIsTwoEpochsOrSixteenDue) {
    for (int i = 0; i < 40; ++i) on_chain(4);
    EXPECT_EQ(figure().text(), "60 of 60 attestations of slots 41 to 55 are on the chain (network: 100 %)");
    EXPECT_TRUE(window.confirmed());
    for (slot = Slot{100}; slot < Slot{400}; slot = slot + 8) update({{slot, 1, 2, 1}}, slot + 2);
    EXPECT_EQ(figure().due, 16U);
}

TEST_F(OutcomeWindowTest, LossThatTheNetworkSharesIsShown_AndIsNoFailure) {
    for (int i = 0; i < 16; ++i) on_chain(2, 50);
    EXPECT_FALSE(failing());
    EXPECT_THAT(figure().text(), HasSubstr("30 of 60 attestations"));
    EXPECT_THAT(figure().text(), HasSubstr("(network: 50 %); missed: 30 not_included"));
}

// Otherwise two instances that both lose a part would take duty from each other without the back-off.
TEST_F(OutcomeWindowTest, IntermittentLossStaysAFailure_AndIsNeverConfirmed) {
    for (int i = 0; i < 40; ++i) {
        on_chain(i % 4 == 3 ? 0 : 4);
        EXPECT_EQ(failing(), i >= 7) << i;
        EXPECT_FALSE(window.confirmed()) << i;
    }
    for (int i = 0; i < 7; ++i) on_chain(4);
    EXPECT_FALSE(failing());
}

TEST_F(OutcomeWindowTest, MissesCountAgainstInclusionUnlessTheirCheckIsFailing) {
    for (int i = 0; i < 4; ++i) miss(MissedReason::kNoQuorum, 2, true);
    EXPECT_FALSE(failing());
    EXPECT_TRUE(figure().poor);
    for (int i = 0; i < 4; ++i) miss(MissedReason::kDisputedCheckpoints, 4, false);
    EXPECT_THAT(window.loss(), HasSubstr("16 disputed_checkpoints, 8 no_quorum"));
}

TEST_F(OutcomeWindowTest, FailureBeforePublishingEndsWithTheFirstGoodSlot) {
    for (int i = 0; i < 4; ++i) miss(MissedReason::kSigningFailed, 1, true);
    EXPECT_TRUE(failing());
    miss(MissedReason::kSigningFailed, 0, true);
    EXPECT_FALSE(failing());
    EXPECT_FALSE(figure().poor);
}

TEST_F(OutcomeWindowTest, SuspendedValidatorsAreDue_AndNoAlarm) {
    suspended = 12;
    for (int i = 0; i < 8; ++i) on_chain(4);
    EXPECT_THAT(figure().missed, ElementsAre(Pair("suspended", 96)));
    EXPECT_EQ(figure().due, 128U);
    EXPECT_FALSE(figure().poor);
}

TEST_F(OutcomeWindowTest, RefusalsBelowTheFloorAreRoutineForTwoEpochs) {
    for (int i = 0; i < 16; ++i) miss(MissedReason::kBelowFloor, 4, false);
    EXPECT_THAT(figure().missed, ElementsAre(Pair("below_floor", 64)));
    EXPECT_FALSE(figure().poor);
    for (int i = 0; i < 2; ++i) miss(MissedReason::kBelowFloor, 4, false);
    EXPECT_TRUE(figure().poor);
}

TEST(MissedReasonChecks, EveryReasonBelongsToAKnownCheck) {
    for (const duties::MissedReasonText& reason : duties::missed_reasons()) {
        if (reason.reason == MissedReason::kFenced || reason.reason == MissedReason::kNotAdoptable) continue;
        // A hold stays out of the outcome (invariant S6).
        EXPECT_EQ(check_of(reason.reason).has_value(), reason.reason != MissedReason::kChainSplit) << reason.code;
    }
}

TEST_F(OutcomeWindowTest, TotalLoss_NeedsTheAttestationsOfOthersInTheBlock) {
    update({{Slot{10}, 4, 1, 0, false, 104, 0}, {Slot{11}, 4, 1, 0, false, 104, 5}}, Slot{12});
    EXPECT_FALSE(failing());
    update({{Slot{10}, 4, 1, 0, false, 104, 40}, {Slot{11}, 4, 1, 0, false, 104, 40}}, Slot{12});
    EXPECT_TRUE(failing());
}

TEST_F(OutcomeWindowTest, TotalLoss_TakesAWindowWhileFewOthersAttest) {
    on_chain(4, 10);
    for (int i = 0; i < 8; ++i) on_chain(0, 10);
    EXPECT_FALSE(failing());
    for (int i = 0; i < 8; ++i) on_chain(0, 10);
    EXPECT_THAT(window.loss(), HasSubstr("none of the 60 attestations"));
}

TEST_F(OutcomeWindowTest, WrongHeadsBeyondTheNetworksAreALoss) {
    for (int i = 0; i < 10; ++i, ++slot) {
        EXPECT_FALSE(failing()) << i;
        update({{slot, 4, 1, 4, false, 104, 104, 4, 5}}, slot + 1);
    }
    EXPECT_THAT(window.loss(), HasSubstr("40 with a wrong head vote"));
    on_chain(4);
    EXPECT_FALSE(failing());
}

TEST_F(OutcomeWindowTest, OfflineValidatorsElsewhereDoNotExplainWrongHeads) {
    for (int i = 0; i < 10; ++i, ++slot) update({{slot, 4, 1, 4, false, 104, 49, 4, 4}}, slot + 1);
    EXPECT_THAT(window.loss(), HasSubstr("40 with a wrong head vote"));
}

TEST_F(OutcomeWindowTest, WrongHeadsThatDivideTheNetworkOrCannotBeComparedAreNoLoss) {
    for (int i = 0; i < 16; ++i, ++slot) update({{slot, 4, 1, 4, false, 104, 104, 4, 44}}, slot + 1);
    EXPECT_FALSE(failing());
    for (int i = 0; i < 16; ++i, ++slot) update({{slot, 4, 1, 4, false, 4, 4, 4, 4}}, slot + 1);
    EXPECT_FALSE(failing());
}

TEST_F(OutcomeWindowTest, RestartsWhenTheClockIsSetBack) {
    window = OutcomeWindow{8, Slot{600}};
    for (int i = 0; i < 4; ++i) on_chain(0);
    EXPECT_TRUE(failing());
}

}  // namespace
}  // namespace holdfast::validator
