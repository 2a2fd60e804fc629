// Only keys with duties count in the comparison of two instances.
#include "shared/validator/reports/duty_keys.hpp"

#include <gtest/gtest.h>

namespace holdfast::validator {
namespace {

class DutyKeysTest : public ::testing::Test {
protected:
    static constexpr Epoch kNow{10};
    const PublicKey active{{1}};
    const PublicKey exiting{{2}};
    const PublicKey pending{{3}};
    const PublicKey exited{{4}};
    const PublicKey queued{{5}};
    ValidatorSet validators{{active, exiting, pending, exited, queued}};
    DutyKeys keys{validators};
    duties::SyncMembers members{8, 32};
    Doppelganger waits;

    void SetUp() override {
        std::vector<beacon::Validator> chain{{ValidatorIndex{1}, active, "active_ongoing"},
                                             {ValidatorIndex{2}, exiting, "active_exiting"},
                                             {ValidatorIndex{3}, pending, "pending_queued"},
                                             {ValidatorIndex{4}, exited, "exited_unslashed"}};
        chain[1].exits = kNow + 2;
        chain[2].activates = kNow + 1;
        validators.apply(chain);
    }
    void give_seats() {
        members.put(Epoch{8}, kNow, validators.with_index(),
                    {{active, ValidatorIndex{1}, {0}}, {exited, ValidatorIndex{4}, {1}}});
        keys.update_seats(members, kNow);
    }
};

TEST_F(DutyKeysTest, KeysWithoutDutiesCountNowhere) {
    waits.add({pending, exited, queued}, kNow);
    waits.doubt({exited}, kNow);
    EXPECT_EQ(keys.count(waits, {queued}, true), (KeyCounts{2, 2, 0}));
}

TEST_F(DutyKeysTest, ActivationsAndExitsCountFromTheirEpochWithoutALookup) {
    validators.begin_epoch(kNow + 1);
    EXPECT_EQ(keys.count(waits, {}, false), (KeyCounts{3, 3, 0}));
    validators.begin_epoch(kNow + 2);
    EXPECT_EQ(keys.count(waits, {}, false), (KeyCounts{2, 2, 0}));
}

TEST_F(DutyKeysTest, WaitingKeyWithoutASignerIsSubtractedOnce) {
    waits.add({active}, kNow);
    EXPECT_EQ(keys.count(waits, {active}, true), (KeyCounts{2, 1, 0}));
    EXPECT_EQ(keys.count(waits, {exiting}, true), (KeyCounts{2, 0, 0}));
}

TEST_F(DutyKeysTest, ExitedMemberCountsUntilItsPeriodEndsOrItIsRemoved) {
    give_seats();
    EXPECT_EQ(keys.count(waits, {}, true), (KeyCounts{3, 3, 0}));
    keys.update_seats(members, Epoch{16});
    EXPECT_FALSE(keys.contains(exited));
    give_seats();
    validators.use_keys({active});
    keys.update_seats(members, kNow);
    EXPECT_EQ(keys.count(waits, {}, true), (KeyCounts{1, 1, 0}));
}

TEST_F(DutyKeysTest, EvidenceOfAnotherSignerDoesNotLowerTheCountOnDuty) {
    give_seats();
    waits.add(validators.keys(), kNow);
    waits.doubt_all(kNow);
    members.keep_only({});
    keys.update_seats(members, kNow);
    EXPECT_EQ(keys.count(waits, {}, true), (KeyCounts{3, 3, 3}));
    EXPECT_EQ(keys.count(waits, {}, false), (KeyCounts{3, 0, 0}));
}

}  // namespace
}  // namespace holdfast::validator
