// Slow decisions are logged with a breakdown of their latency, fast ones are not, and a slow disk does not flood the log.
#include "protector/reports/decision_times.hpp"

#include <gtest/gtest.h>

namespace holdfast::protector {
namespace {

using std::chrono::milliseconds;
using std::chrono::seconds;

constexpr SteadyTime kNow{seconds{1000}};

DecisionTimes with_disk(Duration disk) { return {milliseconds{1}, {}, disk, milliseconds{2}}; }

TEST(SlowDecisionsTest, Fast_LogsNothing) {
    SlowDecisions slow;
    EXPECT_FALSE(slow.note(with_disk(milliseconds{46}), kNow));
    EXPECT_TRUE(slow.note(with_disk(milliseconds{47}), kNow));
}

TEST(SlowDecisionsTest, Slow_NamesEachPart) {
    SlowDecisions slow;
    const DecisionTimes times{milliseconds{60}, "compacting the journal", milliseconds{20}, milliseconds{3}};
    EXPECT_EQ(slow.note(times, kNow),
              "a decision took 83 ms: 60 ms queued (compacting the journal), 20 ms on disk, 3 ms to respond");
}

TEST(SlowDecisionsTest, RepeatedlySlow_IsThrottled) {
    SlowDecisions slow;
    EXPECT_TRUE(slow.note(with_disk(seconds{1}), kNow));
    EXPECT_FALSE(slow.note(with_disk(seconds{1}), kNow + seconds{3}));
    EXPECT_FALSE(slow.note(with_disk(seconds{1}), kNow + seconds{9}));
    const auto message = slow.note(with_disk(seconds{1}), kNow + SlowDecisions::kLogInterval);
    ASSERT_TRUE(message);
    EXPECT_TRUE(message->ends_with("; 2 more were slow since the last report")) << *message;
}

}  // namespace
}  // namespace holdfast::protector
