// The secondary's rules, situation by situation.
#include "secondary/traits.hpp"

#include "tests/healthcheck/rules_fixture.hpp"

namespace holdfast::secondary {
namespace {

using namespace healthcheck;
using namespace std::chrono_literals;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;

Poll performing() { return {.outcome = Poll::Outcome::kAnswered, .on_duty = true, .healthy = true, .sentence = "on duty"}; }
Poll unwell() { return {.outcome = Poll::Outcome::kAnswered, .on_duty = true, .sentence = "no quorum"}; }
Poll starting() { return {.outcome = Poll::Outcome::kAnswered, .sentence = "starting"}; }
Poll refused() { return {.outcome = Poll::Outcome::kRefused, .sentence = "connection refused"}; }
Poll silent() { return {.outcome = Poll::Outcome::kSilent, .sentence = "no answer in 400 ms"}; }
Poll drained() { return {.outcome = Poll::Outcome::kAnswered, .draining = true, .drained = true, .sentence = "drained"}; }
Poll wanting() {
    return {.outcome = Poll::Outcome::kAnswered, .healthy = true, .ready = true, .wants_duty = true, .sentence = "ready"};
}

class SecondaryRulesTest : public testing::Test {
protected:
    RoleOptions options;
    SteadyTime now{1h};
    std::optional<Role> made;

    Role& rules() {
        if (!made) made.emplace(kTraits, options);
        return *made;
    }
    void poll(const Poll& poll, Duration after = 500ms) {
        now += after;
        rules().on_poll(poll, now);
    }
    void polls(const Poll& what, int count) {
        for (int i = 0; i < count; ++i) poll(what);
    }
    void arm() {
        rules().on_started(now);
        rules().on_readiness(kReady, now);
        poll(performing());
        ASSERT_EQ(rules().rules_state(), "armed");
        ASSERT_THAT(take_actions(rules()), IsEmpty());
    }
    void wait(Duration time) {
        for (Duration passed{}; passed < time; passed += 100ms) {
            now += 100ms;
            rules().tick(now);
        }
    }
    void go_on_duty() {
        arm();
        poll(refused());
        take_actions(rules());
        rules().on_sight(nobody_heard(), now);
        ASSERT_THAT(take_actions(rules()), ElementsAre(Action::kGoOnDuty));
        rules().on_duty_begun(now);
        ASSERT_EQ(rules().rules_state(), "on_duty");
    }
};

TEST_F(SecondaryRulesTest, ArmedOnlyWhileReady) {
    rules().on_started(now);
    EXPECT_EQ(rules().rules_state(), "standby");
    rules().on_readiness(kNotReady, now);
    EXPECT_EQ(rules().rules_state(), "standby");
    EXPECT_EQ(rules().reason(), kNotReady.why_not);
    rules().on_readiness(kReady, now);
    EXPECT_EQ(rules().rules_state(), "armed");
    rules().on_readiness(kNotReady, now);
    EXPECT_EQ(rules().rules_state(), "standby");
}

TEST_F(SecondaryRulesTest, OneSlowPollIsNothing_AsLongAsTheProtectorsHearIt) {
    arm();
    for (int i = 0; i < 3; ++i) {
        polls(silent(), 2);
        EXPECT_EQ(rules().rules_state(), "armed");
        EXPECT_THAT(take_actions(rules()), ElementsAre(Action::kLook));
        rules().on_sight(other_performs(), now);
        EXPECT_EQ(rules().rules_state(), "armed");
        poll(performing());
    }
    wait(10s);
    EXPECT_THAT(take_actions(rules()), IsEmpty()) << "it answers again";
}

TEST_F(SecondaryRulesTest, OneSilentPollIsEnough_IfNobodyHearsItEither) {
    arm();
    poll(silent());
    rules().on_sight(too_few_answers(), now);
    EXPECT_EQ(rules().rules_state(), "armed");
    take_actions(rules());
    rules().on_sight(nobody_heard(), now);
    EXPECT_EQ(rules().rules_state(), "taking_over");
    EXPECT_THAT(take_actions(rules()), ElementsAre(Action::kGoOnDuty));
}

TEST_F(SecondaryRulesTest, WhatProtectorsSaidOfAnEarlierSilence_DoesntCount) {
    arm();
    poll(silent());
    take_actions(rules());
    poll(performing());
    rules().on_sight(nobody_heard(), now);
    EXPECT_EQ(rules().rules_state(), "armed");
    poll(silent());
    EXPECT_EQ(rules().rules_state(), "armed");
    EXPECT_THAT(take_actions(rules()), ElementsAre(Action::kLook));
}

TEST_F(SecondaryRulesTest, PrimaryThatRefusesAndHasHungUp_IsNotWaitedFor) {
    Sight hung_up = other_performs();
    hung_up.other_hung_up = true;
    arm();
    polls(silent(), 3);
    take_actions(rules());
    rules().on_sight(hung_up, now);
    EXPECT_EQ(rules().rules_state(), "suspecting") << "connections may be reset, and a poll lost";
    poll(refused());
    rules().on_sight(hung_up, now);
    EXPECT_EQ(rules().rules_state(), "taking_over");
}

TEST_F(SecondaryRulesTest, LooksAgainWhenItCanHaveChanged) {
    Sight performs = other_performs();
    performs.performs_for = 130ms;
    arm();
    polls(silent(), 3);
    EXPECT_EQ(rules().wake_at(), SteadyTime::max()) << "it is looking";
    take_actions(rules());
    rules().on_sight(performs, now);
    EXPECT_EQ(rules().wake_at(), now + 131ms);
    now += 131ms;
    rules().tick(now);
    EXPECT_THAT(take_actions(rules()), ElementsAre(Action::kLook));
    // A process that has just ended: protectors may know it a moment later.
    poll(refused());
    for (const Duration pause : {10ms, 20ms, 40ms, 80ms, 130ms + 1ms}) {
        rules().on_sight(performs, now);
        EXPECT_EQ(rules().wake_at(), now + pause);
    }
}

TEST_F(SecondaryRulesTest, SilenceIsWitnessedBeforeATakeover) {
    arm();
    polls(silent(), 3);
    EXPECT_EQ(rules().rules_state(), "suspecting");
    EXPECT_THAT(take_actions(rules()), ElementsAre(Action::kLook));
    rules().on_sight(nobody_heard(), now);
    EXPECT_EQ(rules().rules_state(), "taking_over");
    EXPECT_THAT(take_actions(rules()), ElementsAre(Action::kGoOnDuty));
    EXPECT_THAT(rules().reason(), HasSubstr("is unreachable: no answer in 400 ms"));
}

TEST_F(SecondaryRulesTest, RefusedConnectionCountsAtOnce) {
    arm();
    poll(refused());
    EXPECT_EQ(rules().rules_state(), "suspecting");
    EXPECT_THAT(take_actions(rules()), ElementsAre(Action::kLook));
}

TEST_F(SecondaryRulesTest, PrimaryThatIsBackOnDutyBeforeTheTakeover_GetsItsPolls) {
    arm();
    poll(refused());
    ASSERT_EQ(rules().rules_state(), "suspecting");
    poll(unwell());
    EXPECT_EQ(rules().rules_state(), "armed");
    polls(unwell(), 2);
    EXPECT_EQ(rules().rules_state(), "suspecting") << "but no more than these";
}

TEST_F(SecondaryRulesTest, PrimaryThatIsBackButNotOnDuty_IsReplaced) {
    arm();
    poll(refused());
    poll(starting());
    EXPECT_EQ(rules().rules_state(), "suspecting");
    poll(unwell());
    EXPECT_EQ(rules().rules_state(), "armed") << "until it goes on duty";
}

TEST_F(SecondaryRulesTest, UnwellAndStartingPrimariesAreReplaced) {
    for (const Poll& bad : {unwell(), starting()}) {
        made.reset();
        arm();
        polls(bad, 3);
        ASSERT_EQ(rules().rules_state(), "suspecting") << bad.sentence;
        take_actions(rules());
        rules().on_sight(other_unwell(), now);
        EXPECT_EQ(rules().rules_state(), "taking_over") << bad.sentence;
    }
}

TEST_F(SecondaryRulesTest, WitnessesContradict_NoTakeover) {
    arm();
    poll(refused());
    for (int i = 0; i < 20; ++i) {
        EXPECT_THAT(take_actions(rules()), ElementsAre(Action::kLook));
        rules().on_sight(other_performs(), now);
        EXPECT_EQ(rules().rules_state(), "suspecting");
        EXPECT_THAT(rules().reason(), HasSubstr("but other is on duty and well"));
        wait(500ms);
    }
    take_actions(rules());
    rules().on_sight(nobody_heard(), now);
    EXPECT_EQ(rules().rules_state(), "taking_over");
}

TEST_F(SecondaryRulesTest, WithoutAnswersOfAQuorum_NoTakeover) {
    arm();
    poll(refused());
    take_actions(rules());
    rules().on_sight(too_few_answers(), now);
    EXPECT_EQ(rules().rules_state(), "suspecting");
}

TEST_F(SecondaryRulesTest, AnOldSightDoesntCount) {
    arm();
    poll(refused());
    take_actions(rules());
    rules().on_sight(other_performs(), now);
    poll(performing());
    ASSERT_EQ(rules().rules_state(), "armed");
    wait(1s);
    poll(refused());
    EXPECT_EQ(rules().rules_state(), "suspecting");
    EXPECT_THAT(take_actions(rules()), ElementsAre(Action::kLook));
}

TEST_F(SecondaryRulesTest, NeverIntoTheSameOutage) {
    arm();
    rules().on_readiness(kNotReady, now);
    polls(unwell(), 20);
    EXPECT_EQ(rules().rules_state(), "standby");
    EXPECT_THAT(take_actions(rules()), IsEmpty());
    EXPECT_EQ(rules().reason(), kNotReady.why_not);
    rules().on_readiness(kReady, now);
    EXPECT_EQ(rules().rules_state(), "armed") << "the outage may be over for the primary, too";
    polls(unwell(), 3);
    EXPECT_EQ(rules().rules_state(), "suspecting");
}

TEST_F(SecondaryRulesTest, PrimaryThatWasGoneWhileNotReady_IsReplacedAtOnce) {
    arm();
    rules().on_readiness(kNotReady, now);
    poll(refused());
    rules().on_readiness(kReady, now);
    EXPECT_EQ(rules().rules_state(), "suspecting");
}

TEST_F(SecondaryRulesTest, NoLongerReadyWhileSuspecting) {
    arm();
    poll(refused());
    rules().on_readiness(kNotReady, now);
    EXPECT_EQ(rules().rules_state(), "standby");
}

TEST_F(SecondaryRulesTest, PrimaryThatHasDrainedIsRelievedAtOnce) {
    arm();
    poll(drained(), 100ms);
    EXPECT_EQ(rules().rules_state(), "taking_over");
    EXPECT_THAT(take_actions(rules()), ElementsAre(Action::kGoOnDuty));
}

TEST_F(SecondaryRulesTest, PrimaryNeverSeen_GetsItsGrace) {
    rules().on_started(now);
    rules().on_readiness(kReady, now);
    poll(refused());
    EXPECT_EQ(rules().rules_state(), "suspecting");
    wait(9s);
    EXPECT_THAT(take_actions(rules()), ElementsAre(Action::kLook));
    rules().on_sight(nobody_heard(), now);
    EXPECT_THAT(take_actions(rules()), IsEmpty());
    EXPECT_THAT(rules().reason(), HasSubstr("waiting for the primary to start"));
    wait(1s);
    EXPECT_THAT(take_actions(rules()), ElementsAre(Action::kLook));
    rules().on_sight(nobody_heard(), now);
    EXPECT_EQ(rules().rules_state(), "taking_over");
}

TEST_F(SecondaryRulesTest, OnDutyBeforeItsRestart_ResumesWithoutTheGrace) {
    rules().on_started(now);
    rules().on_readiness(kReady, now);
    poll(refused());
    Sight still_ours = nobody_heard();
    still_ours.vacant = still_ours.under_our_name = true;
    rules().on_sight(still_ours, now);
    EXPECT_EQ(rules().rules_state(), "taking_over");
}

TEST_F(SecondaryRulesTest, PrimarySeenOnDutyButUnhealthy_GetsNoGrace) {
    rules().on_started(now);
    rules().on_readiness(kNotReady, now);
    poll(unwell());
    poll(refused());
    rules().on_readiness(kReady, now);
    rules().on_sight(nobody_heard(), now);
    EXPECT_EQ(rules().rules_state(), "taking_over");
}

TEST_F(SecondaryRulesTest, ForcedInVain_ThePrimarysStartIsNotWaitedForAfterwards) {
    rules().on_started(now);
    rules().on_readiness(kNotReady, now);
    ASSERT_TRUE(rules().on_command(Command::kForceFailover, now));
    rules().on_duty_failed("no generation was promised by a quorum", now);
    take_actions(rules());
    ASSERT_TRUE(rules().on_command(Command::kResume, now));
    poll(refused());
    rules().on_readiness(kReady, now);
    EXPECT_THAT(take_actions(rules()), ElementsAre(Action::kLook));
    rules().on_sight(nobody_heard(), now);
    EXPECT_EQ(rules().rules_state(), "taking_over");
}

TEST_F(SecondaryRulesTest, NoGenerationToBeHad_TriesAgain) {
    arm();
    poll(refused());
    take_actions(rules());
    rules().on_sight(nobody_heard(), now);
    take_actions(rules());
    rules().on_duty_failed("another instance went on duty", now);
    EXPECT_EQ(rules().rules_state(), "standby");
    rules().on_readiness(kReady, now);
    EXPECT_EQ(rules().rules_state(), "suspecting");
    EXPECT_THAT(take_actions(rules()), ElementsAre(Action::kLook)) << "the protectors are asked anew";
}

TEST_F(SecondaryRulesTest, FencedStandsDown) {
    go_on_duty();
    rules().on_fenced("fenced by generation 3, held by primary", now);
    EXPECT_EQ(rules().rules_state(), "standby");
    EXPECT_FALSE(rules().on_duty());
    EXPECT_THAT(take_actions(rules()), ElementsAre(Action::kStandDown));
    rules().on_readiness(kReady, now);
    EXPECT_EQ(rules().rules_state(), "armed") << "polls of the time on duty don't count against the primary";
}

TEST_F(SecondaryRulesTest, FailbackWaitsUntilThePrimaryWasReadyForLong) {
    go_on_duty();
    polls(wanting(), 599);
    EXPECT_EQ(rules().rules_state(), "on_duty");
    poll(starting());
    polls(wanting(), 600);
    EXPECT_EQ(rules().rules_state(), "on_duty") << "it begins again";
    polls(wanting(), 2);
    EXPECT_EQ(rules().rules_state(), "yielding");
    EXPECT_TRUE(rules().on_duty());
    EXPECT_THAT(take_actions(rules()), ElementsAre(Action::kDrain));
    rules().on_drained(now);
    EXPECT_TRUE(rules().drained());
    EXPECT_FALSE(rules().on_duty());
    rules().on_fenced("held by primary", now);
    EXPECT_EQ(rules().rules_state(), "standby");
    EXPECT_THAT(rules().reason(), HasSubstr("handed over"));
}

TEST_F(SecondaryRulesTest, FailbackDelayDoublesWithEachTakeover) {
    go_on_duty();
    Duration delay = 5min;
    for (int round = 0; round < 6; ++round) {
        poll(wanting());
        ASSERT_TRUE(rules().failback_at());
        EXPECT_EQ(*rules().failback_at() - now, delay) << round;
        rules().on_fenced("held by primary", now);
        rules().on_readiness(kReady, now);
        poll(performing());
        poll(refused());
        rules().on_sight(nobody_heard(), now);
        rules().on_duty_begun(now);
        ASSERT_EQ(rules().rules_state(), "on_duty");
        delay = std::min<Duration>(2 * delay, 1h);
    }
    rules().on_fenced("held by primary", now);
    rules().on_readiness(kReady, now);
    for (int i = 0; i < 7202; ++i) poll(performing());
    poll(refused());
    rules().on_sight(nobody_heard(), now);
    rules().on_duty_begun(now);
    poll(wanting());
    EXPECT_EQ(*rules().failback_at() - now, 5min) << "an hour of good health is forgiven everything";
}

TEST_F(SecondaryRulesTest, ManualFailbackPolicy_NeverByItself) {
    options.automatic_failback = false;
    go_on_duty();
    polls(wanting(), 10'000);
    EXPECT_EQ(rules().rules_state(), "on_duty");
    EXPECT_TRUE(rules().on_command(Command::kFailback, now));
    EXPECT_EQ(rules().rules_state(), "yielding");
}

TEST_F(SecondaryRulesTest, PrimaryThatWasToldToStayOff_IsNotGivenDuty) {
    go_on_duty();
    Poll held = wanting();
    held.wants_duty = false;
    polls(held, 10'000);
    EXPECT_EQ(rules().rules_state(), "on_duty");
    held.asks_for_duty = true;
    poll(held);
    EXPECT_EQ(rules().rules_state(), "yielding") << "the operator asks at the primary";
}

TEST_F(SecondaryRulesTest, HandoverThatNobodyTakes_GoesOn) {
    go_on_duty();
    poll(wanting());
    ASSERT_TRUE(rules().on_command(Command::kFailback, now));
    rules().on_drained(now);
    take_actions(rules());
    wait(3900ms);
    EXPECT_TRUE(rules().drained());
    wait(200ms);
    EXPECT_EQ(rules().rules_state(), "on_duty");
    EXPECT_THAT(take_actions(rules()), ElementsAre(Action::kGoOnAgain));
    Poll asking = wanting();
    asking.asks_for_duty = true;
    poll(asking);
    EXPECT_EQ(rules().rules_state(), "on_duty") << "not again at once";
    polls(asking, 80);
    EXPECT_EQ(rules().rules_state(), "yielding");
}

// Protectors tell it that we are off duty before our own engine does.
TEST_F(SecondaryRulesTest, PrimaryThatIsQuickerThanOurDrain_HasTakenDuty) {
    go_on_duty();
    poll(wanting());
    ASSERT_TRUE(rules().on_command(Command::kFailback, now));
    take_actions(rules());
    poll(performing());
    EXPECT_EQ(rules().rules_state(), "yielding");
    EXPECT_THAT(take_actions(rules()), IsEmpty());
    rules().on_drained(now);
    rules().on_fenced("held by primary", now);
    EXPECT_EQ(rules().rules_state(), "standby");
}

TEST_F(SecondaryRulesTest, HandoverThatASlowPollEnds_ComesSoonAgain) {
    go_on_duty();
    Poll asking = wanting();
    asking.asks_for_duty = true;
    poll(asking);
    ASSERT_EQ(rules().rules_state(), "yielding");
    poll(silent());
    EXPECT_EQ(rules().rules_state(), "on_duty");
    polls(asking, 7);
    EXPECT_EQ(rules().rules_state(), "on_duty") << "not again at once";
    polls(asking, 2);
    EXPECT_EQ(rules().rules_state(), "yielding") << "the operator still waits for it";
}

TEST_F(SecondaryRulesTest, ForcedWhenItHasDrained_GoesOn) {
    go_on_duty();
    poll(wanting());
    ASSERT_TRUE(rules().on_command(Command::kFailback, now));
    rules().on_drained(now);
    take_actions(rules());
    ASSERT_TRUE(rules().on_command(Command::kForceFailover, now));
    EXPECT_EQ(rules().rules_state(), "on_duty");
    EXPECT_THAT(take_actions(rules()), ElementsAre(Action::kGoOnAgain));
}

TEST_F(SecondaryRulesTest, PrimaryThatEndsAfterTheDrain_IsNotWaitedFor) {
    go_on_duty();
    poll(wanting());
    ASSERT_TRUE(rules().on_command(Command::kFailback, now));
    rules().on_drained(now);
    take_actions(rules());
    poll(silent());
    EXPECT_TRUE(rules().drained());
    poll(refused());
    EXPECT_EQ(rules().rules_state(), "on_duty");
    EXPECT_THAT(take_actions(rules()), ElementsAre(Action::kGoOnAgain));
}

TEST_F(SecondaryRulesTest, PrimaryThatFailsBeforeTheHandover_IsNotWaitedFor) {
    go_on_duty();
    poll(wanting());
    ASSERT_TRUE(rules().on_command(Command::kFailback, now));
    take_actions(rules());
    poll(silent());
    EXPECT_EQ(rules().rules_state(), "on_duty");
    EXPECT_THAT(take_actions(rules()), ElementsAre(Action::kGoOnAgain));
}

TEST_F(SecondaryRulesTest, ForcedFailover_AtOnceAndNoAutomaticFailback) {
    arm();
    ASSERT_TRUE(rules().on_command(Command::kForceFailover, now));
    EXPECT_THAT(take_actions(rules()), ElementsAre(Action::kGoOnDuty));
    rules().on_duty_begun(now);
    polls(wanting(), 10'000);
    EXPECT_EQ(rules().rules_state(), "on_duty");
    ASSERT_TRUE(rules().on_command(Command::kResume, now));
    polls(wanting(), 2);
    EXPECT_EQ(rules().rules_state(), "yielding");
}

TEST_F(SecondaryRulesTest, ByForceReadinessIsNotNeeded) {
    EXPECT_FALSE(rules().on_command(Command::kForceFailover, now)) << "the engine isn't warm";
    rules().on_started(now);
    rules().on_readiness(kNotReady, now);
    const auto planned = rules().on_command(Command::kFailover, now);
    ASSERT_FALSE(planned);
    EXPECT_THAT(planned.error().message, HasSubstr("--force"));
    ASSERT_TRUE(rules().on_command(Command::kForceFailover, now));
    EXPECT_THAT(take_actions(rules()), ElementsAre(Action::kGoOnDuty));
    rules().on_duty_begun(now);
    rules().on_readiness(kNotReady, now);
    EXPECT_EQ(rules().rules_state(), "on_duty");
}

TEST_F(SecondaryRulesTest, CommandsThatCantBe_SayWhy) {
    rules().on_started(now);
    rules().on_readiness(kNotReady, now);
    for (const Command command : {Command::kFailover, Command::kFailback, Command::kForceFailback}) {
        const auto result = rules().on_command(command, now);
        ASSERT_FALSE(result);
        EXPECT_EQ(result.error().code, ErrorCode::kRefused);
        EXPECT_FALSE(result.error().message.empty());
    }
    made.reset();
    arm();
    EXPECT_EQ(rules().on_command(Command::kFailback, now).error().message, "the primary is already on duty");
    made.reset();
    go_on_duty();
    poll(starting());
    EXPECT_FALSE(rules().on_command(Command::kFailback, now)) << "the primary isn't ready";
    EXPECT_FALSE(rules().on_command(Command::kFailover, now)) << "duty is here already";
}

TEST_F(SecondaryRulesTest, PausedDoesNothingByItself) {
    arm();
    ASSERT_TRUE(rules().on_command(Command::kPause, now));
    polls(refused(), 10);
    EXPECT_EQ(rules().rules_state(), "armed");
    EXPECT_THAT(take_actions(rules()), ElementsAre(Action::kLook)) << "whether nobody performs must be known";
    ASSERT_TRUE(rules().on_command(Command::kResume, now));
    EXPECT_EQ(rules().rules_state(), "suspecting");
}

TEST_F(SecondaryRulesTest, PausedAndRestarted_ResumesOnlyItsOwnGeneration) {
    arm();
    ASSERT_TRUE(rules().on_command(Command::kPause, now));
    polls(starting(), 3);
    auto sight = nobody_heard();
    sight.vacant = true;
    rules().on_sight(sight, now);
    EXPECT_EQ(rules().rules_state(), "armed");
    wait(2s);
    sight.under_our_name = true;
    rules().on_sight(sight, now);
    EXPECT_EQ(rules().rules_state(), "taking_over");
}

TEST_F(SecondaryRulesTest, PausedResumedAndFenced_LeavesDutyWithAFailingPrimary) {
    arm();
    ASSERT_TRUE(rules().on_command(Command::kPause, now));
    polls(starting(), 3);
    auto sight = nobody_heard();
    sight.vacant = sight.under_our_name = true;
    rules().on_sight(sight, now);
    rules().on_duty_begun(now);
    ASSERT_EQ(rules().rules_state(), "on_duty");
    rules().on_fenced("generation 3", now);
    rules().on_readiness(kReady, now);
    healthcheck::Comparison comparison;
    comparison.peer.loses = "its attestations are not in the chain";
    rules().on_comparison(comparison);
    polls(performing(), 3);
    EXPECT_EQ(rules().rules_state(), "armed");
}

TEST_F(SecondaryRulesTest, PausedTakesWhatIsHandedOver) {
    arm();
    ASSERT_TRUE(rules().on_command(Command::kPause, now));
    poll(drained());
    EXPECT_EQ(rules().rules_state(), "taking_over");
}

TEST_F(SecondaryRulesTest, PausedWhileSuspecting) {
    arm();
    poll(refused());
    ASSERT_TRUE(rules().on_command(Command::kPause, now));
    EXPECT_EQ(rules().rules_state(), "armed");
}

TEST_F(SecondaryRulesTest, StopOffDuty_NothingToWaitFor) {
    arm();
    rules().on_stop(now);
    EXPECT_TRUE(rules().may_stop());
    poll(refused());
    EXPECT_THAT(take_actions(rules()), IsEmpty());
}

TEST_F(SecondaryRulesTest, StopOnDuty_HandsOverFirst) {
    go_on_duty();
    poll(wanting());
    rules().on_stop(now);
    EXPECT_FALSE(rules().may_stop());
    EXPECT_THAT(take_actions(rules()), ElementsAre(Action::kDrain));
    rules().on_drained(now);
    EXPECT_FALSE(rules().may_stop());
    rules().on_fenced("held by primary", now);
    EXPECT_TRUE(rules().may_stop());
}

TEST_F(SecondaryRulesTest, StopOnDutyWithNobodyReady_DoesntWait) {
    go_on_duty();
    poll(silent());
    rules().on_stop(now);
    EXPECT_TRUE(rules().may_stop());
}

TEST_F(SecondaryRulesTest, StopThatNobodyTakesOver_EndsAllTheSame) {
    go_on_duty();
    poll(wanting());
    rules().on_stop(now);
    rules().on_drained(now);
    wait(4s);
    EXPECT_TRUE(rules().may_stop());
    EXPECT_THAT(take_actions(rules()), ElementsAre(Action::kDrain, Action::kGoOnAgain));
}

TEST_F(SecondaryRulesTest, StopWhileTakingOver_WaitsForTheOutcome) {
    arm();
    poll(refused());
    rules().on_sight(nobody_heard(), now);
    rules().on_stop(now);
    EXPECT_FALSE(rules().may_stop());
    rules().on_duty_failed("no quorum", now);
    EXPECT_TRUE(rules().may_stop());
}

TEST_F(SecondaryRulesTest, ClosedConnection_AsksTheProtectorsWhileThePollIsUnderWay) {
    Sight hung_up = other_performs();
    hung_up.other_hung_up = true;
    arm();
    rules().on_peer_disconnected(now);
    EXPECT_THAT(take_actions(rules()), ElementsAre(Action::kLook));
    rules().on_sight(hung_up, now);
    EXPECT_EQ(rules().rules_state(), "armed");
    poll(refused(), 1ms);
    EXPECT_THAT(take_actions(rules()), ElementsAre(Action::kGoOnDuty));
}

}  // namespace
}  // namespace holdfast::secondary
