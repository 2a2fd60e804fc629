#include "cli/run/restart_policy.hpp"

#include <algorithm>
#include <csignal>

#include "shared/base/program.hpp"

namespace holdfast::cli {

namespace {

constexpr Duration kStableLifetime = std::chrono::minutes{1};
constexpr Duration kRestartPause = std::chrono::seconds{1};
constexpr int kEarlyFailuresMax = 4;

}  // namespace

AfterExit RestartPolicy::on_exit(ChildExit exit, Duration lifetime, bool reconfiguring) {
    if (lifetime >= kStableLifetime) {
        early_failures_ = 0;
        may_give_up_ = false;
    }
    // Another process stopped it to request a restart.
    if (exit.signal == SIGTERM || (exit.signal == 0 && exit.code == kExitDone)) return {};
    if (reconfiguring) return {.pause = kRestartPause};
    if (exit.signal == 0 && exit.code == kExitUsage) return {.give_up = kExitUsage};
    if (lifetime >= kStableLifetime) return {};
    early_failures_ = std::min(early_failures_ + 1, kEarlyFailuresMax);
    if (may_give_up_ && early_failures_ == kEarlyFailuresMax) return {.give_up = kExitFailed};
    return {.pause = kRestartPause * (early_failures_ - 1)};
}

}  // namespace holdfast::cli
