// Goal: a validator that is being slashed stops at the first sign, is halted for good once that is confirmed, and one node
// alone takes nobody off duty for long. Method: the whole in virtual time.
#include "shared/validator/slashing_detection.hpp"

#include "tests/shared/validator/safety_fixture.hpp"

namespace holdfast::validator {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;

beacon::Validator with_status(std::uint64_t index, std::string status) {
    return {ValidatorIndex{index}, key_of(index), std::move(status)};
}

class SlashingDetectionTest : public SafetyFixture {
protected:
    std::unique_ptr<SlashingDetection> detection;
    std::size_t changes{0};
    std::set<PublicKey> waiting;  // in their first doppelganger wait

    void begin(OnSlashing on_slashing = OnSlashing::kHaltValidator) {
        SlashingOptions options;
        options.on_slashing = on_slashing;
        options.records = &quorum;
        make_halts();
        detection = std::make_unique<SlashingDetection>(
            clock, *nodes, quorum, slots, *halts, *evidence, [this](const PublicKey& key) { return !waiting.contains(key); },
            [this] { ++changes; }, options);
        on_halts = [this](const HaltWatch::Change& change) { detection->on_halts(change); };
        look();
        start_halts();
        group.spawn("slashings", detection->run());
        time.advance(1s);
    }
    // A lookup of our validators, of node 1.
    void look() {
        std::vector<beacon::Validator> validators;
        for (std::uint64_t i = 0; i < kKeys; ++i) {
            const auto status = says[0].statuses.find(i);
            validators.push_back(with_status(i, status == says[0].statuses.end() ? "active_ongoing" : status->second));
        }
        detection->on_validators(validators);
    }
    void event(std::size_t node, std::uint64_t index) {
        detection->on_event(node, {{ValidatorIndex{77}, ValidatorIndex{index}}});
    }
    [[nodiscard]] std::vector<std::uint64_t> stopped() const {
        std::vector<std::uint64_t> result;
        for (std::uint64_t i = 0; i < kKeys; ++i) {
            if (!detection->allows(key_of(i)) || halts->halted(key_of(i))) result.push_back(i);
        }
        return result;
    }
};

TEST_F(SlashingDetectionTest, EventOfOneNode_StopsAtOnceAndHaltsNobody) {
    begin();
    event(1, 2);
    EXPECT_THAT(stopped(), ElementsAre(2));
    EXPECT_EQ(changes, 1U);
    time.advance(30s);
    EXPECT_THAT(quorum.halted, IsEmpty());
    EXPECT_FALSE(detection->check().ok);
    EXPECT_FALSE(moves_duty(detection->check().impact()));
}

TEST_F(SlashingDetectionTest, FalseAlarm_GoesOnAfterTwoEpochs) {
    begin();
    event(1, 2);
    go_to_epoch(12);
    time.advance(10s);
    EXPECT_THAT(stopped(), IsEmpty());
    EXPECT_THAT(quorum.halted, IsEmpty());
    EXPECT_TRUE(detection->check().ok);
}

TEST_F(SlashingDetectionTest, ChainAgrees_HaltedAtTheQuorum) {
    begin();
    event(1, 2);
    time.advance(15s);
    says[0].statuses[2] = says[1].statuses[2] = "active_slashed";
    time.advance(5s);
    EXPECT_THAT(quorum.halted, ElementsAre(key_of(2)));
    EXPECT_THAT(detection->slashed(), ElementsAre(key_of(2)));
    EXPECT_THAT(stopped(), ElementsAre(2));
    go_to_epoch(14);
    EXPECT_THAT(stopped(), ElementsAre(2));
    EXPECT_EQ(quorum.halts.all().size(), 1U);
}

TEST_F(SlashingDetectionTest, NoQuorum_HaltIsTriedUntilThereIsOne) {
    begin();
    quorum.available = false;
    event(0, 2);
    event(1, 2);
    time.advance(20s);
    EXPECT_THAT(quorum.halted, IsEmpty());
    EXPECT_THAT(stopped(), ElementsAre(2));
    quorum.available = true;
    time.advance(12s);
    EXPECT_THAT(quorum.halted, ElementsAre(key_of(2)));
}

TEST_F(SlashingDetectionTest, StatusOfALookup_IsASign) {
    begin();
    says[0].statuses[3] = says[2].statuses[3] = "active_slashed";
    look();
    EXPECT_THAT(stopped(), ElementsAre(3));
    time.advance(5s);
    EXPECT_THAT(quorum.halted, ElementsAre(key_of(3)));
}

TEST_F(SlashingDetectionTest, OthersSlashed_NothingOfOurs) {
    begin();
    event(0, 99);
    EXPECT_THAT(stopped(), IsEmpty());
    EXPECT_EQ(changes, 0U);
}

TEST_F(SlashingDetectionTest, HaltAll_StopsAndHaltsEverything) {
    begin(OnSlashing::kHaltAll);
    event(0, 2);
    EXPECT_EQ(stopped().size(), kKeys);
    EXPECT_THAT(quorum.halted, IsEmpty());
    event(1, 2);
    time.advance(5s);
    EXPECT_EQ(quorum.halted.size(), kKeys);
    EXPECT_THAT(detection->check().detail, HasSubstr("then run holdfast protection lift --all"));
}

TEST_F(SlashingDetectionTest, HaltAll_ALiftNeedsNoRestartAndARestartHaltsNothingAgain) {
    quorum.proved[Epoch{10}] = keys();
    begin(OnSlashing::kHaltAll);
    for (Says& node : says) node.statuses[2] = "active_slashed";
    look();
    time.advance(5s);
    ASSERT_EQ(quorum.halted.size(), kKeys);
    lift_at_protectors({key_of(0), key_of(1), key_of(3)});
    time.advance(12s);
    EXPECT_THAT(stopped(), ElementsAre(2));
    EXPECT_TRUE(detection->check().ok);
    EXPECT_TRUE(halts->check(active).ok);
    stop_tasks();
    begin(OnSlashing::kHaltAll);
    EXPECT_THAT(stopped(), ElementsAre(2));
}

TEST_F(SlashingDetectionTest, HaltAll_SlashedWhileTheInstanceWasDown_HaltsEverything) {
    quorum.proved[Epoch{7}] = keys();
    for (Says& node : says) node.statuses[1] = "active_slashed";
    begin(OnSlashing::kHaltAll);
    EXPECT_EQ(quorum.halted.size(), kKeys);
}

TEST_F(SlashingDetectionTest, HaltAll_ImportOfASlashedKey_HaltsOnlyThatKey) {
    begin(OnSlashing::kHaltAll);
    loaded.push_back(key_of(4));
    for (Says& node : says) node.statuses[4] = "active_slashed";
    detection->on_validators({with_status(4, "active_slashed")});
    EXPECT_THAT(stopped(), IsEmpty());
    time.advance(5s);
    EXPECT_THAT(quorum.halted, ElementsAre(key_of(4)));
    EXPECT_TRUE(detection->check().ok);
}

TEST_F(SlashingDetectionTest, HaltAll_NewHaltedOrRemovedKeysDoNotHaltTheOthers) {
    waiting = {key_of(0)};
    halt_at_protectors(protection::HaltReason::kMoved, {key_of(1)});
    begin(OnSlashing::kHaltAll);
    detection->forget({key_of(2)});
    for (std::uint64_t index = 0; index < 3; ++index) {
        event(0, index);
        event(1, index);
    }
    time.advance(5s);
    EXPECT_THAT(stopped(), ElementsAre(0, 1));
}

TEST_F(SlashingDetectionTest, HaltAll_ALastingLieStopsOneKeyOnce) {
    begin(OnSlashing::kHaltAll);
    says[0].statuses[2] = "active_slashed";
    look();
    EXPECT_EQ(stopped().size(), kKeys);
    time.advance(2s);
    EXPECT_THAT(stopped(), ElementsAre(2));
    says[1].down = says[2].down = true;
    go_to_epoch(15);
    look();
    EXPECT_THAT(stopped(), IsEmpty());
    EXPECT_TRUE(detection->check().ok);
}

TEST_F(SlashingDetectionTest, HaltAll_AStuckNodeAndOneOnAnotherBranchDenyNothing) {
    for (Says& node : says) node.head.reset();
    says[1].last_block = Slot{80};
    says[2].own_branch_from = Slot{81};
    begin(OnSlashing::kHaltAll);
    time.advance(12s);
    says[0].statuses[2] = "active_slashed";
    look();
    time.advance(25s);
    EXPECT_EQ(quorum.halted.size(), kKeys);
}

TEST_F(SlashingDetectionTest, HaltAll_FalseAlarmGoesOn) {
    begin(OnSlashing::kHaltAll);
    event(0, 2);
    go_to_epoch(12);
    time.advance(10s);
    EXPECT_THAT(stopped(), IsEmpty());
}

// An operator who has lifted the halt of the others must not find them halted again at the next start.
TEST_F(SlashingDetectionTest, SlashedBeforeTheStart_StopsThatOneOnly) {
    for (Says& node : says) node.statuses[1] = "active_slashed";
    begin(OnSlashing::kHaltAll);
    time.advance(5s);
    EXPECT_THAT(stopped(), ElementsAre(1));
    EXPECT_THAT(quorum.halted, ElementsAre(key_of(1)));
    EXPECT_TRUE(detection->check().ok);
    EXPECT_THAT(detection->check().detail, HasSubstr("already slashed"));
}

}  // namespace
}  // namespace holdfast::validator
