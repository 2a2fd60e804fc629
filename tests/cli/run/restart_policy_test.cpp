#include "cli/run/restart_policy.hpp"

#include <gtest/gtest.h>

#include <csignal>

namespace holdfast::cli {
namespace {

constexpr Duration kBriefly = std::chrono::seconds{2};
constexpr Duration kForHours = std::chrono::hours{3};

TEST(RestartPolicy, FourEarlyFailures_EndANewInstallation) {
    RestartPolicy policy{true};
    for (int i = 0; i < 3; ++i) EXPECT_EQ(policy.on_exit({.signal = SIGSEGV}, kBriefly, false).pause, std::chrono::seconds{i});
    EXPECT_EQ(policy.on_exit({.code = 1}, kBriefly, false).give_up, 1);
}

TEST(RestartPolicy, AnInstallationThatExistedOrHasWorked_IsRestartedIndefinitely) {
    RestartPolicy has_worked{true};
    EXPECT_EQ(has_worked.on_exit({.signal = SIGKILL}, kForHours, false).pause, Duration{});
    for (RestartPolicy policy : {has_worked, RestartPolicy{false}}) {
        for (int i = 0; i < 100; ++i) EXPECT_FALSE(policy.on_exit({.code = 1}, kBriefly, false).give_up);
        EXPECT_EQ(policy.on_exit({.code = 1}, kBriefly, false).pause, std::chrono::seconds{3});
    }
}

TEST(RestartPolicy, AUsageError_EndsTheServiceUnlessSetupIsRunning) {
    RestartPolicy policy{true};
    EXPECT_FALSE(policy.on_exit({.code = 2}, kBriefly, true).give_up);
    EXPECT_EQ(policy.on_exit({.code = 2}, kForHours, false).give_up, 2);
}

TEST(RestartPolicy, ARequestedRestart_IsNotAFailure) {
    RestartPolicy policy{true};
    for (int i = 0; i < 10; ++i) {
        EXPECT_FALSE(policy.on_exit({}, kBriefly, false).give_up);
        EXPECT_FALSE(policy.on_exit({.signal = SIGTERM}, kBriefly, false).give_up);
    }
}

}  // namespace
}  // namespace holdfast::cli
