// What an instance could not see or judge never counts as silence (invariant S3).
#include "tests/shared/validator/doppelganger_fixture.hpp"

namespace holdfast::validator {
namespace {

using ::testing::ElementsAre;

class DoppelgangerGapTest : public DoppelgangerWatchTest {
protected:
    void import_record(std::uint64_t epoch, std::uint64_t validator) {
        quorum.groups.push_back({{{}, Epoch{epoch}, {}}, nullptr, {key_of(validator)}});
    }
    void skip_to(std::uint64_t slot) {
        go_to(slot);
        for (Says& node : says) node.head = FakeChain::root(0xB0, slot);
    }
    static Task<void> try_resume(DoppelgangerWatch& subject, SteadyTime deadline, bool& resumed) {
        const Result<void> result = co_await subject.resume_after_gap(deadline);
        resumed = result.has_value();
    }
    bool resume() {
        bool resumed = false;
        group.spawn("resume", try_resume(*watch, clock.steady() + 1s, resumed));
        time.advance(200ms);
        return resumed;
    }

    // The only validator is the first member of the second of three committees in slot 81. Their aggregate has 13 bits, of
    // which bit 5 is set. That is the validator's bit if the first committee has five members, and another's if it has four.
    void with_undetermined_bit(std::uint64_t first_committee) {
        with_blocks();
        active = {{key_of(0), ValidatorIndex{0}}};
        quorum.proved[Epoch{9}] = {key_of(0)};
        for (Says& node : says) {
            node.duties = [](Epoch epoch, ValidatorIndex validator) {
                return beacon::AttesterDuty{key_of(0), validator, Slot{(epoch.value * 8) + 1}, CommitteeIndex{1}, 4, 3, 0};
            };
        }
        testing::OnChain aggregate{{}, {0, 1, 2}, 13, {5}};
        aggregate.data.slot = Slot{81};
        put_block(82, {aggregate});
        put_block(84, {{aggregate.data, {0}, first_committee, {0}}});
    }
};

TEST_F(DoppelgangerGapTest, UndeterminedBitAfterARestartWaitsForTheBlockThatClearsTheKey) {
    with_undetermined_bit(4);
    skip_to(82);
    begin();
    follow_to(84);
    EXPECT_TRUE(allowed().empty());
    follow_to(85);
    EXPECT_THAT(allowed(), ElementsAre(0));
}

TEST_F(DoppelgangerGapTest, UndeterminedBitWhileSigningIsJudgedWithALaterBlock) {
    with_undetermined_bit(5);
    ASSERT_TRUE(duties.put({Epoch{10}, {}, {says[0].duties(Epoch{10}, ValidatorIndex{0})}}, active));
    begin();
    follow_to(84);
    EXPECT_THAT(allowed(), ElementsAre(0));
    follow_to(85);
    EXPECT_TRUE(halts->halts_installation());
}

TEST_F(DoppelgangerGapTest, MessagesOfATimeWithoutAQuorumAreJudgedBeforeAnyApproval) {
    begin_on_duty();
    quorum.available = false;
    put_attestation(10, 0);
    follow_to(83);
    EXPECT_FALSE(resume());
    quorum.available = true;
    EXPECT_TRUE(resume());
    EXPECT_TRUE(allowed().empty());
}

TEST_F(DoppelgangerGapTest, ImportDuringATimeWithoutAQuorumStopsItsKeyBeforeAnyApproval) {
    begin_on_duty();
    quorum.available = false;
    follow_to(87);
    EXPECT_EQ(allowed().size(), kKeys) << "sync committee messages need no quorum";
    import_record(10, 1);
    quorum.available = true;
    EXPECT_TRUE(resume());
    EXPECT_THAT(allowed(), ElementsAre(0, 2, 3));
}

TEST_F(DoppelgangerGapTest, MessageThatOnlyAnImportExplainsGivesAllKeysOneFullWait) {
    begin_on_duty();
    put_attestation(10, 1);
    import_record(10, 1);
    follow_to(103);
    EXPECT_TRUE(allowed().empty());
    follow_to(104);
    EXPECT_EQ(allowed().size(), kKeys);
    follow_to(124);
    EXPECT_EQ(allowed().size(), kKeys);
}

TEST_F(DoppelgangerGapTest, ImportOfOneKeyHidesNoClientFromTheOthersAfterAGap) {
    begin_on_duty();
    follow_to(81);
    put_attestation(10, 1);
    import_record(10, 1);
    skip_to(87);
    watch->begin_slot(Slot{87});
    time.advance(1s);
    EXPECT_TRUE(allowed().empty());
    EXPECT_TRUE(quorum.halted.empty());
}

TEST_F(DoppelgangerGapTest, OwnRecordsAtOtherProtectorsGiveNoShortcutAfterAnImport) {
    with_blocks();
    quorum.proved[Epoch{3}] = keys();
    import_record(5, 1);
    import_record(10, 2);
    import_record(2, 3);
    begin();
    EXPECT_THAT(allowed(), ElementsAre(0, 3));
}

TEST_F(DoppelgangerGapTest, RestartCheckRequestsEachBlockOnce) {
    with_blocks();
    quorum.proved[Epoch{9}] = {key_of(0), key_of(1)};
    quorum.proved[Epoch{8}] = {key_of(2), key_of(3)};
    skip_to(87);
    begin();
    EXPECT_EQ(allowed().size(), kKeys);
    EXPECT_EQ(says[0].block_calls, 16U) << "slots 72 to 87";
}

TEST(OwnRecords, DoNotCountIfTooManyIntactProtectorsLackThem) {
    const auto record = [](std::uint64_t target, bool own) {
        const auto data = own ? std::make_shared<ethereum::AttestationData>() : nullptr;
        return protection::RecordedAttestations{{{{{}, Epoch{target}, FakeChain::root(1, target)}, data, {key_of(0)}}}};
    };
    const auto read = [](const std::vector<protection::RecordedAttestations>& responses) {
        const SignatureRecords records{responses, 1, Epoch{11}};
        return std::pair{records.signer_of(key_of(0), Epoch{9}, std::vector<std::uint8_t>{1}), records.latest_own(key_of(0))};
    };
    const auto expected = [](Signer signer, std::uint64_t own) { return std::pair{signer, std::optional{Epoch{own}}}; };
    const protection::RecordedAttestations old = record(8, true);
    protection::RecordedAttestations rejoined = old;
    rejoined.floor.target = Epoch{10};
    EXPECT_EQ(read({old, old, record(10, true)}), expected(Signer::kOther, 8));
    EXPECT_EQ(read({old, old, record(1000, false)}), expected(Signer::kOther, 8));
    EXPECT_EQ(read({old, old, record(10, false)}), expected(Signer::kUnknown, 8));
    EXPECT_EQ(read({old, record(10, true)}), expected(Signer::kUnknown, 10));
    EXPECT_EQ(read({old, rejoined, record(10, true)}), expected(Signer::kUnknown, 10));
}

TEST(ImportedRecords, CountAtOneProtectorUnlessTheyRepeatOrYieldToAnOwnRecord) {
    const auto response = [](std::uint64_t target, std::uint64_t message, bool own) {
        const auto data = own ? std::make_shared<ethereum::AttestationData>() : nullptr;
        return protection::RecordedAttestations{{{{{}, Epoch{target}, FakeChain::root(1, message)}, data, {key_of(0)}}}};
    };
    const auto raised = [](const std::vector<protection::RecordedAttestations>& responses) {
        return SignatureRecords{responses, 1, Epoch{11}}.raised_by_import(key_of(0));
    };
    const protection::RecordedAttestations own = response(9, 1, true);
    EXPECT_EQ(raised({own, own, response(10, 2, false)}), Epoch{10});
    EXPECT_EQ(raised({own, response(9, 2, false)}), Epoch{9});
    EXPECT_EQ(raised({own, own, response(9, 2, false)}), std::nullopt);
    EXPECT_EQ(raised({own, response(9, 1, false)}), std::nullopt);
    EXPECT_EQ(raised({own, response(8, 2, false)}), std::nullopt);
}

TEST(SignerOfBlock, OneProtectorExplainsNoBlockThatAQuorumLacks) {
    const protection::BlockMark block{Slot{80}, FakeChain::root(1, 80)};
    const protection::BlockMark earlier{Slot{70}, FakeChain::root(1, 70)};
    const protection::BlockMark rival{Slot{80}, FakeChain::root(2, 80)};
    const protection::BlockMark later{Slot{90}, FakeChain::root(1, 90)};
    EXPECT_EQ(signer_of_block({earlier, std::nullopt, block}, block, 1), Signer::kOther);
    EXPECT_EQ(signer_of_block({rival, earlier, later}, block, 1), Signer::kOther);
    EXPECT_EQ(signer_of_block({earlier, block}, block, 1), Signer::kUs);
    EXPECT_EQ(signer_of_block({earlier, later, later}, block, 1), Signer::kUnknown);
}

class KeptAttestationTest : public ::testing::Test {
protected:
    static constexpr ValidatorIndex kValidator{7};
    SearchProgress progress;
    Slot now{100};

    // Each slot has a block, which is searched before the next slot begins.
    void pass(std::uint64_t count, bool has_quorum = true) {
        for (std::uint64_t i = 0; i < count; ++i) {
            progress.on_blocks({.through = now}, now, now);
            now = now + 1;
            EXPECT_FALSE(progress.begin_slot(now, true, has_quorum));
        }
    }
    [[nodiscard]] bool permits(std::uint64_t age) const { return progress.may_catch_up(kValidator, now - age, now); }
};

TEST_F(KeptAttestationTest, OrdinaryTakeoverWaitsForNothing) {
    pass(20);
    for (std::uint64_t age = 0; age < 10; ++age) EXPECT_TRUE(permits(age)) << age;
}

TEST_F(KeptAttestationTest, NeedsALaterBlockAfterAStartOrAGap) {
    pass(3);
    EXPECT_THAT((std::vector{permits(0), permits(1), permits(2)}), ElementsAre(true, false, true));
    pass(20);
    pass(2, false);
    pass(1);
    EXPECT_THAT((std::vector{permits(0), permits(1), permits(2)}), ElementsAre(true, false, true));
    progress.on_blocks({.unsure = {kValidator}, .through = now}, now, now);
    EXPECT_FALSE(permits(2));
}

TEST_F(KeptAttestationTest, NeedsALaterBlockIfBlocksCouldNotBeRead) {
    pass(20);
    progress.on_blocks({}, now, now);
    now = now + 1;
    EXPECT_THAT((std::vector{permits(1), permits(2), permits(3)}), ElementsAre(false, false, true));
}

TEST_F(KeptAttestationTest, ConflictsOnlyWithOtherDataByTheSameValidator) {
    progress.on_blocks({.found = {{kValidator, Slot{99}, {1}, {}}}}, now, now);
    EXPECT_TRUE(progress.conflicts(kValidator, Slot{99}, {2}));
    EXPECT_FALSE(progress.conflicts(kValidator, Slot{99}, {1}));
    EXPECT_FALSE(progress.conflicts(ValidatorIndex{8}, Slot{99}, {2}));
}

}  // namespace
}  // namespace holdfast::validator
