// A child process whose input and output this process serves without blocking. Only for single-threaded programs.
#pragma once

#include <sys/types.h>

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "cli/setup/machine/interrupts.hpp"
#include "cli/spawn.hpp"
#include "shared/base/result.hpp"

namespace holdfast::cli {

// The child is terminated when this object is destroyed.
class PipedProcess {
public:
    // Runs `body`, which returns the exit code, in a copy of this process and in a process group of its own.
    static Result<std::unique_ptr<PipedProcess>> call(const std::function<int()>& body);
    // The program stays in this process group, so that it can prompt on the terminal.
    static Result<std::unique_ptr<PipedProcess>> execute(Argv argv);

    PipedProcess() = default;
    PipedProcess(const PipedProcess&) = delete;
    PipedProcess& operator=(const PipedProcess&) = delete;
    ~PipedProcess();

    void send(std::string_view bytes) { unsent_ += bytes; }
    void close_input() const;
    // Writes what the child accepts. Returns its new lines of standard output and error.
    [[nodiscard]] std::vector<std::string> exchange();
    // Discards the unfinished line if it contains `prompt`, and returns whether it did.
    [[nodiscard]] bool take_prompt(std::string_view prompt);
    // Set by the exchange() that returns the last lines. After a signal, it is 128 plus the signal's number.
    [[nodiscard]] std::optional<int> exit_code() const { return exit_code_; }

private:
    pid_t process_{-1};
    int input_{-1};
    int output_{-1};
    std::string unsent_;
    std::string unfinished_line_;
    std::optional<int> exit_code_;

    static Result<std::unique_ptr<PipedProcess>> start(const std::function<Result<pid_t>(SpawnOptions)>& spawn);
};

}  // namespace holdfast::cli
