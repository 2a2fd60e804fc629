// Goal: nobody restarts into a proposal, and nobody waits without need. Method: a table; slot 121 is 4 s old, of 12.
#include "healthcheck/restart_advice.hpp"

#include <gtest/gtest.h>

namespace holdfast::healthcheck {
namespace {

using std::chrono::seconds;
using validator::Upcoming;

struct Row {
    std::optional<std::uint64_t> proposal;
    std::optional<std::uint64_t> attestation;
    bool covered;
    bool safe;
    std::optional<seconds> idle;
    const char* sentence;
};

std::optional<Slot> slot(std::optional<std::uint64_t> number) { return number ? std::optional{Slot{*number}} : std::nullopt; }

TEST(RestartAdvice, Table) {
    const Row rows[] = {
        {{}, 125, false, true, seconds{44}, "safe now: no duty is due for 44 s"},
        {{},
         125,
         true,
         true,
         seconds{44},
         "safe now: no duty is due for 44 s, and another instance is on duty or ready to take over"},
        {{}, 123, false, true, seconds{20}, "safe now: no duty is due for 20 s"},
        {{},
         122,
         false,
         false,
         seconds{8},
         "not now: attestations are due in 8 s (slot 122), and no other instance is ready to take over"},
        {{},
         121,
         false,
         false,
         seconds{0},
         "not now: attestations are due now (slot 121), and no other instance is ready to take over"},
        {{}, 121, true, true, seconds{0}, "safe now: another instance is on duty or ready to take over"},
        {{}, {}, false, true, {}, "safe now: no duty is scheduled"},
        {121, {}, true, false, seconds{0}, "not now: a block proposal is due now (slot 121); restart after it"},
        {122, 130, false, false, seconds{8}, "not now: a block proposal is due in 8 s (slot 122); restart after it"},
        {123, 121, true, false, seconds{0}, "not now: a block proposal is due in 20 s (slot 123); restart after it"},
        {124, {}, false, true, seconds{32}, "safe now: no duty is due for 32 s"},
        {124, 122, true, true, seconds{8}, "safe now: another instance is on duty or ready to take over"},
    };
    for (const Row& row : rows) {
        const Upcoming upcoming{true, slot(row.proposal), slot(row.attestation), {}};
        const RestartAdvice advice = advise(upcoming, Slot{121}, seconds{4}, seconds{12}, row.covered);
        EXPECT_EQ(advice.safe_now, row.safe) << row.sentence;
        EXPECT_EQ(advice.sentence, row.sentence);
        EXPECT_EQ(advice.idle, row.idle ? std::optional<Duration>{*row.idle} : std::nullopt) << row.sentence;
        EXPECT_EQ(advice.next_proposal, upcoming.next_proposal);
        EXPECT_EQ(advice.next_attestation, upcoming.next_attestation);
    }
}

TEST(RestartAdvice, SyncCommittee_IsMentioned) {
    const Upcoming upcoming{true, {}, Slot{125}, Epoch{7}};
    const RestartAdvice advice = advise(upcoming, Slot{121}, seconds{4}, seconds{12}, false);
    EXPECT_TRUE(advice.safe_now);
    EXPECT_EQ(advice.sync_committee_until, Epoch{7});
    EXPECT_EQ(advice.sentence,
              "safe now: no attestation or block is due for 44 s; a validator is in the sync committee until the end "
              "of epoch 7: it misses one message for each slot of downtime");
    EXPECT_EQ(advise(upcoming, Slot{121}, seconds{4}, seconds{12}, true).sentence,
              "safe now: no attestation or block is due for 44 s, and another instance is on duty or ready to take over; "
              "a validator is in the sync committee until the end of epoch 7");
}

TEST(RestartAdvice, NotKnown_IsNotSafe) {
    const RestartAdvice advice = advise({}, Slot{121}, seconds{4}, seconds{12}, true);
    EXPECT_FALSE(advice.safe_now);
    EXPECT_EQ(advice.sentence, "not now: the upcoming duties are not known yet");
}

TEST(RestartAdvice, MentionsValidatorsThatNeverAttested) {
    RestartAdvice advice = advise({true, {}, {}, {}}, Slot{121}, seconds{4}, seconds{12}, false);
    note_never_attested(advice, 0);
    EXPECT_EQ(advice.sentence, "safe now: no duty is scheduled");
    note_never_attested(advice, 1);
    EXPECT_TRUE(advice.safe_now);
    EXPECT_EQ(advice.sentence,
              "safe now: no duty is scheduled; 1 validator has not attested yet and would repeat the "
              "doppelganger wait after a restart");
}

TEST(RestartAdvice, BeforeGenesis_TheTimeUntilThenCounts) {
    const Upcoming upcoming{true, Slot{2}, Slot{0}, {}};
    const RestartAdvice advice = advise(upcoming, Slot{0}, -seconds{57}, seconds{12}, false);
    EXPECT_EQ(advice.idle, Duration{seconds{57}});
    EXPECT_EQ(advice.sentence, "safe now: no duty is due for 57 s");
    const RestartAdvice soon = advise(upcoming, Slot{0}, -seconds{5}, seconds{12}, false);
    EXPECT_EQ(soon.sentence, "not now: attestations are due in 5 s (slot 0), and no other instance is ready to take over");
}

// One of four has rejoined and refuses votes for some minutes: whoever stops another one, beside an instance, ends all duties.
TEST(RestartAdvice, NoProtectorToSpare_IsNotSafe) {
    const WallTime now = WallTime{seconds{20 * 3600}};
    std::vector<protection::MemberStatus> members(4);
    for (protection::MemberStatus& member : members) member.reachable = true;
    members[2].name = "p3";
    const auto advice = [&](std::size_t quorum, bool covered) {
        RestartAdvice result = advise({true, {}, Slot{121}, {}}, Slot{121}, seconds{4}, seconds{12}, covered);
        mind_protectors(result, members, quorum, now);
        return result;
    };
    EXPECT_EQ(advice(3, true).sentence, "safe now: another instance is on duty or ready to take over");
    EXPECT_EQ(advice(4, true).sentence,
              "safe now: another instance is on duty or ready to take over; every protector is needed: nothing is signed while "
              "one is stopped");
    members[2].attests_from = now + seconds{91};
    EXPECT_FALSE(advice(3, true).safe_now);
    EXPECT_EQ(advice(3, true).sentence,
              "not now: no other protector may be stopped before 20:01:31; restarting only this instance: safe now: another "
              "instance is on duty or ready to take over");
    members[2].reachable = false;
    EXPECT_EQ(advice(3, false).sentence,
              "not now: attestations are due now (slot 121), and no other instance is ready to take over; and no other "
              "protector may be stopped until p3 is available again");
    members.clear();
    EXPECT_TRUE(advice(0, true).safe_now) << "not asked yet";
}

TEST(RestartAdvice, VeryFarAhead) {
    const Upcoming upcoming{true, Slot{~std::uint64_t{0}}, {}, {}};
    EXPECT_TRUE(advise(upcoming, Slot{121}, seconds{4}, seconds{12}, false).safe_now);
}

TEST(RestartAdvice, HowLongItStaysSafe) {
    struct Case {
        std::optional<std::uint64_t> proposal;
        std::optional<std::uint64_t> attestation;
        bool covered;
        std::optional<seconds> safe_for;
    };
    const Case cases[] = {
        {{}, {}, true, seconds{452}},    // until slot 159, of which nothing is known
        {131, {}, true, seconds{92}},    // two slots before the block
        {131, 122, true, seconds{92}},   // the other instance attests meanwhile
        {131, 125, false, seconds{32}},  // one slot before the attestation
        {124, 140, false, seconds{8}},   // nearly due
        {122, 140, true, std::nullopt},  // not safe now
    };
    for (const Case& each : cases) {
        const Upcoming upcoming{true, slot(each.proposal), slot(each.attestation), {}};
        RestartAdvice advice = advise(upcoming, Slot{121}, seconds{4}, seconds{12}, each.covered);
        reckon_safe_time(advice, Slot{121}, seconds{4}, seconds{12}, each.covered, Slot{159});
        EXPECT_EQ(advice.safe_for, each.safe_for ? std::optional<Duration>{*each.safe_for} : std::nullopt) << advice.sentence;
    }
}

}  // namespace
}  // namespace holdfast::healthcheck
