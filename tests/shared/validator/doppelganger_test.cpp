// Goal: a key is silent until it is certain that nobody else uses it, and not a slot longer where the quorum proves that.
// Method: the rule with single rounds; the whole watch is in doppelganger_watch_test.cpp.
#include "shared/validator/doppelganger.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "tests/shared/validator/fake_chain.hpp"

namespace holdfast::validator {
namespace {

using Shortcut = Doppelganger::Shortcut;
using testing::key_of;
using ::testing::UnorderedElementsAre;

const PublicKey kOne = key_of(0);
const PublicKey kTwo = key_of(1);

Doppelganger::Round quiet(std::uint64_t epoch) { return {Epoch{epoch}, true, {}, {}}; }

TEST(Doppelganger, TwoSilentEpochsAfterTheFirst_Cleared) {
    Doppelganger rule;
    rule.add({kOne}, Epoch{10});
    EXPECT_FALSE(rule.allows(kOne));
    rule.on_round(quiet(10));
    rule.on_round(quiet(11));
    EXPECT_FALSE(rule.allows(kOne));
    EXPECT_THAT(rule.on_round(quiet(12)).cleared, UnorderedElementsAre(kOne));
    EXPECT_TRUE(rule.allows(kOne));
}

TEST(Doppelganger, AKeyThatWasAwayIsWatchedAnew) {
    Doppelganger rule;
    rule.add({kOne, kTwo}, Epoch{10});
    rule.on_round(quiet(12));
    rule.forget({kOne});
    EXPECT_FALSE(rule.allows(kOne));
    EXPECT_TRUE(rule.allows(kTwo));
    rule.add({kOne}, Epoch{20});
    EXPECT_FALSE(rule.allows(kOne));
    rule.on_round(quiet(22));
    EXPECT_TRUE(rule.allows(kOne));
}

TEST(Doppelganger, TooFewAnswers_ClearNobody) {
    Doppelganger rule;
    rule.add({kOne}, Epoch{10});
    Doppelganger::Round poor = quiet(12);
    poor.enough_answers = false;
    rule.on_round(poor);
    EXPECT_FALSE(rule.allows(kOne));
    rule.on_round(quiet(13));
    EXPECT_TRUE(rule.allows(kOne));
}

TEST(Doppelganger, NobodyCanTellOfAKey_ItWaits) {
    Doppelganger rule;
    rule.add({kOne, kTwo}, Epoch{10});
    Doppelganger::Round round = quiet(12);
    round.unsure = {kOne};
    EXPECT_THAT(rule.on_round(round).cleared, UnorderedElementsAre(kTwo));
    EXPECT_FALSE(rule.allows(kOne));
}

TEST(Doppelganger, LiveWithoutUs_FoundUntilTwoSilentEpochs) {
    Doppelganger rule;
    rule.add({kOne, kTwo}, Epoch{10});
    Doppelganger::Round round = quiet(11);
    round.enough_answers = false;  // one node that says so is enough
    round.live[Epoch{11}] = {kOne};
    EXPECT_EQ(rule.on_round(round).found.at(kOne), Epoch{11});
    EXPECT_THAT(rule.on_round(quiet(12)).cleared, UnorderedElementsAre(kTwo));
    EXPECT_EQ(rule.shortcut(kOne, Epoch{11}, Epoch{12}), Shortcut::kNone);
    EXPECT_EQ(rule.found().size(), 1U);
    EXPECT_THAT(rule.on_round(quiet(13)).cleared, UnorderedElementsAre(kOne));
    EXPECT_TRUE(rule.found().empty());
}

// What it signed itself before a restart.
TEST(Doppelganger, LiveInTheEpochOfTheStart_SaysNothing) {
    Doppelganger rule;
    rule.add({kOne}, Epoch{10});
    Doppelganger::Round round = quiet(11);
    round.live[Epoch{10}] = {kOne};
    EXPECT_TRUE(rule.on_round(round).found.empty());
}

TEST(Doppelganger, Shortcut_DependsOnTheAgeOfOurRecord) {
    Doppelganger rule;
    rule.add({kOne}, Epoch{10});
    EXPECT_EQ(rule.shortcut(kOne, Epoch{10}, Epoch{10}), Shortcut::kSinceRecord);
    EXPECT_EQ(rule.shortcut(kOne, Epoch{9}, Epoch{10}), Shortcut::kSinceRecord);
    EXPECT_EQ(rule.shortcut(kOne, Epoch{8}, Epoch{10}), Shortcut::kRecentEpochs);
    EXPECT_EQ(rule.shortcut(kOne, std::nullopt, Epoch{10}), Shortcut::kNone) << "a first import";
    rule.on_earlier_use(kOne, Epoch{5});
    EXPECT_EQ(rule.shortcut(kOne, std::nullopt, Epoch{10}), Shortcut::kRecentEpochs);
}

TEST(Doppelganger, StrictOption_WaitsAfterAGap) {
    Doppelganger rule{false};
    rule.add({kOne}, Epoch{10});
    rule.on_earlier_use(kOne, Epoch{5});
    EXPECT_EQ(rule.shortcut(kOne, std::nullopt, Epoch{10}), Shortcut::kNone);
    EXPECT_EQ(rule.shortcut(kOne, Epoch{9}, Epoch{10}), Shortcut::kSinceRecord);
}

TEST(Doppelganger, FirstEpochsOfTheChain_NothingToWatch) {
    Doppelganger rule;
    rule.add({kOne}, Epoch{1});
    rule.add({kTwo}, Epoch{2});
    EXPECT_TRUE(rule.allows(kOne));
    EXPECT_FALSE(rule.allows(kTwo));
}

TEST(Doppelganger, KeyAddedLater_HasItsOwnTime) {
    Doppelganger rule;
    rule.add({kOne}, Epoch{10});
    rule.add({kTwo}, Epoch{11});
    EXPECT_THAT(rule.on_round(quiet(12)).cleared, UnorderedElementsAre(kOne));
    EXPECT_THAT(rule.on_round(quiet(13)).cleared, UnorderedElementsAre(kTwo));
}

TEST(Doppelganger, TwoEpochsWithoutOurSignature_ClearanceExpires) {
    Doppelganger rule;
    rule.add({kOne, kTwo}, Epoch{10});
    rule.on_round(quiet(12));
    rule.renew(kTwo, Epoch{13});
    EXPECT_EQ(rule.expire(Epoch{14}), 0U);
    EXPECT_EQ(rule.expire(Epoch{15}), 1U);
    EXPECT_FALSE(rule.allows(kOne));
    EXPECT_TRUE(rule.allows(kTwo));
    rule.renew(kOne, Epoch{15});
    EXPECT_FALSE(rule.allows(kOne));
    EXPECT_EQ(rule.shortcut(kOne, std::nullopt, Epoch{15}), Shortcut::kRecentEpochs);
}

TEST(Doppelganger, HaltedKey_IsNotWatchedAndCountsAsImportedAfterTheLift) {
    Doppelganger rule;
    rule.add({kOne}, Epoch{10});
    rule.on_round(quiet(12));
    rule.suspend({kOne});
    EXPECT_TRUE(rule.watched().empty());
    EXPECT_FALSE(rule.clear(kOne, Epoch{13}));
    rule.on_lifted({kOne}, Epoch{13});
    EXPECT_EQ(rule.imported_in(kOne), Epoch{13});
    EXPECT_EQ(rule.shortcut(kOne, std::nullopt, Epoch{13}), Shortcut::kNone);
    EXPECT_TRUE(rule.on_round(quiet(14)).cleared.empty());
    EXPECT_THAT(rule.on_round(quiet(15)).cleared, UnorderedElementsAre(kOne));
}

TEST(Doppelganger, InDoubt_OnlyALaterSignatureIsAShortcut) {
    Doppelganger rule;
    rule.add({kOne}, Epoch{1});
    rule.doubt_all(Epoch{2});
    EXPECT_FALSE(rule.allows(kOne));
    EXPECT_EQ(rule.shortcut(kOne, Epoch{2}, Epoch{2}), Shortcut::kNone);
    EXPECT_EQ(rule.shortcut(kOne, Epoch{3}, Epoch{3}), Shortcut::kSinceRecord);
    rule.doubt_all(Epoch{3});
    EXPECT_THAT(rule.on_round(quiet(4)).cleared, UnorderedElementsAre(kOne)) << "the second doubt did not extend the wait";
}

}  // namespace
}  // namespace holdfast::validator
