// Which published blocks count as misdirected fees, and what ends the report.
#include "tests/shared/duties/proposal_fixture.hpp"

namespace holdfast::duties {
namespace {

class MisdirectedFeesTest : public ProposalDutyTest {
protected:
    using Faults = std::vector<PreparationFault>;

    void all_pay(const Address& payee) {
        for (testing::BlockPlan& plan : plans) plan.payee = payee;
    }
    void burn_fees() {
        settings.otherwise.fee_recipient.reset();
        all_pay(Address{});
        perform_whole(kSlot);
        ASSERT_EQ(faults(), Faults{PreparationFault::kFeesBurned});
    }
    void pay_another_address() {
        all_pay(testing::address(0x99));
        perform_whole(kSlot);
        ASSERT_EQ(faults(), Faults{PreparationFault::kWrongFeeRecipient});
    }
    [[nodiscard]] Faults faults() const {
        Faults found;
        for (const PreparationProblem& problem : duty->problems()) found.push_back(problem.fault);
        return found;
    }
};

TEST_F(MisdirectedFeesTest, AnotherAddress_IsReportedWithSlotAndAddresses_ForADay) {
    ASSERT_NO_FATAL_FAILURE(pay_another_address());
    EXPECT_THAT(duty->problems()[0].detail, ::testing::HasSubstr("slot 7: it pays " + to_hex(testing::address(0x99)) +
                                                                 " instead of " + to_hex(testing::address(0x11))));
    time.advance(23h);
    EXPECT_EQ(faults(), Faults{PreparationFault::kWrongFeeRecipient});
    time.advance(1h);
    EXPECT_EQ(faults(), Faults{});
}

TEST_F(MisdirectedFeesTest, AnotherAddress_EndsWithACorrectBlock) {
    ASSERT_NO_FATAL_FAILURE(pay_another_address());
    all_pay(testing::address(0x11));
    perform_whole(kGloasSlot);
    EXPECT_EQ(faults(), Faults{});
}

TEST_F(MisdirectedFeesTest, AnotherAddress_EndsOnlyIfThatAddressIsConfigured) {
    ASSERT_NO_FATAL_FAILURE(pay_another_address());
    settings.otherwise.fee_recipient = testing::address(0x22);
    EXPECT_EQ(faults(), Faults{PreparationFault::kWrongFeeRecipient});
    settings.otherwise.fee_recipient = testing::address(0x99);
    EXPECT_EQ(faults(), Faults{});
}

TEST_F(MisdirectedFeesTest, UnpublishedBlock_PaidNobody) {
    all_pay(testing::address(0x99));
    all_nodes("publish_block", failing(ErrorCode::kRefused, "status 400"));
    perform_whole(kSlot);
    EXPECT_EQ(faults(), Faults{PreparationFault::kFeeRecipientRejected});
}

TEST_F(MisdirectedFeesTest, CandidateThatWasNotChosen_IsNotReported) {
    plans[0].payee = Address{};
    perform_whole(kSlot);
    EXPECT_EQ(report().done, 1U);
    EXPECT_EQ(faults(), Faults{});
}

TEST_F(MisdirectedFeesTest, BlindedBlock_IsNotReported) {
    settings.use_builder = true;
    settings.otherwise.fee_recipient.reset();
    all_pay(Address{});
    for (testing::BlockPlan& plan : plans) plan.blinded = true;
    go_to(kSlot);
    perform(kSlot);
    time.advance(1ms);
    const ethereum::schema::Part block = fakes[0]->published_blocks.at(0)->object.find({"message"});
    announced = hash_tree_root(*block.type, block.bytes);
    time.advance(kSlotTime);
    EXPECT_EQ(report().done, 1U);
    EXPECT_EQ(faults(), Faults{});
}

TEST_F(MisdirectedFeesTest, BurnedFees_AreReportedUntilAFeeRecipientIsSet) {
    ASSERT_NO_FATAL_FAILURE(burn_fees());
    EXPECT_THAT(duty->problems()[0].detail,
                ::testing::HasSubstr("slot 7 pays its fees to the burn address " + to_hex(Address{})));
    settings.otherwise.fee_recipient = testing::address(0x11);
    EXPECT_EQ(faults(), Faults{});
}

TEST_F(MisdirectedFeesTest, BurnedFees_EndOnceTheNodeHasADefault) {
    ASSERT_NO_FATAL_FAILURE(burn_fees());
    all_pay(testing::address(0x99));
    perform_whole(kGloasSlot);
    EXPECT_EQ(faults(), Faults{});
}

TEST_F(MisdirectedFeesTest, LighthousesPlaceholder_CountsAsBurned_AlsoFromGloasOn) {
    settings.otherwise.fee_recipient.reset();
    all_pay(parse_hex<Address>("0x0000000000000000000000000000000000000001").value());
    perform_whole(kGloasSlot);
    EXPECT_EQ(faults(), Faults{PreparationFault::kFeesBurned});
}

TEST_F(MisdirectedFeesTest, ZeroAddressDespiteAFeeRecipient_IsTheWrongAddress) {
    all_pay(Address{});
    perform_whole(kSlot);
    EXPECT_EQ(faults(), Faults{PreparationFault::kWrongFeeRecipient});
}

TEST_F(MisdirectedFeesTest, BehindAMiddleware_NothingIsReported) {
    settings.behind_middleware = true;
    settings.otherwise.fee_recipient.reset();
    all_pay(Address{});
    perform_whole(kSlot);
    EXPECT_EQ(report().done, 1U);
    EXPECT_EQ(faults(), Faults{});
}

}  // namespace
}  // namespace holdfast::duties
