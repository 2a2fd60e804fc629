#include "shared/duties/proposal/builder_registrations.hpp"

#include "shared/ethereum/signing_root.hpp"
#include "shared/ethereum/ssz.hpp"
#include "tests/shared/duties/preparation_fixture.hpp"

namespace holdfast::duties {
namespace {

using testing::address;
using ::testing::IsEmpty;
using ::testing::SizeIs;

using BuilderRegistrationsTest = ProposerPreparationTest;

TEST_F(BuilderRegistrationsTest, WithoutABuilder_NoValidatorIsRegistered) {
    begin();
    time.advance(kEpochTime);
    EXPECT_THAT(fakes[0]->registered, IsEmpty());
    EXPECT_THAT(door.signed_messages, IsEmpty());
}

TEST_F(BuilderRegistrationsTest, AllAtTheStart_ThenEachOnceAnEpochInItsSlot) {
    settings.use_builder = true;
    settings.by_key[kSecond].gas_limit = 45'000'000;
    begin();
    ASSERT_THAT(registered(), SizeIs(2));
    const Json::Value first = registered()[0]["message"];
    EXPECT_EQ(first["pubkey"].asString(), to_hex(kFirst));
    EXPECT_EQ(first["gas_limit"].asString(), "60000000");
    const Json::Value second = registered()[1]["message"];
    EXPECT_EQ(second["fee_recipient"].asString(), to_hex(address(0x22)));
    EXPECT_EQ(second["gas_limit"].asString(), "45000000");
    time.advance(kSlotTime);
    EXPECT_THAT(registered(), SizeIs(3)) << "index 1 in slot 1";
    time.advance(kSlotTime);
    EXPECT_THAT(registered(), SizeIs(4)) << "index 34 in slot 2";
    time.advance(20 * kSlotTime);
    EXPECT_THAT(registered(), SizeIs(4));
    EXPECT_EQ(preparation->counters().registrations, 4U);
}

TEST_F(BuilderRegistrationsTest, SignedForTheGenesisForkOfAnyChain) {
    settings.use_builder = true;
    validators.erase(kSecond);
    begin();
    ASSERT_THAT(door.signed_messages, SizeIs(1));
    const signing::Message& message = door.signed_messages[0];
    EXPECT_EQ(message.domain, ethereum::compute_domain(ethereum::kDomainApplicationBuilder,
                                                       beacon::testing::chain_genesis().fork_version, Root{}));
    const auto sent = ethereum::ssz::deserialize<ethereum::ValidatorRegistration>(message.object);
    ASSERT_TRUE(sent);
    EXPECT_EQ(sent.value().pubkey, kFirst);
    EXPECT_EQ(sent.value().timestamp, 1'700'000'000U + 1);
    ASSERT_THAT(registered(), SizeIs(1));
    EXPECT_EQ(registered()[0]["signature"].asString(),
              to_hex(FakeDoor::signature(kFirst, ethereum::compute_signing_root(message.object_root, message.domain))));
}

TEST_F(BuilderRegistrationsTest, SignedAgainOnlyWhenTheSettingsChange) {
    settings.use_builder = true;
    validators.erase(kSecond);
    begin();
    time.advance(kSlotTime);
    EXPECT_THAT(registered(), SizeIs(2));
    EXPECT_THAT(door.signed_messages, SizeIs(1));
    settings.otherwise.gas_limit = 1'000'000;
    time.advance(kSlotTime);  // immediately, not in its regular slot
    EXPECT_THAT(registered(), SizeIs(3));
    EXPECT_THAT(door.signed_messages, SizeIs(2));
    validators[kFirst] = ValidatorIndex{9};  // makes it due again
    time.advance(8 * kSlotTime);
    EXPECT_THAT(registered(), SizeIs(4));
    EXPECT_THAT(door.signed_messages, SizeIs(2));
}

TEST_F(BuilderRegistrationsTest, ValidatorThatIsNew_RegisteredAtOnce) {
    settings.use_builder = true;
    validators.erase(kSecond);
    begin(Slot{3});
    EXPECT_THAT(registered(), SizeIs(1));
    validators[kSecond] = ValidatorIndex{34};
    time.advance(kSlotTime);
    ASSERT_THAT(registered(), SizeIs(2));
    EXPECT_EQ(registered()[1]["message"]["pubkey"].asString(), to_hex(kSecond));
}

TEST_F(BuilderRegistrationsTest, BuilderTurnedOnForOneKey_RegisteredAtOnce) {
    settings.use_builder = true;
    settings.by_key[kSecond].builder = false;
    begin(Slot{3});
    EXPECT_THAT(registered(), SizeIs(1));
    settings.by_key[kSecond].builder = true;
    ++settings.version;
    time.advance(kSlotTime);
    ASSERT_THAT(registered(), SizeIs(2));
    EXPECT_EQ(registered()[1]["message"]["pubkey"].asString(), to_hex(kSecond));
}

TEST_F(BuilderRegistrationsTest, WithAVersion_AllAreExaminedOnlyWhenItChanges) {
    settings.use_builder = true;
    std::uint64_t version = 7;
    options.version = [&version] { return version; };
    validators.erase(kSecond);
    begin();
    ASSERT_THAT(registered(), SizeIs(1));
    time.advance(kSlotTime);
    EXPECT_THAT(registered(), SizeIs(2)) << "index 1 in slot 1";
    validators[kSecond] = ValidatorIndex{34};
    time.advance(3 * kSlotTime);
    EXPECT_THAT(registered(), SizeIs(2)) << "the version has not changed";
    ++version;
    time.advance(kSlotTime);
    EXPECT_THAT(registered(), SizeIs(3));
    settings.otherwise.gas_limit = 1'000'000;
    ++settings.version;
    time.advance(kSlotTime);
    EXPECT_THAT(registered(), SizeIs(5));
}

// The other instance has registered them in the meantime, and builders keep the later timestamp.
TEST_F(BuilderRegistrationsTest, OnDutyAgain_AllAtOnceWithALaterTime) {
    settings.use_builder = true;
    begin(Slot{3});
    ASSERT_THAT(registered(), SizeIs(2));
    gate.close();
    time.advance(2 * kSlotTime);
    ASSERT_THAT(registered(), SizeIs(4));
    EXPECT_EQ(registered()[2], registered()[0]) << "a standby does not advance the timestamp";
    gate.open();
    time.advance(kSlotTime);
    ASSERT_THAT(registered(), SizeIs(6));
    EXPECT_GT(registered()[4]["message"]["timestamp"].asString(), registered()[0]["message"]["timestamp"].asString());
}

TEST_F(BuilderRegistrationsTest, OnStandby_EachEpochWithTheGenesisTime) {
    settings.use_builder = true;
    gate.close();
    begin(Slot{0});
    ASSERT_THAT(registered(), SizeIs(2));
    time.advance(2 * kSlotTime);
    EXPECT_THAT(registered(), SizeIs(4)) << "each in its slot of the epoch";
    settings.otherwise.fee_recipient = address(0x33);
    time.advance(kSlotTime);
    ASSERT_THAT(registered(), SizeIs(5));
    for (const Json::Value& one : registered()) EXPECT_EQ(one["message"]["timestamp"].asString(), "1700000000");
}

TEST_F(BuilderRegistrationsTest, OnStandby_NotWithNimbus) {
    settings.use_builder = true;
    gate.close();
    begin(Slot{3});
    EXPECT_THAT(fakes[0]->registered, SizeIs(1));
    EXPECT_THAT(fakes[1]->registered, SizeIs(1));
    EXPECT_THAT(fakes[2]->registered, IsEmpty());
    gate.open();
    time.advance(kSlotTime);
    EXPECT_THAT(fakes[2]->registered, SizeIs(1));
}

TEST_F(BuilderRegistrationsTest, ANodeThatReturnsGetsNoReplacedRegistration) {
    settings.use_builder = true;
    begin(Slot{3});
    settings.otherwise.fee_recipient = address(0x33);
    time.advance(kSlotTime);
    fakes[0]->registered.clear();
    notices->on_return(0);
    time.advance(kSlotTime);
    EXPECT_THAT(registered(), SizeIs(2));
    for (const Json::Value& one : registered()) EXPECT_NE(one["message"]["fee_recipient"].asString(), to_hex(address(0x11)));
}

TEST_F(BuilderRegistrationsTest, TwoChangesWithinASecondHaveDifferentTimestamps) {
    settings.use_builder = true;
    begin(Slot{3});
    for (const Address& next : {address(0x33), address(0x44)}) {
        settings.otherwise.fee_recipient = next;
        preparation->wake();
        time.advance(300ms);
    }
    ASSERT_THAT(registered(), SizeIs(4));
    EXPECT_LT(registered()[2]["message"]["timestamp"].asString(), registered()[3]["message"]["timestamp"].asString());
}

TEST_F(BuilderRegistrationsTest, FeeRecipientsThatMayDiffer_NotOnStandby_AndAtOnceOnDuty) {
    settings.use_builder = true;
    settings.prepare_on_duty_only = true;
    gate.close();
    begin(Slot{3});
    time.advance(2 * kSlotTime);
    EXPECT_THAT(fakes[0]->registered, IsEmpty());
    gate.open();
    time.advance(kSlotTime / 24);
    EXPECT_THAT(registered(), SizeIs(2));
    EXPECT_THAT(fakes[0]->prepared, SizeIs(1));
}

TEST_F(BuilderRegistrationsTest, WithoutEvidenceOfAgreement_OnlyFeeRecipientsOnStandby_AndAtOnceOnDuty) {
    settings.use_builder = true;
    settings.register_on_duty_only = true;
    gate.close();
    begin(Slot{3});
    time.advance(2 * kSlotTime);
    EXPECT_THAT(fakes[0]->registered, IsEmpty());
    EXPECT_THAT(fakes[0]->prepared, SizeIs(1));
    gate.open();
    time.advance(kSlotTime / 24);
    EXPECT_THAT(registered(), SizeIs(2));
}

TEST_F(BuilderRegistrationsTest, UpcomingProposersComeFirst) {
    settings.use_builder = true;
    proposals[Epoch{0}] = {{proposal(kFirst, 9), proposal(kSecond, 5)}, std::nullopt};
    begin(Slot{3});
    ASSERT_THAT(registered(), SizeIs(2));
    EXPECT_EQ(registered()[0]["message"]["pubkey"].asString(), to_hex(kSecond));
}

TEST_F(BuilderRegistrationsTest, Refused_RetriedWithBackoffBeforeTheNextEpoch) {
    settings.use_builder = true;
    fakes[0]->behaviour["register_validators"] = {{}, false, Error{ErrorCode::kRefused, "no builder is configured"}};
    begin(Slot{3});
    time.advance(12 * kSlotTime);
    const std::size_t asked = fakes[0]->asked["register_validators"];
    EXPECT_GE(asked, 4U);
    EXPECT_LE(asked, 6U) << "not in every slot";
    fakes[0]->behaviour.clear();
    time.advance(9 * kSlotTime);
    EXPECT_THAT(registered(), SizeIs(2));
    EXPECT_THAT(fakes[1]->registered, SizeIs(1)) << "this node accepted them the first time";
}

TEST_F(BuilderRegistrationsTest, Gloas_NoRegistrationsAreSent) {
    settings.use_builder = true;
    begin(Slot{32});
    time.advance(kEpochTime);
    EXPECT_THAT(fakes[0]->registered, IsEmpty());
}

}  // namespace
}  // namespace holdfast::duties
