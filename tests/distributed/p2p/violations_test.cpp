// Goal: repeated protocol violations are all counted, but logged only periodically.
#include "distributed/p2p/violations.hpp"

#include <gmock/gmock.h>

namespace holdfast::distributed {
namespace {

using namespace std::chrono_literals;
using testing::HasSubstr;

constexpr SteadyTime kStart{1h};

TEST(Violations, Repeats_AreLoggedOnceAndThenSummarized) {
    Metrics metrics;
    Violations violations{metrics, 4};
    const auto first = violations.note(2, Violation::kMalformed, 1, "too short", kStart);
    ASSERT_TRUE(first);
    EXPECT_EQ(*first, "node 2 sent a malformed message (too short)");
    for (int i = 0; i < 1000; ++i) EXPECT_FALSE(violations.note(2, Violation::kMalformed, 3, "too short", kStart + 5min));
    const auto later = violations.note(2, Violation::kMalformed, 1, "too long", kStart + Violations::kPause);
    ASSERT_TRUE(later);
    EXPECT_THAT(*later, HasSubstr("3001 times (too long)"));
    EXPECT_THAT(metrics.render(), HasSubstr(R"(holdfast_node_misdeeds_total{node="2",what="unreadable"} 3002)"));
}

TEST(Violations, EachNodeAndKind_IsLoggedSeparately) {
    Metrics metrics;
    Violations violations{metrics, 4};
    EXPECT_TRUE(violations.note(2, Violation::kEquivocation, 125, "slot 5", kStart));
    EXPECT_TRUE(violations.note(1, Violation::kEquivocation, 1, "slot 5", kStart));
    const auto wrong = violations.note(2, Violation::kInvalidShares, 1, "slot 5", kStart);
    ASSERT_TRUE(wrong);
    EXPECT_THAT(*wrong, HasSubstr("invalid partial signatures"));
    EXPECT_FALSE(violations.note(7, Violation::kInvalidShares, 1, "slot 5", kStart)) << "there is no such node";
}

}  // namespace
}  // namespace holdfast::distributed
