#include "shared/duties/proposal/proposer_preparation.hpp"

#include "tests/shared/duties/preparation_fixture.hpp"

namespace holdfast::duties {
namespace {

using testing::address;
using ::testing::ElementsAre;
using ::testing::IsEmpty;
using testing::root_of;
using ::testing::SizeIs;

TEST_F(ProposerPreparationTest, FeeRecipientsToAllNodes_AtTheStartAndOnceAnEpoch_AlsoOnStandby) {
    gate.close();
    begin();
    for (const FakeBeaconNode* fake : fakes) {
        ASSERT_THAT(fake->prepared, SizeIs(1));
        ASSERT_THAT(fake->prepared[0], SizeIs(2));
        EXPECT_EQ(fake->prepared[0][0].validator_index, ValidatorIndex{1});
        EXPECT_EQ(fake->prepared[0][0].fee_recipient, address(0x11));
        EXPECT_EQ(fake->prepared[0][1].validator_index, ValidatorIndex{34});
        EXPECT_EQ(fake->prepared[0][1].fee_recipient, address(0x22));
    }
    EXPECT_EQ(preparation->counters().prepared, 2U);
    go_to(Slot{32}, 5s);
    EXPECT_THAT(fakes[0]->prepared, SizeIs(1)) << "not in the first half of the epoch's first slot";
    go_to(Slot{32}, 7s);
    EXPECT_THAT(fakes[0]->prepared, SizeIs(2));
}

TEST_F(ProposerPreparationTest, FeeRecipientsThatMayDifferFromThePrimarys_OnlyOnDuty) {
    settings.prepare_on_duty_only = true;
    gate.close();
    begin();
    EXPECT_THAT(fakes[0]->prepared, IsEmpty());
    preparation->on_gate_opening();
    time.advance(1ms);
    EXPECT_THAT(fakes[0]->prepared, SizeIs(1));
    gate.open();
    time.advance(kSlotTime);
    EXPECT_THAT(fakes[0]->prepared, SizeIs(1));
}

TEST_F(ProposerPreparationTest, FeeRecipientsOfBeforeGenesis_AgainInTheFirstEpoch) {
    slots = ethereum::SlotClock{spec, time.wall() + 60s};
    start();
    EXPECT_THAT(fakes[0]->prepared, SizeIs(1));
    time.advance(60s + 2 * kSlotTime);
    EXPECT_THAT(fakes[0]->prepared, SizeIs(2));
    time.advance(10 * kSlotTime);
    EXPECT_THAT(fakes[0]->prepared, SizeIs(2));
}

TEST_F(ProposerPreparationTest, FeeRecipientsAlsoOfThoseWhoMayNotSignYet) {
    may_sign = false;
    begin();
    ASSERT_THAT(fakes[0]->prepared, SizeIs(1));
    EXPECT_THAT(fakes[0]->prepared[0], SizeIs(2));
    EXPECT_THAT(fakes[0]->registered, SizeIs(0));
}

TEST_F(ProposerPreparationTest, FeeRecipientsAgainWhenValidatorsComeOrGo) {
    begin();
    validators.erase(kFirst);
    time.advance(2 * kSlotTime);
    ASSERT_THAT(fakes[0]->prepared, SizeIs(2));
    EXPECT_THAT(fakes[0]->prepared[1], SizeIs(1));
    time.advance(2 * kSlotTime);
    EXPECT_THAT(fakes[0]->prepared, SizeIs(2));
}

TEST_F(ProposerPreparationTest, FeeRecipientOfANewValidator_IsSentAtOnce) {
    const ValidatorIndex index = validators.at(kFirst);
    validators.erase(kFirst);
    begin();
    validators.emplace(kFirst, index);
    preparation->on_validators_changed();
    time.advance(1ms);
    ASSERT_THAT(fakes[0]->prepared, SizeIs(2));
    EXPECT_THAT(fakes[0]->prepared[1], SizeIs(2));
}

TEST_F(ProposerPreparationTest, FeeRecipientsAgainInTheNextSlotIfNoNodeTookThem) {
    all_nodes("prepare_proposers", {{}, false, Error{ErrorCode::kUnavailable, "connection refused"}});
    begin();
    EXPECT_EQ(notices->failures(), 3U);
    all_nodes("prepare_proposers", {});
    time.advance(2 * kSlotTime);
    EXPECT_THAT(fakes[0]->prepared, SizeIs(1));
}

// Five validators, two in a request.
class PreparationPartsTest : public ProposerPreparationTest {
protected:
    using Part = std::vector<std::uint64_t>;  // indices

    PreparationPartsTest() {
        options.preparations_per_request = 2;
        validators.clear();
        for (std::uint8_t i = 1; i <= 5; ++i) validators[test_key(i)] = ValidatorIndex{i};
    }
    [[nodiscard]] std::vector<Part> parts_sent(std::size_t node = 0) const {
        std::vector<Part> all;
        for (const auto& request : fakes[node]->prepared) {
            Part part;
            for (const beacon::ProposerPreparation& one : request) part.push_back(one.validator_index.value);
            all.push_back(part);
        }
        return all;
    }
    void nobody_takes(std::uint64_t index) {
        for (FakeBeaconNode* fake : fakes) {
            fake->on_prepare_proposers = [index](const std::vector<beacon::ProposerPreparation>& part) -> Result<void> {
                if (part.at(0).validator_index != ValidatorIndex{index}) return success();
                return failure(ErrorCode::kUnavailable, "connection refused");
            };
        }
    }
};

TEST_F(PreparationPartsTest, AllAreToldInParts) {
    begin();
    for (std::size_t node = 0; node < 3; ++node) {
        EXPECT_THAT(parts_sent(node), ElementsAre(Part{1, 2}, Part{3, 4}, Part{5}));
    }
    EXPECT_EQ(preparation->counters().prepared, 5U);
    time.advance(2 * kSlotTime);
    EXPECT_EQ(fakes[0]->asked["prepare_proposers"], 3U);
}

TEST_F(PreparationPartsTest, WhoProposesSoonestFirst) {
    const auto proposal_of = [](std::uint64_t index, std::uint64_t slot) {
        return beacon::ProposerDuty{test_key(static_cast<std::uint8_t>(index)), ValidatorIndex{index}, Slot{slot}};
    };
    proposals[Epoch{0}] = {{proposal_of(1, 3), proposal_of(4, 11), proposal_of(3, 30)}, std::nullopt};
    proposals[Epoch{1}] = {{proposal_of(5, 40)}, std::nullopt};
    begin(Slot{10});
    EXPECT_THAT(parts_sent(), ElementsAre(Part{4, 3}, Part{5, 1}, Part{2})) << "slot 3 is over";
}

TEST_F(PreparationPartsTest, EachPartHasADeadlineOfItsOwn) {
    all_nodes("prepare_proposers", {6s, false, {}});
    begin();
    time.advance(15s);
    EXPECT_THAT(parts_sent(), SizeIs(3)) << "more than 10 s in all";
    EXPECT_EQ(notices->failures(), 0U);
}

TEST_F(PreparationPartsTest, OnlyThePartThatNoNodeTookIsSentAgain_InTheNextSlot) {
    nobody_takes(3);
    begin();
    EXPECT_THAT(parts_sent(), ElementsAre(Part{1, 2}, Part{5}));
    EXPECT_EQ(preparation->counters().prepared, 3U);
    EXPECT_EQ(fakes[0]->asked["prepare_proposers"], 3U) << "not in this slot";
    nobody_takes(99);
    time.advance(kSlotTime);
    EXPECT_THAT(parts_sent(), ElementsAre(Part{1, 2}, Part{5}, Part{3, 4}));
    EXPECT_EQ(preparation->counters().prepared, 5U);
    time.advance(2 * kSlotTime);
    EXPECT_EQ(fakes[0]->asked["prepare_proposers"], 4U);
}

// Two that time out take the time of a slot: the third is the first of the next attempt.
TEST_F(PreparationPartsTest, PartsThatFailDoNotKeepOthersFromBeingSent) {
    all_nodes("prepare_proposers", {{}, true, {}});
    begin();
    time.advance(20s);
    EXPECT_EQ(fakes[0]->asked["prepare_proposers"], 2U);
    all_nodes("prepare_proposers", {});
    time.advance(8s);
    EXPECT_THAT(parts_sent(), ElementsAre(Part{5}, Part{1, 2}, Part{3, 4}));
}

TEST_F(PreparationPartsTest, AllAgainInTheNextEpoch_WhateverIsLeft) {
    nobody_takes(3);
    begin(Slot{30});
    nobody_takes(99);
    validators.erase(test_key(5));
    time.advance(kSlotTime);
    EXPECT_THAT(parts_sent(), ElementsAre(Part{1, 2}, Part{5}, Part{3, 4}, Part{1, 2}, Part{3, 4})) << "others than before";
    go_to(Slot{32}, 7s);
    EXPECT_THAT(parts_sent(), SizeIs(7));
    EXPECT_EQ(preparation->counters().prepared, 4U);
}

TEST_F(ProposerPreparationTest, NobodyToBePaid_NothingIsSaid) {
    settings = {};
    begin();
    EXPECT_THAT(fakes[0]->prepared, IsEmpty());
}

TEST_F(ProposerPreparationTest, OnStandby_OnlyRegistrationsAreSigned) {
    gate.close();
    settings.use_builder = true;
    proposals[Epoch{1}] = {{proposal(kFirst, 40)}, root_of(0xD1)};
    begin();
    time.advance(kEpochTime);
    EXPECT_THAT(door.signed_messages, SizeIs(2));
    for (const signing::Message& message : door.signed_messages)
        EXPECT_EQ(message.kind, signing::MessageKind::kValidatorRegistration);
    EXPECT_THAT(fakes[0]->preferences, IsEmpty());
}

TEST_F(ProposerPreparationTest, Preferences_OnStandby_InTheSlotBefore_AndARejectionIsNoProblem) {
    gate.close();
    fakes[1]->behaviour["publish_preferences"].error = failure(ErrorCode::kRefused, "already seen");
    proposals[Epoch{1}] = {{proposal(kFirst, 40), proposal(kSecond, 42)}, root_of(0xD1)};
    begin(Slot{38});
    EXPECT_THAT(preferences(), IsEmpty());
    go_to(Slot{39}, 7s);
    ASSERT_THAT(preferences(), SizeIs(1));
    EXPECT_EQ(preferences()[0]["message"]["proposal_slot"].asString(), "40");
    EXPECT_THAT(notices->problems(), IsEmpty());
    settings.prepare_on_duty_only = true;
    go_to(Slot{42}, 1s);
    EXPECT_THAT(preferences(), SizeIs(1));
}

TEST_F(ProposerPreparationTest, Preferences_FromOneEpochBeforeGloas_InTheDomainOfTheProposal) {
    proposals[Epoch{0}] = {{proposal(kSecond, 20)}, root_of(0xD0)};
    proposals[Epoch{1}] = {{proposal(kFirst, 40), proposal(kSecond, 50)}, root_of(0xD1)};
    begin();
    ASSERT_THAT(preferences(), SizeIs(2)) << "none for a slot of Fulu";
    const Json::Value second = preferences()[1]["message"];
    EXPECT_EQ(second["proposal_slot"].asString(), "50");
    EXPECT_EQ(second["validator_index"].asString(), "34");
    EXPECT_EQ(second["fee_recipient"].asString(), to_hex(address(0x22)));
    EXPECT_EQ(second["target_gas_limit"].asString(), "60000000");
    EXPECT_EQ(second["dependent_root"].asString(), to_hex(root_of(0xD1)));
    ASSERT_THAT(door.signed_messages, SizeIs(2));
    EXPECT_EQ(door.signed_messages[0].domain, domain(ethereum::kDomainProposerPreferences, Epoch{1}));
    EXPECT_EQ(preparation->counters().preferences, 2U);
    go_to(Slot{45}, 1s);
    ASSERT_THAT(preferences(), SizeIs(3)) << "those of slot 40 were repeated in the slot before it";
    EXPECT_EQ(preferences()[2], preferences()[0]);
    EXPECT_THAT(door.signed_messages, SizeIs(2));
    EXPECT_EQ(preparation->counters().preferences, 2U);
}

TEST_F(ProposerPreparationTest, Preferences_OnlyForSlotsToCome_WhereTheDependentRootIsKnown) {
    proposals[Epoch{1}] = {{proposal(kFirst, 33), proposal(kSecond, 50)}, std::nullopt};
    begin(Slot{40});
    EXPECT_THAT(preferences(), IsEmpty());
    proposals[Epoch{1}].dependent_root = root_of(0xD1);
    time.advance(kSlotTime);
    ASSERT_THAT(preferences(), SizeIs(1));
    EXPECT_EQ(preferences()[0]["message"]["proposal_slot"].asString(), "50");
}

TEST_F(ProposerPreparationTest, APreviousFeeRecipientIsAcceptedForTwoEpochs_AlsoOnStandby) {
    settings.prepare_on_duty_only = true;
    gate.close();
    begin(Slot{40});
    settings.otherwise.fee_recipient = address(0x33);
    EXPECT_TRUE(preparation->is_recent_fee_recipient(proposal(kFirst, 40), address(0x11)));
    EXPECT_TRUE(preparation->is_recent_fee_recipient(proposal(kFirst, 40), address(0x33)));
    preparation->wake();
    go_to(Slot{50}, 1s);
    EXPECT_TRUE(preparation->is_recent_fee_recipient(proposal(kFirst, 104), address(0x11)));
    EXPECT_FALSE(preparation->is_recent_fee_recipient(proposal(kFirst, 105), address(0x11)));
    EXPECT_FALSE(preparation->is_recent_fee_recipient(proposal(kSecond, 50), address(0x11)));
}

TEST_F(ProposerPreparationTest, Preferences_OfASuspendedKey_OnlyInTheSlotBefore) {
    may_sign = false;
    proposals[Epoch{1}] = {{}, root_of(0xD1), {proposal(kFirst, 40), proposal(kSecond, 42)}};
    begin(Slot{38});
    EXPECT_THAT(preferences(), IsEmpty());
    go_to(Slot{39}, 7s);
    EXPECT_THAT(preferences(), SizeIs(1));
    EXPECT_FALSE(preparation->lacks_preferences(Slot{40}));
    EXPECT_TRUE(preparation->lacks_preferences(Slot{42}));
}

TEST_F(ProposerPreparationTest, Preferences_AgainOnAnotherBranch) {
    proposals[Epoch{1}] = {{proposal(kFirst, 50)}, root_of(0xD1)};
    begin(Slot{40});
    proposals[Epoch{1}].dependent_root = root_of(0xD2);
    time.advance(kSlotTime);
    EXPECT_THAT(preferences(), SizeIs(2));
}

TEST_F(ProposerPreparationTest, Preferences_AreRepeatedUntilTheyAreAccepted) {
    proposals[Epoch{1}] = {{proposal(kFirst, 60)}, root_of(0xD1)};
    all_nodes("publish_preferences", {{}, false, Error{ErrorCode::kUnavailable, "503"}});
    begin(Slot{40});
    go_to(Slot{59}, 9s);
    EXPECT_TRUE(preparation->lacks_preferences(Slot{60}));
    EXPECT_THAT(notices->problems(), SizeIs(3));
    all_nodes("publish_preferences", {});
    time.advance(2900ms);
    EXPECT_FALSE(preparation->lacks_preferences(Slot{60}));
    EXPECT_THAT(notices->problems(), IsEmpty());
}

TEST_F(ProposerPreparationTest, Preferences_OfAnAbandonedBranch_AreNotRepeated) {
    proposals[Epoch{1}] = {{proposal(kFirst, 60)}, root_of(0xD1)};
    all_nodes("publish_preferences", {{}, false, Error{ErrorCode::kRefused, "400"}});
    begin(Slot{40});
    proposals[Epoch{1}] = {{}, root_of(0xD2)};
    time.advance(3 * kSlotTime);
    EXPECT_EQ(fakes[0]->asked["publish_preferences"], 1U);
    EXPECT_THAT(notices->problems(), IsEmpty());
}

TEST_F(ProposerPreparationTest, Gloas_BuildersAreToldOfEachProposal_Once) {
    settings.use_builder = true;
    settings.builders = {builder_at("https://one.example").value()};
    settings.builders[0].max_execution_payment = 9;
    proposals[Epoch{1}] = {{proposal(kFirst, 45), proposal(kSecond, 50)}, root_of(0xD1)};
    begin(Slot{40});
    time.advance(3 * kSlotTime);
    ASSERT_THAT(fakes[0]->builder_preferences, SizeIs(2));
    const Json::Value list = parse(*fakes[0]->builder_preferences[0]);
    EXPECT_EQ(list[0]["proposer_pubkey"].asString(), to_hex(kFirst));
    EXPECT_EQ(list[0]["url"].asString(), "https://one.example");
    EXPECT_EQ(list[0]["max_execution_payment"].asString(), "9");
    EXPECT_EQ(list[0]["auth"]["message"]["slot"].asString(), "45");
}

// Some nodes know from nowhere else whom their own payloads pay.
TEST_F(ProposerPreparationTest, Gloas_FeeRecipientsGoOn_ToEachNodeThatStillTakesThem) {
    fakes[1]->behaviour["prepare_proposers"] = {{}, false, Error{ErrorCode::kNotFound, "status 405"}};
    begin(Slot{32});
    time.advance(3 * kEpochTime);
    EXPECT_THAT(fakes[0]->prepared, SizeIs(4));
    EXPECT_THAT(fakes[2]->prepared, SizeIs(4));
    EXPECT_THAT(notices->problems(), IsEmpty());
    EXPECT_LE(fakes[1]->asked["prepare_proposers"], 16U) << "with the usual backoff, which reaches 8 slots";
}

}  // namespace
}  // namespace holdfast::duties
