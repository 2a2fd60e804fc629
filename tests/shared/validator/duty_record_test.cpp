// Every duty that is due gets one result from the chain, and a miss gets this instance's reason.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "shared/base/random.hpp"
#include "shared/validator/record/findings.hpp"
#include "shared/validator/record/followed_chain.hpp"
#include "shared/validator/record/suspensions.hpp"
#include "shared/validator/reports/outcome_window.hpp"
#include "tests/shared/validator/recorded_chain.hpp"

namespace holdfast::validator {
namespace {

using ::testing::ElementsAre;
using ::testing::IsEmpty;
using Kind = duties::DutyKind;
using Reason = duties::MissedReason;

class DutyRecordTest : public ::testing::Test, public testing::RecordedChain {
protected:
    // A slot in which `attempt` is all that this instance does about its attestations, and none reaches the chain.
    void lose(const std::function<void()>& attempt, bool suspended = false) {
        begin({}, suspended);
        block();
        vote({});
        attempt();
        end();
    }
    void begin_proposal() { begin({.proposer = DueValidator{kProposer}}); }
    [[nodiscard]] std::vector<std::string> attestations(std::uint64_t at) const {
        return final_results(at, Kind::kAttestation);
    }
    [[nodiscard]] Outcome figure() const {
        OutcomeWindow window{kSlots};
        window.update(record.figures(Slot{}), context.now);
        return window.figure().value_or(Outcome{});
    }
    [[nodiscard]] RecordFindings findings() const { return find_in_record(record, context.now, Slot{}); }
};

TEST_F(DutyRecordTest, AMissHasTheBestKnownReason) {
    run(1);
    lose([this] { publish(); });
    lose([this] {
        fail(Reason::kNoQuorum, {0});
        fail(Reason::kRefused, {1});
    });
    lose([] {});
    lose([] {}, true);
    context.on_duty = false;
    lose([] {});
    run(24);
    EXPECT_THAT(attestations(80), ElementsAre("done 2"));
    EXPECT_THAT(attestations(81), ElementsAre("missed not_included 2"));
    EXPECT_THAT(attestations(82), ElementsAre("missed no_quorum 1", "missed refused 1"));
    EXPECT_THAT(attestations(83), ElementsAre("missed not_signed 2"));
    EXPECT_THAT(attestations(84), ElementsAre("missed suspended 2"));
    EXPECT_THAT(attestations(85), ElementsAre("missed off_duty 2"));
    EXPECT_THAT(attestations(86), ElementsAre("done 2")) << "by the other instance";
    EXPECT_THAT(summary(82).missed.at(1).validators, ElementsAre(ValidatorIndex{10}));
    EXPECT_EQ(epochs.at(Epoch{10}).due, 16U);
    EXPECT_EQ(epochs.at(Epoch{10}).missed, 10U);
    EXPECT_EQ(record.first_included().value_or(IncludedAttestation{}).block, root_at(Slot{81}));
}

TEST_F(DutyRecordTest, ASuspensionHidesNeitherAnOutageNorAFailure) {
    run(1);
    lose([this] { record.explain_unsigned(slot, Reason::kTooFewNodes); }, true);
    begin_proposal();
    report(Kind::kProposal, Reason::kNoBlock);
    record.doubt_duties(slot);
    add_due(slot, {.proposer = DueValidator{kProposer, true}});
    end();
    run(24);
    EXPECT_THAT(attestations(81), ElementsAre("missed too_few_nodes 2"));
    EXPECT_THAT(final_results(82, Kind::kProposal), ElementsAre("missed no_block 1"));
}

TEST(Suspensions, CoverTheirOwnSlots_AlsoAfterTheyHaveEnded) {
    const std::vector<ValidatorIndex> waiting{ValidatorIndex{3}};
    Suspensions suspensions;
    suspensions.note(Slot{9}, {}, 16);
    suspensions.note(Slot{10}, waiting, 16);
    suspensions.note(Slot{11}, waiting, 16);
    suspensions.note(Slot{12}, {}, 16);
    for (std::uint64_t slot = 9; slot <= 12; ++slot)
        EXPECT_EQ(suspensions.covers(waiting.front(), Slot{slot}), slot == 10 || slot == 11) << slot;
    EXPECT_FALSE(suspensions.covers(ValidatorIndex{4}, Slot{10}));
}

TEST_F(DutyRecordTest, ADutyThatHangsIsInTheFigureAfterItsSlot) {
    run(1);
    for (int i = 0; i < 2; ++i) lose([] {});
    EXPECT_EQ(figure().text(), "2 of 4 attestations of slots 80 to 81 are on the chain (network: 100 %); missed: 2 not_signed");
    for (int i = 0; i < 2; ++i) lose([] {});
    EXPECT_TRUE(figure().poor);
}

TEST_F(DutyRecordTest, AFailureIsNoMissIfTheChainHasTheDuty_UntilTheEndOfTheNextEpoch) {
    lose([this] { fail(Reason::kNoQuorum); });
    EXPECT_EQ(summary(80).missed.size(), 1U);
    run(14);
    vote_late(Slot{80}, {0});
    run(4);
    EXPECT_THAT(attestations(80), ElementsAre("done 1", "missed no_quorum 1"));
}

TEST_F(DutyRecordTest, ADistributedNodeCountsOnlyWhatTheChainLacks) {
    context.has_dv_peers = true;
    for (int i = 0; i < 20; ++i) {
        begin_proposal();
        fail(Reason::kNoQuorum);
        report(Kind::kProposal, Reason::kNoBlock);
        EXPECT_THAT(summary(slot.value).missed, IsEmpty());
        block(kProposer);
        vote({0, 1});
        end();
        EXPECT_EQ(figure().included, figure().due);
        EXPECT_FALSE(figure().poor);
    }
    EXPECT_THAT(final_results(80, Kind::kProposal), ElementsAre("done 1"));
    EXPECT_FALSE(record.proposal_attempts(Kind::kProposal).at(0).failure);
}

TEST_F(DutyRecordTest, AWrongHeadIsDonePoorly_AndAnothersVoteIsNotOurs) {
    begin();
    block();
    vote({0, 1}, false);
    publish(false);
    end();
    // Wrong duties would have us look at other validators' bits.
    begin();
    block();
    vote({0, 1});
    publish(false);
    end();
    run(20);
    EXPECT_THAT(attestations(80), ElementsAre("poor 2"));
    EXPECT_THAT(attestations(81), ElementsAre("missed not_included 2"));
}

TEST_F(DutyRecordTest, ALostBlockIsFinalAfterTwoBlocks_AndAGoodOneAfterAnEpoch) {
    begin_proposal();
    block(kProposer);
    report(Kind::kProposal);
    end();
    begin_proposal();
    report(Kind::kProposal);
    end();
    begin_proposal();
    report(Kind::kProposal, Reason::kNoBlock);
    end();
    run(1);
    EXPECT_THAT(finals, IsEmpty());
    EXPECT_TRUE(record.slots().at(Slot{81}).figures().block_lost);
    run(1);
    EXPECT_THAT(final_results(81, Kind::kProposal), ElementsAre("missed not_included 1"));
    EXPECT_THAT(final_results(82, Kind::kProposal), ElementsAre("missed no_block 1"));
    EXPECT_THAT(final_results(80, Kind::kProposal), IsEmpty());
    run(6);
    EXPECT_THAT(final_results(80, Kind::kProposal), ElementsAre("done 1"));
    EXPECT_THAT(final_results(80, Kind::kEnvelope), ElementsAre("done 1"));
    EXPECT_EQ(record.outcomes_of(kProposer).back().slot, Slot{80});
    EXPECT_TRUE(std::ranges::any_of(finals, [](const duties::DutyOutcome& one) { return one.payment.value == 7U; }));
    EXPECT_EQ(std::pair(published_blocks.blocks_in_chain, published_blocks.blocks_missing), std::pair(1UL, 1UL));
}

TEST_F(DutyRecordTest, OurOwnBlocksWithoutVotesAreNoEvidence) {
    for (int i = 0; i < 3; ++i) {
        begin_proposal();
        report(Kind::kProposal);
        block(kProposer, false);
        publish();
        end();
    }
    EXPECT_THAT(summary(80).missed, IsEmpty());
    run(1);
    EXPECT_THAT(final_results(80, Kind::kEnvelope), ElementsAre("missed not_signed 1"));
}

TEST_F(DutyRecordTest, ASkippedPayloadIsAFailedProposal) {
    begin_proposal();
    block(kProposer);
    report(Kind::kProposal);
    report(Kind::kEnvelope);
    end();
    begin();
    block(ValidatorIndex{999}, false);
    end();
    run(1);
    EXPECT_THAT(final_results(80, Kind::kProposal), ElementsAre("done 1"));
    EXPECT_THAT(final_results(80, Kind::kEnvelope), ElementsAre("missed not_included 1"));
    run(200);
    EXPECT_FALSE(record.slots().contains(Slot{80}));
    EXPECT_EQ(record.proposal_attempts(Kind::kEnvelope).at(0).failure, Reason::kNotIncluded);
}

TEST_F(DutyRecordTest, AStandbyWaitsAnEpochWithItsVerdictOnABlock_UnlessItTakesOver) {
    context.on_duty = false;
    begin_proposal();
    end();
    run(4);
    EXPECT_THAT(finals, IsEmpty());
    EXPECT_EQ(summary(80).missed.at(0).duty, Kind::kProposal);
    context.on_duty = true;
    run(1);
    EXPECT_THAT(final_results(80, Kind::kProposal), ElementsAre("missed off_duty 1"));
}

TEST_F(DutyRecordTest, AStandbyGivesNoVerdictOnABlockWhileMostSlotsAreEmpty) {
    context.on_duty = false;
    begin_proposal();
    end();
    while (slot < Slot{100}) {
        begin();
        if (slot.value % 4 == 0) block();
        end();
    }
    EXPECT_THAT(final_results(80, Kind::kProposal), IsEmpty());
    run(16);
    EXPECT_THAT(final_results(80, Kind::kProposal), ElementsAre("missed off_duty 1"));
}

TEST_F(DutyRecordTest, AResultThatIsDecidedAgainAfterAReorgIsNotCountedTwice) {
    run(1);
    lose([] {});
    run(24);
    record.reopen_after(Slot{80});
    EXPECT_EQ(record.first_open(), Slot{80});
    EXPECT_THAT(record.update(book, context).repeated, ::testing::Not(IsEmpty()));
    record.reopen_after(Slot{80});
    run(1);
    EXPECT_THAT(attestations(81), ElementsAre("missed not_signed 2"));
    EXPECT_THAT(attestations(82), ElementsAre("done 2"));
}

TEST(FollowedChain, ReportsOnlyReorgsThatCanChangeFinalResults) {
    const auto roots = [](std::uint64_t first, std::uint64_t last, std::uint64_t fork = 1000, std::uint64_t branch = 1) {
        FollowedChain::Roots all;
        for (std::uint64_t at = first; at <= last; ++at)
            all.emplace(Slot{at}, testing::RecordedChain::root_at(Slot{at + (at > fork ? 1000 * branch : 0)}));
        return all;
    };
    FollowedChain chain;
    EXPECT_FALSE(chain.follow(roots(10, 60)));
    EXPECT_FALSE(chain.follow(roots(40, 55))) << "a head that lags";
    EXPECT_FALSE(chain.follow(roots(40, 61, 59))) << "one block";
    EXPECT_EQ(chain.follow(roots(40, 62, 50, 2)), Slot{50});
    EXPECT_FALSE(chain.follow(roots(56, 63, 30, 3)));
    EXPECT_EQ(chain.needed_from(), Slot{24});
    EXPECT_EQ(chain.follow(roots(24, 64, 30, 3)), Slot{30});
    EXPECT_FALSE(chain.needed_from());
    EXPECT_FALSE(chain.follow(roots(80, 80, 30, 4)));
    EXPECT_EQ(chain.follow(roots(56, 81, 30, 3)), Slot{64}) << "one block after empty slots";
}

TEST_F(DutyRecordTest, SyncMessagesAreInTheNextBlock_AndNotDueWithoutOne) {
    const DueInSlot seats{
        .sync_seats = {{ValidatorIndex{1}, 0}, {ValidatorIndex{2}, 1}, {ValidatorIndex{3}, 2}, {ValidatorIndex{3}, 3}}};
    begin(seats);
    block();
    report(Kind::kSyncMessage);
    end();
    begin(seats);
    block(ValidatorIndex{999}, true, 0b0101);
    end();
    begin();
    end();
    run(3);
    EXPECT_THAT(final_results(80, Kind::kSyncMessage), ElementsAre("done 1", "missed not_included 1", "poor 1"));
    EXPECT_THAT(final_results(81, Kind::kSyncMessage), IsEmpty());
    EXPECT_EQ(record.slots().at(Slot{80}).figures().tried_sync.at(0), (SyncCounts{4, 2, 124, 0}));
}

TEST_F(DutyRecordTest, SkippedSlotsAreUnknownUntilTheirDutiesAreKnown) {
    run(1);
    for (; slot < Slot{84}; ++slot) {
        block();
        vote(slot.value == 82 ? std::vector<std::uint64_t>{0, 1} : std::vector<std::uint64_t>{});
    }
    run(3);
    EXPECT_THAT(record.running_slots(), ElementsAre(RunningSlots{Slot{80}, Slot{80}}, RunningSlots{Slot{84}, Slot{86}}));
    EXPECT_FALSE(record.summaries().at(4).duties_known);
    EXPECT_EQ(figure().unknown_slots, 3U);
    for (const std::uint64_t skipped : {81U, 82U, 83U}) add_due(Slot{skipped});
    run(12);
    EXPECT_THAT(attestations(81), ElementsAre("missed too_late 2"));
    EXPECT_THAT(attestations(82), ElementsAre("done 2"));
}

TEST_F(DutyRecordTest, WithoutBlocksTheResultIsUnknown) {
    sees_blocks = context.sees_chain = false;
    lose([this] { fail(Reason::kTooFewNodes); });
    run(6);
    EXPECT_THAT(summary(80).missed, IsEmpty());
    EXPECT_EQ(summary(80).unknown, 2U);
    run(DutyRecord::kSlotsKept);
    EXPECT_THAT(attestations(80), ElementsAre("unknown 2"));
}

TEST_F(DutyRecordTest, DutiesOfAnotherBranchAreReplaced) {
    begin_proposal();
    end();
    record.doubt_duties(Epoch{10});
    run(4);
    add_due(Slot{80});
    run(20);
    EXPECT_THAT(final_results(80, Kind::kProposal), IsEmpty());
}

TEST_F(DutyRecordTest, ClosingPassesOnWhatIsKnown) {
    lose([this] { fail(Reason::kNoQuorum); });
    run(3);
    finals = record.close();
    EXPECT_THAT(attestations(80), ElementsAre("missed no_quorum 2"));
    EXPECT_THAT(attestations(83), IsEmpty());
}

TEST_F(DutyRecordTest, ADutyThatKeepsFailingIsFound) {
    for (int i = 0; i < 5; ++i) {
        EXPECT_THAT(findings().failing, IsEmpty());
        begin({.payload_attesters = {{kProposer}}});
        block();
        if (i > 0) report(Kind::kPayloadAttestation, Reason::kNoPayloadStatus);
        end();
    }
    EXPECT_THAT(final_results(80, Kind::kPayloadAttestation), ElementsAre("missed not_signed 1"));
    ASSERT_EQ(findings().failing.size(), 1U);
    EXPECT_EQ(findings().failing.at(0).reason, Reason::kNoPayloadStatus);
    begin();
    report(Kind::kPayloadAttestation);
    EXPECT_THAT(findings().failing, IsEmpty());
}

TEST_F(DutyRecordTest, TheAdviceFollowsTheMostFrequentReason) {
    lose([this] { publish(); });
    for (int i = 0; i < 3; ++i) lose([this] { fail(Reason::kSigningFailed); });
    EXPECT_EQ(findings().message_loss, Reason::kSigningFailed);
}

TEST_F(DutyRecordTest, LowParticipationIsFoundIfItLasts_AndIsNotOurOwn) {
    others = 9;
    for (int i = 0; i < 40; ++i) lose([] {});
    EXPECT_EQ(findings().low_participation, "") << "with ours, 11 of 16 would attest";
    others = 8;
    run(16);
    EXPECT_EQ(findings().low_participation, "");
    run(16);
    EXPECT_THAT(findings().low_participation, ::testing::StartsWith("at most 62 %"));
}

TEST_F(DutyRecordTest, HalfOfTheHeadVotesWrongIsFound_AndAFewAreNot) {
    for (const std::uint64_t period : {18U, 2U}) {
        for (std::uint64_t i = 0; i < 64; ++i) {
            begin();
            block();
            vote({0, 1}, i % period != 0);
            publish(i % period != 0);
            end();
            EXPECT_TRUE(period == 2 ? i < 32 || !findings().wrong_heads.empty() : findings().wrong_heads.empty()) << i;
        }
    }
    run(4);
    EXPECT_EQ(findings().wrong_heads, "");
}

// Whatever this instance does and sees, each duty gets one final result, and that agrees with the chain.
TEST(DutyRecordProperty, EveryDutyHasOneResult_WhichIsTheChains) {
    for (std::uint64_t seed = 1; seed <= 10; ++seed) {
        SeededRandom random{seed};
        testing::RecordedChain chain;
        chain.context.has_dv_peers = seed % 3 == 0;
        std::map<std::tuple<Slot, Kind, ValidatorIndex>, bool> done;
        while (chain.slot < Slot{160}) {
            if (random.below(10) == 0) chain.context.on_duty = !chain.context.on_duty;
            if (random.below(6) == 0) chain.context.sees_chain = chain.sees_blocks = !chain.sees_blocks;
            const bool proposes = random.below(5) == 0;
            const bool has_block = random.below(5) > 0;
            chain.begin({.proposer = proposes ? std::optional{DueValidator{testing::RecordedChain::kProposer}} : std::nullopt},
                        random.below(9) == 0);
            if (has_block) chain.block(proposes ? testing::RecordedChain::kProposer : ValidatorIndex{999});
            if (proposes) done[{chain.slot, Kind::kProposal, testing::RecordedChain::kProposer}] = has_block;
            if (proposes && has_block) done[{chain.slot, Kind::kEnvelope, testing::RecordedChain::kProposer}] = true;
            std::vector<std::uint64_t> voters;
            for (const std::uint64_t position : {0U, 1U}) {
                const bool votes = random.below(3) > 0;
                done[{chain.slot, Kind::kAttestation, testing::RecordedChain::validator_at(chain.slot, position)}] = votes;
                if (votes) voters.push_back(position);
            }
            chain.vote(voters);
            const std::uint64_t attempt = chain.context.on_duty ? random.below(3) : 0;
            if (attempt == 1) chain.publish();
            if (attempt == 2) chain.fail(Reason::kNoQuorum);
            chain.end();
        }
        chain.context.sees_chain = chain.sees_blocks = true;
        chain.run(24);
        for (const duties::DutyOutcome& outcome : chain.finals) {
            if (outcome.slot >= Slot{160}) continue;
            EXPECT_EQ(outcome.reason.has_value(), outcome.result == duties::DutyResult::kMissed);
            for (const ValidatorIndex validator : outcome.validators) {
                const auto due = done.extract({outcome.slot, outcome.kind, validator});
                ASSERT_TRUE(due) << "seed " << seed << ": a second result in slot " << outcome.slot.value;
                EXPECT_EQ(outcome.result, due.mapped() ? duties::DutyResult::kDone : duties::DutyResult::kMissed)
                    << "seed " << seed << ", slot " << outcome.slot.value;
            }
        }
        EXPECT_TRUE(done.empty()) << "seed " << seed;
    }
}

}  // namespace
}  // namespace holdfast::validator
