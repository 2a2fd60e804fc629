// Goal: only a pool that completes nothing fails the check. Method: a real thread that the test blocks, and a virtual clock.
#include "instance/signing/worker_watch.hpp"

#include <gtest/gtest.h>

#include <boost/asio/io_context.hpp>
#include <deque>
#include <future>
#include <thread>

#include "shared/base/virtual_clock.hpp"

namespace holdfast::instance {
namespace {

class WorkerWatchTest : public testing::Test {
protected:
    void add_blocked_jobs(int count) {
        for (int i = 0; i < count; ++i) workers.start([gate = gates.emplace_back().get_future().share()] { gate.wait(); }, 0);
    }
    void wait_until_completed(std::uint64_t count) const {
        while (workers.completed() < count) std::this_thread::yield();
    }
    bool passes_after(Duration gap) {
        time.advance(gap);
        return watch.sample(std::chrono::seconds{12}).ok;
    }
    // Samples once a second. Returns how often the check failed.
    int failures_in(int seconds) {
        int failures = 0;
        for (int i = 0; i < seconds; ++i) failures += passes_after(std::chrono::seconds{1}) ? 0 : 1;
        return failures;
    }

    boost::asio::io_context io;
    VirtualTime time{io};
    VirtualClock clock{time};
    WorkerPool workers{1};
    std::deque<std::promise<void>> gates;  // destroying one releases its job
    WorkerWatch watch{clock, workers};
};

TEST_F(WorkerWatchTest, ABlockedPoolFailsAfterASlot_AndPassesOnceItMoves) {
    add_blocked_jobs(1);
    EXPECT_EQ(failures_in(11), 0);
    EXPECT_EQ(failures_in(60), 60);
    gates.pop_front();
    wait_until_completed(2);
    EXPECT_EQ(failures_in(1), 0);
}

TEST_F(WorkerWatchTest, ALongQueueOfSlowJobsIsNoFault) {
    add_blocked_jobs(20);
    for (std::uint64_t job = 1; job <= 20; ++job) {
        EXPECT_EQ(failures_in(10), 0);
        gates.pop_front();
        wait_until_completed(job);
    }
}

TEST_F(WorkerWatchTest, AnIdlePoolIsNoFault) {
    for (std::uint64_t job = 1; job <= 20; ++job) {
        EXPECT_EQ(failures_in(1), 0);
        wait_until_completed(job);
        EXPECT_EQ(failures_in(1), 0);
    }
}

TEST_F(WorkerWatchTest, TimeInWhichTheProcessWasFrozenDoesNotCount) {
    add_blocked_jobs(1);
    EXPECT_EQ(failures_in(2), 0);
    EXPECT_TRUE(passes_after(std::chrono::hours{1}));
}

}  // namespace
}  // namespace holdfast::instance
