// What is concluded from heartbeats.
#include "healthcheck/sight.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace holdfast::healthcheck {
namespace {

using namespace std::chrono_literals;
using protection::Heard;
using protection::Tenure;
using testing::HasSubstr;

using Answers = std::vector<std::vector<Heard>>;

const FailoverTimes kTimes;
const Tenure kOthers{7, "secondary", {}};
const Tenure kOurs{7, "primary", {}};

Heard heard(bool on_duty, bool well, Duration age, std::uint64_t generation = 7) {
    return {{"secondary", generation, on_duty, well}, age};
}

Sight see(const Answers& answers, const Tenure& highest = kOthers) { return look(answers, highest, "primary", 3, kTimes); }
Answers same(const Heard& what, std::size_t count) { return Answers(count, {what}); }

TEST(Sight, TooFewAnswers_NothingIsSeen) {
    const Sight sight = see(same(heard(true, true, 100ms), 2));
    EXPECT_FALSE(sight.enough);
    EXPECT_FALSE(sight.vacant || sight.other_on_duty || sight.other_performs || sight.other_ready);
    EXPECT_THAT(sight.sentence, HasSubstr("only 2 protectors"));
}

TEST(Sight, HeadIsTheNewestThatAnyProtectorPassesOn) {
    Answers answers{{heard(true, true, 10ms)}, {heard(true, true, 100ms)}, {heard(true, true, 600ms)}};
    answers[1][0].beat.head = {Slot{9}, {}, false};
    answers[2][0].beat.head = {Slot{8}, {}, false};
    EXPECT_EQ(see(answers).other_head, answers[1][0].beat.head);
}

TEST(Sight, PerformsIfItsNewestHeartbeatIsHealthy) {
    EXPECT_TRUE(see(same(heard(true, true, 1s), 3)).other_performs);
    EXPECT_FALSE(see(same(heard(true, true, 1001ms), 4)).other_performs) << "too long ago";
    EXPECT_FALSE(see(same(heard(true, false, 100ms), 4)).other_performs) << "not well";
    Answers one_hears = same(heard(true, true, 200ms), 1);
    one_hears.resize(3);
    EXPECT_TRUE(see(one_hears).other_performs);
    one_hears[1] = {heard(true, false, 100ms)};
    EXPECT_FALSE(see(one_hears).other_performs) << "it has lost its quorum since";
}

TEST(Sight, LivesWhateverItSaysOfItself) {
    EXPECT_TRUE(see(same(heard(false, false, 100ms), 3)).other_lives);
    EXPECT_FALSE(see(same(heard(false, false, 1001ms), 3)).other_lives) << "too long ago";
    Answers gone = same(heard(false, false, 100ms), 3);
    for (auto& answer : gone) answer[0].closed = true;
    EXPECT_FALSE(see(gone).other_lives);
    EXPECT_FALSE(see(Answers(3)).other_lives) << "nobody was ever heard";
}

TEST(Sight, OnesThatAreLongGone_AreToldOfOnlyIfThereIsNobodyElse) {
    Answers answers = same(heard(true, true, 100ms), 4);
    Heard gone = heard(false, false, 61s);
    gone.beat.instance = "standby";
    for (auto& answer : answers) answer.push_back(gone);
    EXPECT_EQ(see(answers).sentence, "secondary was last seen 0.1 s ago, on duty and healthy");
    EXPECT_THAT(see(same(gone, 4)).sentence, HasSubstr("standby was last seen 61.0 s ago"));
}

TEST(Sight, AStoppedStandbyIsOmittedWhileAnotherInstanceRuns) {
    Heard stopped = heard(false, false, 2s);
    stopped.beat.instance = "standby";
    stopped.closed = true;
    EXPECT_EQ(see(Answers(4, {heard(false, true, 100ms), stopped})).sentence,
              "secondary was last seen 0.1 s ago, off duty and ready");
    EXPECT_THAT(see(same(stopped, 4)).sentence, HasSubstr("standby was last seen 2.0 s ago"));
}

TEST(Sight, HungUpIfNoProtectorHasAConnectionLeft) {
    Answers answers = same(heard(true, true, 100ms), 4);
    answers[0][0].closed = answers[2][0].closed = answers[3][0].closed = true;
    EXPECT_FALSE(see(answers).other_hung_up);
    answers[1][0].closed = true;
    EXPECT_TRUE(see(answers).other_hung_up);
    EXPECT_TRUE(see(answers).other_performs) << "connections may also be reset";
    EXPECT_FALSE(see(same(heard(true, false, 100ms), 4)).other_hung_up) << "it doesn't perform anyway";
}

TEST(Sight, SaysHowLongItHolds) {
    const Answers answers{
        {heard(true, true, 100ms)}, {heard(true, true, 900ms)}, {heard(true, true, 300ms)}, {heard(true, true, 600ms)}};
    EXPECT_EQ(see(answers).performs_for, 900ms);
    EXPECT_FALSE(see(same(heard(true, true, 2s), 4)).performs_for);
}

TEST(Sight, OnDutyUntilNotHeardForLong) {
    EXPECT_TRUE(see(same(heard(true, false, 3s), 3)).other_on_duty);
    EXPECT_FALSE(see(same(heard(true, true, 3001ms), 3)).other_on_duty);
}

TEST(Sight, ReadyIfItsNewestHeartbeatSaysSo) {
    EXPECT_TRUE(see(same(heard(false, true, 500ms), 3)).other_ready);
    EXPECT_FALSE(see(same(heard(false, false, 500ms), 3)).other_ready);
    EXPECT_FALSE(see(same(heard(true, true, 500ms), 3)).other_ready) << "it is on duty";
    Answers two = same(heard(false, true, 100ms), 2);
    two.resize(3);
    EXPECT_TRUE(see(two).other_ready);
}

TEST(Sight, VacantIfTheHolderSaysSoItself) {
    EXPECT_TRUE(see(same(heard(false, true, 100ms), 3)).vacant);
    EXPECT_FALSE(see(same(heard(false, true, 100ms, 6), 3)).vacant) << "that was before its generation";
    EXPECT_FALSE(see(same(heard(true, false, 100ms), 3)).vacant);
    EXPECT_FALSE(see(Answers(3)).vacant) << "silence is no resignation";
}

// A generation that only a few members promised us fences nobody (pair simulation, seed 17875).
TEST(Sight, NotVacantByAGenerationOfOurs_WhileTheOtherIsOnDuty) {
    EXPECT_FALSE(see(same(heard(true, true, 100ms, 6), 3), kOurs).vacant);
    EXPECT_FALSE(see(same(heard(true, false, 3s, 6), 3), kOurs).vacant);
    EXPECT_TRUE(see(same(heard(true, true, 3001ms, 6), 3), kOurs).vacant);
    EXPECT_TRUE(see(same(heard(false, true, 100ms, 6), 3), kOurs).vacant);
}

TEST(Sight, VacantIfNobodyElseHoldsIt) {
    EXPECT_TRUE(see(Answers(3), Tenure{}).vacant);
    EXPECT_TRUE(see(Answers(3), kOurs).vacant);
}

TEST(Sight, TheYoungestBeatCounts) {
    const Answers answers{{heard(true, true, 900ms)}, {heard(false, true, 200ms)}, {heard(true, true, 800ms)}};
    EXPECT_FALSE(see(answers).other_on_duty);
    EXPECT_TRUE(see(answers).vacant);
}

TEST(Sight, OurOwnBeatsAreNotAnother) {
    Heard own = heard(true, true, 100ms);
    own.beat.instance = "primary";
    const Sight sight = see(same(own, 4));
    EXPECT_FALSE(sight.other_on_duty || sight.other_performs || sight.other_ready);
    EXPECT_THAT(sight.sentence, HasSubstr("no secondary is running"));
}

TEST(Sight, SaysWhatWasHeard) {
    EXPECT_THAT(see(same(heard(true, false, 1250ms), 3)).sentence,
                HasSubstr("secondary was last seen 1.2 s ago, on duty but unhealthy"));
}

TEST(Sight, TheTemporaryStandbyIsForgottenOnceItHasEnded) {
    Heard temporary = heard(false, true, 100ms);
    temporary.beat.instance = kTemporaryStandby;
    EXPECT_TRUE(see(same(temporary, 4), kOurs).other_ready);
    temporary.closed = true;
    EXPECT_EQ(see(same(temporary, 4), kOurs).other, "");
}

}  // namespace
}  // namespace holdfast::healthcheck
