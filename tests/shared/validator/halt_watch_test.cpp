// An instance obeys a halt until a lift names it, whatever the protectors lose or regain. Runs HaltWatch in virtual time.
#include "shared/validator/safety/halt_watch.hpp"

#include "shared/base/file.hpp"
#include "tests/protector/temporary_directory.hpp"
#include "tests/shared/validator/safety_fixture.hpp"

namespace holdfast::validator {
namespace {

using protection::HaltReason;
using ::testing::ElementsAre;
using ::testing::HasSubstr;

class HaltWatchTest : public SafetyFixture {
protected:
    protector::TemporaryDirectory directory;
    std::vector<PublicKey> lifted;

    void SetUp() override {
        SafetyFixture::SetUp();
        data_dir = directory / ".";
        on_halts = [this](const HaltWatch::Change& change) {
            lifted.insert(lifted.end(), change.lifted.begin(), change.lifted.end());
        };
    }
    void start() {
        stop_tasks();
        make_halts();
        start_halts();
    }
    void next_slot() { time.advance(12s); }
    void restore_protectors(const protection::HaltRecords& backup) {
        quorum.halts = backup;
        quorum.halted = {backup.listed().begin(), backup.listed().end()};
    }
};

TEST_F(HaltWatchTest, HaltThatNoProtectorReceived_SurvivesARestartAndIsSentLater) {
    start();
    quorum.available = false;
    halts->halt_installation(7, HaltReason::kSecondSigner, "evidence");
    next_slot();
    start();
    EXPECT_TRUE(halts->all_halted(active));
    quorum.available = true;
    next_slot();
    EXPECT_EQ(quorum.halted.size(), kKeys);
}

TEST_F(HaltWatchTest, RestoredProtectors_GetTheHaltAgain) {
    start();
    halt_at_protectors(HaltReason::kManual, {key_of(1)});
    next_slot();
    restore_protectors({});
    start();
    next_slot();
    EXPECT_TRUE(halts->halted(key_of(1)));
    EXPECT_THAT(quorum.halted, ElementsAre(key_of(1)));
}

TEST_F(HaltWatchTest, RestoredProtectors_DoNotReviveALiftedHalt) {
    start();
    halt_at_protectors(HaltReason::kManual, {key_of(1)});
    const protection::HaltRecords backup = quorum.halts;
    lift_at_protectors({key_of(1)});
    next_slot();
    EXPECT_THAT(lifted, ElementsAre(key_of(1))) << "although this instance never saw it halted";
    restore_protectors(backup);
    start();
    next_slot();
    EXPECT_FALSE(halts->halted(key_of(1)));
    EXPECT_TRUE(quorum.halted.empty());
}

TEST_F(HaltWatchTest, LiftAtAProtectorWithASlowClock_StillCountsAsAnImportNow) {
    start();
    halt_at_protectors(HaltReason::kManual, {key_of(1)});
    next_slot();
    quorum.merge_halts(quorum.halts.lift({{key_of(1)}}, clock.now() - 30min));
    next_slot();
    EXPECT_THAT(lifted, ElementsAre(key_of(1)));
    start();
    EXPECT_FALSE(halts->unless_imported_since(key_of(1), Epoch{10}));
}

TEST_F(HaltWatchTest, FlagOfAnOlderRelease_GetsItsOwnRecordDuringAHaltOfTheInstallation) {
    quorum.halted = {key_of(1)};
    start();
    halts->halt_installation(7, HaltReason::kSlashing, "");
    next_slot();
    next_slot();
    next_slot();
    EXPECT_TRUE(halts->halted_for(key_of(1), HaltReason::kUnspecified));
}

TEST_F(HaltWatchTest, UnwritableOrDamagedFile_TheHaltsAreObeyed) {
    ASSERT_TRUE(write_private_file(directory / HaltWatch::kFileName, "{"));
    halt_at_protectors(HaltReason::kManual, {key_of(1)});
    start();
    EXPECT_TRUE(halts->halted(key_of(1)));
    data_dir = directory / "missing";
    start();
    halts->halt_keys(7, HaltReason::kSecondSigner, {key_of(2)}, "");
    next_slot();
    EXPECT_TRUE(halts->halted(key_of(2)));
    EXPECT_THAT(quorum.halted, ElementsAre(key_of(1), key_of(2)));
}

TEST_F(HaltWatchTest, HaltOfTheOtherInstance_CoversKeysThatOnlyThisOneHas) {
    start();
    quorum.merge_halts({{7, HaltReason::kSecondSigner, clock.now(), "evidence", {key_of(0)}, true}});
    next_slot();
    EXPECT_EQ(quorum.halted.size(), kKeys);
    loaded.push_back(key_of(4));
    halts->on_keys({});
    EXPECT_TRUE(halts->halted(key_of(4)));
    const HealthCheck check = halts->check(active);
    EXPECT_FALSE(check.ok);
    EXPECT_THAT(check.detail,
                HasSubstr("evidence; stop the other client permanently, then run holdfast protection lift --all"));
}

TEST_F(HaltWatchTest, MovedKey_FailsTheCheckOnlyWhileItIsLoaded) {
    halt_at_protectors(HaltReason::kMoved, {key_of(3)});
    start();
    EXPECT_FALSE(halts->check(active).ok);
    loaded.pop_back();
    halts->on_keys({key_of(3)});
    EXPECT_TRUE(halts->check(active).ok);
}

TEST_F(HaltWatchTest, FlagOfAnOlderRelease_BecomesARecord) {
    quorum.halted = {key_of(1)};
    start();
    next_slot();
    EXPECT_EQ(halts->reason(key_of(1)), HaltReason::kUnspecified);
    restore_protectors({});
    next_slot();
    EXPECT_THAT(quorum.halted, ElementsAre(key_of(1)));
}

}  // namespace
}  // namespace holdfast::validator
