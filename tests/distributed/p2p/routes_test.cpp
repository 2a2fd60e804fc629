// Goal: frames are routed around a broken link where possible. Outboxes keep the newest frames.
#include "distributed/p2p/routes.hpp"

#include <gmock/gmock.h>

#include "distributed/p2p/outbox.hpp"
#include "distributed/p2p/peer_clock.hpp"
#include "distributed/p2p/rate_limiter.hpp"

namespace holdfast::distributed {
namespace {

using namespace std::chrono_literals;
using Nodes = std::vector<std::uint16_t>;

std::map<std::size_t, Nodes> plan(const Routes& routes, const std::vector<std::size_t>& to, std::size_t helpers = 2) {
    std::map<std::size_t, Nodes> steps;
    for (const Routes::Step& step : routes.plan(to, helpers)) steps[step.node] = step.pass_on;
    return steps;
}

TEST(Routes, WorkingLinks_AreUsedDirectly) {
    const Routes routes{4, 0};
    EXPECT_EQ(plan(routes, {1, 2, 3}), (std::map<std::size_t, Nodes>{{1, {}}, {2, {}}, {3, {}}}));
}

TEST(Routes, BrokenLink_UsesRelaysThatReachTheTarget) {
    Routes routes{5, 0};
    routes.set_reached(1, false);
    routes.set_reported_reach(2, {0, 3});  // node 2 cannot reach node 1 either
    routes.set_reported_reach(3, {0, 1, 2});
    routes.set_reported_reach(4, {0, 1});
    EXPECT_EQ(plan(routes, {1, 2}), (std::map<std::size_t, Nodes>{{2, {}}, {3, {1}}, {4, {1}}}));
    EXPECT_EQ(plan(routes, {1}, 1), (std::map<std::size_t, Nodes>{{3, {1}}}));
    routes.set_reached(1, true);
    EXPECT_EQ(plan(routes, {1}), (std::map<std::size_t, Nodes>{{1, {}}}));
}

TEST(Routes, NoRelay_WaitsForTheLink) {
    Routes routes{3, 0};
    routes.set_reached(1, false);
    routes.set_reached(2, false);
    routes.set_reported_reach(2, {1});
    EXPECT_EQ(plan(routes, {1}), (std::map<std::size_t, Nodes>{{1, {}}}));
}

QueuedFrame queued(const std::string& frame, SteadyTime until = SteadyTime{10s}) {
    return {std::make_shared<const std::string>(frame), {1}, until, false};
}
std::string frames(const std::vector<QueuedFrame>& batch) {
    std::string all;
    for (const QueuedFrame& each : batch) all += *each.frame + " ";
    return all;
}

TEST(Outbox, Full_TheOldestAreLost) {
    Outbox outbox{{.frames = 2, .bytes = 10, .batch_bytes = 100}};
    EXPECT_EQ(outbox.put(queued("a")), 0U);
    EXPECT_EQ(outbox.put(queued("b")), 0U);
    EXPECT_EQ(outbox.put(queued("c")), 1U);
    EXPECT_EQ(outbox.put(queued("0123456789")), 2U);
    EXPECT_EQ(frames(outbox.take()), "0123456789 ");
    EXPECT_EQ(outbox.put(queued("longer than the limit, and alone")), 0U);
}

TEST(Outbox, Batches_AreInOrderAndOmitExpiredFrames) {
    Outbox outbox{{.frames = 9, .bytes = 100, .batch_bytes = 5}};
    for (const char* frame : {"aa", "bb", "cc", "long one", "dd"}) outbox.put(queued(frame));
    outbox.put(queued("old", SteadyTime{1s}));
    EXPECT_EQ(outbox.drop_old(SteadyTime{1s}), 1U);
    EXPECT_EQ(frames(outbox.take()), "aa bb ");
    EXPECT_EQ(frames(outbox.take()), "cc ");
    EXPECT_EQ(frames(outbox.take()), "long one ");
    EXPECT_EQ(frames(outbox.take()), "dd ");
    EXPECT_TRUE(outbox.take().empty());
}

TEST(RateLimiter, LimitResetsWithEachWindow) {
    RateLimiter limiter;
    EXPECT_TRUE(limiter.take(RateLimiter::kFramesMax, 1, SteadyTime{100s}));
    EXPECT_FALSE(limiter.take(1, 1, SteadyTime{101s}));
    EXPECT_TRUE(limiter.take(1, RateLimiter::kBytesMax, SteadyTime{110s}));
    EXPECT_FALSE(limiter.take(1, 1, SteadyTime{111s}));
}

TEST(PeerClock, FastestResponse_DeterminesTheOffset) {
    PeerClock clock;
    EXPECT_FALSE(clock.ahead());
    const WallTime asked{1'800'000'000s};
    clock.add(asked, 100ms, asked + 90ms);  // the request was delayed
    clock.add(asked, 10ms, asked + 5ms + 2ms);
    clock.add(asked, 300ms, asked + 20ms);
    EXPECT_EQ(clock.ahead(), 2ms);
    EXPECT_EQ(clock.round_trip(), 10ms);
}

}  // namespace
}  // namespace holdfast::distributed
