// Goal: "safe" is said only if a reboot loses no duty, and is said then. Method: one change at a time to a healthy
// installation, 4 s into slot 121.
#include "healthcheck/restart_advice.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "healthcheck/document.hpp"

namespace holdfast::healthcheck {
namespace {

using std::chrono::seconds;

class RestartAdviceTest : public testing::Test {
public:
    StatusDocument status;
    RestartFacts facts;

    void single() {
        status = {};
        status.now = WallTime{std::chrono::hours{20}};
        status.health.role = "primary";
        status.health.on_duty = true;
        status.health.checks.emplace_back().ok = true;
        status.slot = Slot{121};
        status.into_slot = seconds{4};
        status.slot_duration = seconds{12};
        status.slots_per_epoch = 32;
        status.active_validators = status.quorum = 1;
        status.protectors.emplace_back().reachable = true;
        facts = {.upcoming = {true, {}, Slot{125}, {}}, .known_until = Slot{160}};
    }
    void pair(bool on_duty) {
        single();
        status.protectors.resize(3, status.protectors.front());
        status.protectors.back().name = "p3";
        status.quorum = 2;
        status.health.on_duty = facts.other_could_take_over = on_duty;
        status.other = OtherInstance{"secondary", true, !on_duty, true, Redundancy::kReady};
    }
    [[nodiscard]] RestartAdvice advice() const { return advise_restart(status, facts); }
    void expect(const std::string& start) const {
        EXPECT_THAT(advice().sentence, testing::StartsWith(start));
        EXPECT_EQ(advice().safe_now, start.starts_with("safe now: ")) << start;
        EXPECT_EQ(advice().safe_for.has_value(), advice().safe_now) << start;
    }
};

TEST_F(RestartAdviceTest, SingleMachine_IsSafeForAStatedTime) {
    single();
    expect("safe now: no duty is due for 44 s");
    EXPECT_EQ(advice().safe_for, Duration{seconds{32}});
    facts.upcoming.next_attestation = Slot{159};
    facts.upcoming.next_proposal = Slot{~std::uint64_t{0}};
    expect("safe now: no duty is due for 372 s");
    facts.known_until = Slot{128};
    expect("safe now: no duty is due for 80 s");
    facts.upcoming.next_sync_committee = Slot{127};
    EXPECT_EQ(advice().idle, Duration{seconds{68}});
    facts.upcoming.next_proposal = Slot{124};
    EXPECT_EQ(advice().safe_for, Duration{seconds{8}});
    facts.upcoming.next_proposal = Slot{123};
    expect("not now: a block proposal is due in 20 s (slot 123); restart after it");
}

TEST_F(RestartAdviceTest, SingleMachine_CountsEveryCost) {
    single();
    facts.known_until = Slot{122};
    expect("not now: the next block proposers are not known yet");
    facts.upcoming.next_attestation = Slot{122};
    expect("not now: attestations are due in 8 s (slot 122)");
    facts.upcoming.sync_committee_until = Epoch{7};
    expect("not now: a validator is in the sync committee until the end of epoch 7");
    facts.never_attested = 1;
    expect("not now: 1 validator has not attested yet, and a restart could delay the first attestation");
    facts.upcoming.known = false;
    expect("not now: the upcoming duties are not known yet");
    status = {};
    expect("not now: this instance is still starting");
}

TEST_F(RestartAdviceTest, BeforeTheFirstDuty) {
    single();
    status.slot = facts.upcoming.next_attestation = Slot{0};
    status.into_slot = -seconds{57};
    expect("safe now: no duty is due for 57 s");
    status.active_validators = 0;
    facts.upcoming.next_attestation.reset();
    expect("safe now: no duty is scheduled");
    status.stake.emplace().first_activation = status.now + seconds{600};
    expect("not now: a validator is about to be activated");
}

TEST_F(RestartAdviceTest, OnDuty_NeedsAStandby) {
    pair(true);
    facts.upcoming = {true, Slot{131}, Slot{121}, Epoch{7}};
    expect("safe now: the secondary is ready to take over");
    EXPECT_EQ(advice().safe_for, Duration{seconds{92}});
    pair(true);
    status.held_back = 2;
    expect("not now: 2 validators have not attested yet");
    status.health.paused = true;
    expect("not now: automatic failover is paused");
    facts.other_could_take_over = false;
    expect("not now: the secondary cannot take over");
    single();
    facts.expects_other = true;
    expect("not now: the secondary cannot take over");
}

TEST_F(RestartAdviceTest, Standby_NeedsNoBeaconNode) {
    pair(false);
    facts.upcoming = {false, Slot{121}, {}, {}};
    expect("safe now: the secondary is on duty");
    facts.other_is_leaving = true;
    expect("not now: the secondary is not confirmed");
}

TEST_F(RestartAdviceTest, EitherInstance_CountsWhatTheOtherNeeds) {
    for (const bool on_duty : {true, false}) {
        pair(on_duty);
        facts.needed_host = "10.0.0.1";
        expect("not now: the secondary depends on a beacon node");
        status.other->redundancy = Redundancy::kNoSpareProtector;
        expect("not now: the secondary reaches no spare protector; restarting only the instance costs no duty");
        status.quorum = 3;
        expect("not now: every protector is needed");
        status.quorum = 2;
        status.protectors.back().attests_from = status.now + seconds{91};
        expect("not now: no other protector may be stopped before 20:01:31");
        status.protectors.back().reachable = false;
        expect("not now: no other protector may be stopped until p3 is available again");
        status.comparison.peer.shortfall = "too few keys";
        expect("not now: too few keys; and no other protector");
        status.comparison.peer.loses = "chain_head";
        expect("not now: the secondary would miss duties");
        status.other->redundancy = Redundancy::kUnconfirmed;
        expect("not now: there is no connection to the secondary");
        status.other_hold = "a hold";
        expect("not now: the instances cannot replace each other");
    }
}

}  // namespace
}  // namespace holdfast::healthcheck
