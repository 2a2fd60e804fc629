// Starts child processes.
#pragma once

#include <sys/types.h>

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "shared/base/result.hpp"

namespace holdfast::cli {

using Argv = std::vector<std::string>;

inline constexpr int kInheritedStream = -1;
inline constexpr int kNullStream = -2;  // /dev/null

enum class ProcessGroup : std::uint8_t {
    kInherited,  // the child can prompt on the terminal
    kNew,
    kNewSession,  // the child gets no signal from this terminal
};

struct SpawnOptions {
    // The descriptors that become the child's standard streams.
    int input{kInheritedStream};
    int output{kInheritedStream};
    int errors{kInheritedStream};
    ProcessGroup group{ProcessGroup::kInherited};
    int parent_death_signal{0};  // sent to the child when the thread that started it ends; 0 for none
    // Runs in the child while all signals are blocked. It may make only async-signal-safe calls.
    void (*set_signal_actions)(){nullptr};
};

struct ProgramOptions {
    std::optional<std::vector<std::string>> environment{};  // NAME=VALUE entries; by default, those of this process
    bool isolated{false};                                   // the program inherits no other descriptors and no blocked signals
};

// Runs `body`, which returns the exit code, in a copy of this process. Only for single-threaded programs.
[[nodiscard]] Result<pid_t> spawn_function(const std::function<int()>& body, const SpawnOptions& options);
// A name without a slash is looked up in PATH. kNotFound if the program cannot be executed.
[[nodiscard]] Result<pid_t> spawn_program(Argv argv, const SpawnOptions& options = {}, ProgramOptions program = {});

}  // namespace holdfast::cli
