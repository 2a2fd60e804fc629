// Decides what `holdfast run` does when a child program exits unexpectedly. Pure.
#pragma once

#include <optional>

#include "shared/base/time.hpp"

namespace holdfast::cli {

struct ChildExit {
    int code{0};    // meaningless after a signal
    int signal{0};  // the signal that killed it; 0: none
};

struct AfterExit {
    std::optional<int> give_up{};  // the exit code of `holdfast run`; empty: restart the program
    Duration pause{};              // before the restart
};

// One for each program.
class RestartPolicy {
public:
    // Repeated failures end the service only in a new installation, whose operator is waiting for the result.
    explicit RestartPolicy(bool new_installation) : may_give_up_{new_installation} {}

    // `reconfiguring`: `holdfast setup grow` is running, and will repair a configuration that the program rejects.
    [[nodiscard]] AfterExit on_exit(ChildExit exit, Duration lifetime, bool reconfiguring);

private:
    bool may_give_up_;
    int early_failures_{0};  // in a row
};

}  // namespace holdfast::cli
