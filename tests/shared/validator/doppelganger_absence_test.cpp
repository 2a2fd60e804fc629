// After a long absence only the full wait clears a key, and a short restart repeats no wait (invariant S3).
#include "tests/protector/temporary_directory.hpp"
#include "tests/shared/validator/doppelganger_fixture.hpp"

namespace holdfast::validator {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;

class DoppelgangerAbsenceTest : public DoppelgangerWatchTest {
protected:
    const protector::TemporaryDirectory directory;

    void SetUp() override {
        DoppelgangerWatchTest::SetUp();
        data_dir = directory / ".";
        with_blocks();
        for (std::uint64_t slot = 130; slot < 450; ++slot) put_block(slot, {});
    }
    void begin_in(std::uint64_t epoch) {
        stop_tasks();
        go_to((epoch * 8) + 1);
        for (Says& node : says) node.head = FakeChain::root(0xB0, epoch * 8);
        begin();
    }
    void set_nodes_down(bool down) {
        for (Says& node : says) node.down = down;
    }
    void expect_cleared_after(std::uint64_t epoch) {
        follow_to((epoch * 8) + 7);
        EXPECT_TRUE(allowed().empty());
        follow_to((epoch + 1) * 8);
        EXPECT_EQ(allowed().size(), kKeys);
    }
    void pass_first_wait() {
        begin();
        expect_cleared_after(12);
    }
};

TEST_F(DoppelgangerAbsenceTest, QuickCheckExpiresPerKeyAfter32Epochs) {
    quorum.proved[Epoch{8}] = {key_of(0), key_of(1)};
    quorum.proved[Epoch{7}] = {key_of(2), key_of(3)};
    begin_in(40);
    EXPECT_THAT(allowed(), ElementsAre(0, 1));
}

TEST_F(DoppelgangerAbsenceTest, LongAbsenceGetsTheFullWaitAlsoAfterAnotherRestart) {
    quorum.proved[Epoch{7}] = keys();
    begin_in(40);
    EXPECT_FALSE(watch->check().ok);
    EXPECT_THAT(watch->check().detail, HasSubstr("have not signed here for more than 32 epochs"));
    begin_in(41);
    expect_cleared_after(43);
}

TEST_F(DoppelgangerAbsenceTest, NoAbsenceIsReportedWhileOtherKeysSign) {
    quorum.proved[Epoch{7}] = {key_of(0)};
    record_attestation(39, 1);
    begin_in(40);
    EXPECT_FALSE(watch->allows(key_of(0)));
    EXPECT_TRUE(watch->check().ok);
}

TEST_F(DoppelgangerAbsenceTest, AbsenceIsReportedOnlyWhenTheNodesHaveReturned) {
    begin_on_duty();
    set_nodes_down(true);
    follow_to(45UL * 8);
    EXPECT_FALSE(watch->check().problem);
    set_nodes_down(false);
    follow_to((45 * 8) + 3);
    EXPECT_TRUE(watch->check().problem);
}

TEST_F(DoppelgangerAbsenceTest, RecentBlocksStillRevealTheOtherClientAfterALongAbsence) {
    quorum.proved[Epoch{7}] = keys();
    put_attestation(39, 2);
    begin_in(40);
    follow_to(44UL * 8);
    EXPECT_TRUE(halts->halts_installation());
}

TEST_F(DoppelgangerAbsenceTest, ExitedValidatorKeepsTheQuickCheck) {
    quorum.proved[Epoch{7}] = keys();
    active.erase(key_of(3));
    begin_in(40);
    watch->on_inactive({key_of(3)});
    follow_to((40 * 8) + 2);
    EXPECT_THAT(allowed(), ElementsAre(3));
}

TEST_F(DoppelgangerAbsenceTest, WaitCountsFromTheReturnOfTheNodes) {
    begin_on_duty();
    set_nodes_down(true);
    follow_to((45 * 8) + 3);
    set_nodes_down(false);
    expect_cleared_after(47);
}

TEST_F(DoppelgangerAbsenceTest, WaitCountsFromTheReturnOfTheQuorum) {
    begin_on_duty();
    quorum.available = false;
    follow_to((45 * 8) + 3);
    quorum.available = true;
    expect_cleared_after(47);
}

TEST_F(DoppelgangerAbsenceTest, OutageOfThreeSlotsDoesNotProlongAWait) {
    begin();
    follow_to((12 * 8) + 1);
    quorum.available = false;
    follow_to((12 * 8) + 4);
    quorum.available = true;
    expect_cleared_after(12);
}

TEST_F(DoppelgangerAbsenceTest, ShortRestartRepeatsNoWaitWithoutRecords) {
    pass_first_wait();
    EXPECT_EQ(watch->never_attested(), kKeys);
    begin_in(13);
    EXPECT_EQ(allowed().size(), kKeys);
    begin_in(45);
    EXPECT_EQ(allowed().size(), kKeys) << "each check renews the stored clearance";
}

TEST_F(DoppelgangerAbsenceTest, StoredClearanceExpiresLikeARecord) {
    pass_first_wait();
    begin_in(45);
    expect_cleared_after(47);
}

TEST_F(DoppelgangerAbsenceTest, RestartDuringTheFirstWaitRepeatsIt) {
    begin();
    follow_to(12UL * 8);
    begin_in(12);
    expect_cleared_after(14);
}

TEST_F(DoppelgangerAbsenceTest, ImportOrLiftEndsAStoredClearance) {
    pass_first_wait();
    stop_tasks();
    go_to_epoch(15);
    quorum.groups.push_back({{{}, Epoch{14}, {}}, nullptr, {key_of(0)}});
    halt_at_protectors(protection::HaltReason::kMoved, {key_of(1)});
    lift_at_protectors({key_of(1)});
    begin_in(18);
    EXPECT_THAT(allowed(), ElementsAre(2, 3));
}

TEST_F(DoppelgangerAbsenceTest, OtherHardwareEndsAStoredClearance) {
    pass_first_wait();
    stop_tasks();
    begin({.maybe_cloned = true});
    EXPECT_TRUE(allowed().empty());
}

TEST_F(DoppelgangerAbsenceTest, RecordReplacesTheStoredClearance) {
    pass_first_wait();
    quorum.proved[Epoch{13}] = keys();
    follow_to((15 * 8) + 1);
    EXPECT_TRUE(halts->cleared().empty());
}

}  // namespace
}  // namespace holdfast::validator
