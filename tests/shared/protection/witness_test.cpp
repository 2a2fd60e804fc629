// Goal: heartbeats are remembered with their age, and a quorum of young ones is a witness.
#include "shared/protection/witness.hpp"

#include <gtest/gtest.h>

namespace holdfast::protection {
namespace {

using std::chrono::milliseconds;

SteadyTime at(int ms) { return SteadyTime{} + milliseconds{ms}; }

TEST(Heartbeats, TheLastOfEachInstance_YoungestFirst) {
    Heartbeats beats;
    beats.on_beat({"primary", 1, true, true}, at(0));
    beats.on_beat({"secondary", 0, false, true}, at(100));
    beats.on_beat({"primary", 1, true, false}, at(300));
    const auto all = beats.heard(at(500));
    ASSERT_EQ(all.size(), 2U);
    EXPECT_EQ(all[0].beat.instance, "primary");
    EXPECT_FALSE(all[0].beat.well);
    EXPECT_EQ(all[0].age, milliseconds{200});
    EXPECT_EQ(all[1].age, milliseconds{400});
}

TEST(Heartbeats, AClosedConnectionCountsUntilTheNextBeat) {
    Heartbeats beats;
    beats.on_beat({"primary", 1, true, true}, at(0), "10.0.0.1:4000");
    beats.on_beat({"secondary", 0, false, true}, at(0), "10.0.0.2:4000");
    beats.on_closed("10.0.0.1:4001");
    EXPECT_FALSE(beats.heard(at(1))[0].closed || beats.heard(at(1))[1].closed);
    beats.on_closed("10.0.0.1:4000");
    for (const Heard& heard : beats.heard(at(1))) EXPECT_EQ(heard.closed, heard.beat.instance == "primary");
    beats.on_beat({"primary", 1, true, true}, at(2), "10.0.0.1:4002");
    EXPECT_FALSE(beats.heard(at(3))[0].closed) << "it is back: that was no death";
}

TEST(Heartbeats, TwoProcessesOfOneName_AreTwins_ARestartIsNone) {
    constexpr std::uint64_t kOne = 1'000;
    constexpr std::uint64_t kOther = std::uint64_t{1} << 60U;
    Heartbeats beats;
    const auto beat = [&](int when, std::uint64_t request) {
        beats.on_beat({"primary", 1, true, true}, at(when), "", request);
        return beats.heard(at(when))[0].twins;
    };
    EXPECT_FALSE(beat(0, kOne) || beat(500, kOne + 1));
    EXPECT_FALSE(beat(600, kOther)) << "it was restarted";
    EXPECT_FALSE(beat(1100, kOther + 1));
    EXPECT_TRUE(beat(1200, kOne + 2)) << "the old one is still there";
    EXPECT_TRUE(beat(1600, kOther + 2));
    EXPECT_TRUE(beat(6500, kOther + 3));
    EXPECT_FALSE(beat(7000, kOther + 4)) << "it is alone now";
}

TEST(Heartbeats, ForgetsTheOldestOfTooMany) {
    Heartbeats beats;
    for (int i = 0; i <= static_cast<int>(Heartbeats::kInstancesMax); ++i) {
        beats.on_beat({"i" + std::to_string(i), 0, false, true}, at(i));
    }
    const auto all = beats.heard(at(1000));
    EXPECT_EQ(all.size(), Heartbeats::kInstancesMax);
    EXPECT_EQ(all.back().beat.instance, "i1");
}

}  // namespace
}  // namespace holdfast::protection
