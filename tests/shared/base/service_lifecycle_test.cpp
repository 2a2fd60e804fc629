// Goal: a service starts, runs until it is signalled, and always shuts down. Method: a private event loop and a real SIGTERM.
#include "shared/base/service_lifecycle.hpp"

#include <gtest/gtest.h>

#include <chrono>
#include <csignal>

#include "shared/base/event_loop.hpp"

namespace holdfast {
namespace {

class ServiceLifecycleTest : public testing::Test {
protected:
    EventLoop loop_;
    Clock& clock_{loop_.clock()};
    ServiceLifecycle life_{loop_};
    int closed_{0};

    Task<Result<void>> start_successfully() { co_return success(); }
    Task<Result<void>> start_and_fail() { co_return failure(ErrorCode::kIo, "no disk\nno light"); }
    Task<Result<void>> start_and_signal() {
        std::raise(SIGTERM);
        co_return success();
    }
    Task<Result<void>> start_and_hang() {
        std::raise(SIGTERM);
        co_await sleep_for(clock_, std::chrono::hours{1});
        co_return failure(ErrorCode::kInternal, "startup was not cancelled");
    }
    Task<void> close() {
        ++closed_;
        co_return;
    }
    int run(std::function<Task<Result<void>>()> begin, bool stays = true) {
        return life_.run({.begin = std::move(begin), .close = [this] { return close(); }, .stays = stays});
    }
};

TEST_F(ServiceLifecycleTest, RunsUntilStopped) {
    EXPECT_EQ(run([this] { return start_and_signal(); }), kExitDone);
    EXPECT_TRUE(life_.stopping());
    EXPECT_EQ(closed_, 1);
}

TEST_F(ServiceLifecycleTest, StopCancelsStartup) {
    EXPECT_EQ(run([this] { return start_and_hang(); }), kExitDone);
    EXPECT_EQ(closed_, 1);
}

TEST_F(ServiceLifecycleTest, FailedStartupStillShutsDown) {
    EXPECT_EQ(run([this] { return start_and_fail(); }), kExitFailed);
    EXPECT_EQ(closed_, 1);
}

TEST_F(ServiceLifecycleTest, CheckModeExitsAfterStartup) {
    EXPECT_EQ(run([this] { return start_successfully(); }, false), kExitDone);
    EXPECT_FALSE(life_.stopping());
    EXPECT_EQ(closed_, 1);
}

}  // namespace
}  // namespace holdfast
