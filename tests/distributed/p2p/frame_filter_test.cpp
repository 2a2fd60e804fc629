// Goal: a frame is accepted only if it is authentic, recent, new, and from its node's active process. Method: handwritten
// frames and times.
#include "distributed/p2p/frame_filter.hpp"

#include <gmock/gmock.h>

namespace holdfast::distributed {
namespace {

using namespace std::chrono_literals;
using Verdict = FrameFilter::Verdict;

constexpr Root kCluster{{1}};

struct FrameFilterTest : testing::Test {
    FrameFilter filter{kCluster, 4, 0};
    WallTime wall{1'800'000'000s};
    SteadyTime now{100s};
    bool is_authentic{true};

    void pass(Duration time) {
        wall += time;
        now += time;
    }
    [[nodiscard]] Frame frame(std::uint64_t number, std::uint64_t boot = 7, std::uint16_t author = 1) const {
        Frame made;
        made.cluster = kCluster;
        made.author = author;
        made.boot = boot;
        made.generation = 1;
        made.number = number;
        made.sent = wall;
        return made;
    }
    Verdict take(const Frame& each) {
        return filter.take(each, wall, now, [this] { return is_authentic; });
    }
};

TEST_F(FrameFilterTest, EachFrame_IsAcceptedOnceInAnyOrder) {
    for (const std::uint64_t number : {5U, 1U, 3U, 5000U, 4998U}) {
        EXPECT_EQ(take(frame(number)), Verdict::kNew) << number;
        EXPECT_EQ(take(frame(number)), Verdict::kKnown) << number;
    }
    EXPECT_EQ(take(frame(4999)), Verdict::kNew);
    EXPECT_EQ(take(frame(2)), Verdict::kKnown);  // below the window
}

TEST_F(FrameFilterTest, UnknownAuthorsAndForgedFrames_AreRejected) {
    Frame of_other_cluster = frame(1);
    of_other_cluster.cluster = Root{{2}};
    EXPECT_EQ(take(of_other_cluster), Verdict::kForeign);
    EXPECT_EQ(take(frame(1, 7, 4)), Verdict::kForeign);
    EXPECT_EQ(take(frame(1, 7, 0)), Verdict::kForeign);  // ours
    is_authentic = false;
    EXPECT_EQ(take(frame(1)), Verdict::kForged);
    is_authentic = true;
    EXPECT_EQ(take(frame(1)), Verdict::kNew);  // the forged frame did not use up this number
}

TEST_F(FrameFilterTest, ReplayedFrames_AreRejected) {
    const Frame old = frame(1, 6);
    pass(FrameFilter::kLate + 1s);
    EXPECT_EQ(take(frame(1)), Verdict::kNew);
    EXPECT_EQ(take(old), Verdict::kLate);
    EXPECT_TRUE(filter.doubled(now).empty());
}

TEST_F(FrameFilterTest, ClockSetBack_FramesAreSoonAcceptedAgain) {
    take(frame(1));
    wall -= 1min;
    EXPECT_EQ(take(frame(2)), Verdict::kLate);
    pass(FrameFilter::kLate);
    EXPECT_EQ(take(frame(3)), Verdict::kNew);
    Frame far = frame(4);
    far.sent += FrameFilter::kClockOffsetMax + 1s;
    EXPECT_EQ(take(far), Verdict::kWrongClock);
}

TEST_F(FrameFilterTest, Restart_NewProcessCountsAtOnce) {
    EXPECT_EQ(take(frame(100, 7)), Verdict::kNew);
    pass(300ms);
    EXPECT_EQ(take(frame(1, 8)), Verdict::kNew);
    EXPECT_EQ(take(frame(101, 7)), Verdict::kNew);  // the old process's last frame, by another route
    for (std::uint64_t number = 2; number < 10; ++number) {
        pass(500ms);
        EXPECT_EQ(take(frame(number, 8)), Verdict::kNew);
    }
}

TEST_F(FrameFilterTest, TwoProcessesAtOnce_NeitherCountsUntilOneEnds) {
    std::uint64_t number = 0;
    for (int i = 0; i < 8; ++i) {
        ++number;
        take(frame(number, 7));
        take(frame(number, 8));
        pass(500ms);
    }
    EXPECT_EQ(take(frame(++number, 7)), Verdict::kDoubled);
    EXPECT_EQ(take(frame(number, 8)), Verdict::kDoubled);
    EXPECT_THAT(filter.doubled(now), testing::ElementsAre(1));
    pass(FrameFilter::kProcessTimeout);
    EXPECT_EQ(take(frame(++number, 8)), Verdict::kNew);
    EXPECT_TRUE(filter.doubled(now).empty());
}

TEST_F(FrameFilterTest, Pair_OnlyTheProcessOnDutyIsAccepted) {
    std::uint64_t number = 0;
    const auto take_from = [&](std::uint64_t boot, std::uint64_t generation) {
        Frame made = frame(number, boot);
        made.generation = generation;
        return take(made);
    };
    for (int i = 0; i < 8; ++i) {
        ++number;
        EXPECT_EQ(take_from(7, 4), Verdict::kNew);
        EXPECT_EQ(take_from(8, 0), Verdict::kOutranked);
        pass(500ms);
    }
    // A handover, which the previous process has not noticed yet.
    ++number;
    EXPECT_EQ(take_from(8, 5), Verdict::kNew);
    EXPECT_EQ(take_from(7, 4), Verdict::kOutranked);
    for (int i = 0; i < 8; ++i) {
        pass(500ms);
        ++number;
        EXPECT_EQ(take_from(8, 5), Verdict::kNew);
        EXPECT_EQ(take_from(7, 0), Verdict::kOutranked);
        EXPECT_TRUE(filter.doubled(now).empty());
    }
    // Both are on duty, each with its own protectors.
    for (int i = 0; i < 8; ++i) {
        pass(500ms);
        ++number;
        EXPECT_EQ(take_from(7, 6), Verdict::kNew);
        EXPECT_EQ(take_from(8, 5), Verdict::kOutranked);
    }
    EXPECT_THAT(filter.doubled(now), testing::ElementsAre(1));
}

}  // namespace
}  // namespace holdfast::distributed
