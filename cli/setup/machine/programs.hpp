// Runs other programs, such as Holdfast's own and systemctl. All calls block.
#pragma once

#include <sys/types.h>

#include <filesystem>
#include <string>

#include "cli/spawn.hpp"
#include "shared/base/result.hpp"
#include "shared/base/time.hpp"

namespace holdfast::cli {

// The path of that program next to this executable; otherwise the bare name, for a PATH lookup.
[[nodiscard]] std::string program_beside(const std::string& name);
// Wraps `argv` to run as that user, if the user exists and this process is root.
[[nodiscard]] Argv as_user(const char* user, Argv argv);

struct ProgramResult {
    int code{-1};        // the exit code; -1: killed by a signal
    std::string output;  // standard output and standard error
};
// Runs the program to completion. With `own_session`, Ctrl-C does not reach it.
[[nodiscard]] Result<ProgramResult> run_program(const Argv& argv, bool own_session = false);

// Starts the program in its own session, so that it outlives this process. Its output is appended to `log`.
// `variables`: NAME=VALUE entries in addition to the environment of this process.
[[nodiscard]] Result<pid_t> start_program(const Argv& argv, const std::filesystem::path& log,
                                          const std::vector<std::string>& variables = {});
// Whether the process exists and its command line contains `word`.
[[nodiscard]] bool is_running(pid_t process, const std::string& word);
// Sends SIGTERM and waits. Fails with kTimeout if the process is still running after `limit`.
[[nodiscard]] Result<void> end_program(pid_t process, const std::string& word, Duration limit);

// The process that runs with this configuration file; 0 if there is none.
[[nodiscard]] pid_t find_program(const std::string& config);

}  // namespace holdfast::cli
