// Keeps signals and a lost terminal from ending a command while a service is stopped. Only for single-threaded programs.
#pragma once

#include "shared/base/result.hpp"

namespace holdfast::cli {

// From now on, this process and the tools that it runs continue after a hangup. Their output is then lost, and prompts fail.
void survive_lost_terminal();

// While one exists, SIGINT, SIGTERM and SIGHUP are only recorded, so that a service can be started again or a secret deleted.
// A signal that check() has not reported takes effect when the last one is destroyed.
class DeferredInterrupt {
public:
    DeferredInterrupt();
    DeferredInterrupt(const DeferredInterrupt&) = delete;
    DeferredInterrupt& operator=(const DeferredInterrupt&) = delete;
    ~DeferredInterrupt();

    // Fails with kCancelled once a signal has been recorded.
    [[nodiscard]] static Result<void> check();
    // For the child of fork(), in which the parent's objects are never destroyed.
    static void forget_inherited();
};

}  // namespace holdfast::cli
