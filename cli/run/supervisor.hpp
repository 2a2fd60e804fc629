// Keeps the protector and the primary of `holdfast run` running, and stops them in order. I/O thread only.
//
// It writes the same pid files as `holdfast setup --start background`. The setup commands restart a program by terminating it,
// and pass an option for that one start in Layout::once_file().
#pragma once

#include <sys/types.h>

#include <functional>
#include <list>
#include <string>
#include <vector>

#include "cli/layout.hpp"
#include "cli/run/restart_policy.hpp"
#include "shared/base/notifier.hpp"
#include "shared/base/result.hpp"
#include "shared/base/task_group.hpp"
#include "shared/base/time.hpp"

namespace holdfast::cli {

class Supervisor {
public:
    // `give_up` gets the exit code when a program cannot be kept running.
    Supervisor(const Executor& executor, Clock& clock, Layout layout, std::function<void(int)> give_up);

    // `part`: "protector" or "primary". `flags` is called for each start.
    void start(std::string part, std::function<std::vector<std::string>()> flags);
    // Call after SIGCHLD.
    void reap();
    // Sends the signal to every running program.
    void forward(int signal) const;
    // Stops the programs in reverse start order. Returns false if one of them failed during shutdown.
    Task<bool> stop();
    // Handles a repeated stop request during stop(): the first skips the handover, the second kills the programs.
    void hurry();
    // See RestartPolicy. Call before start().
    void mark_new_installation() { new_installation_ = true; }

private:
    struct Child {
        std::string part;
        std::function<std::vector<std::string>()> flags;
        pid_t process{0};  // 0: not running
        ChildExit exit{};  // the most recent exit
    };

    Clock& clock_;
    Layout layout_;
    bool new_installation_{false};
    std::function<void(int)> give_up_;
    std::list<Child> children_;
    Notifier exited_;
    int hurried_{0};
    TaskGroup keepers_;

    Task<void> keep_running(Child& child);
    Result<void> launch(Child& child);
};

}  // namespace holdfast::cli
