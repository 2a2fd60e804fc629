// A simulated process: the environment that a shipped program runs in. Exactly one process runs at a time, and computing takes
// no virtual time. A program's main() has a thread only so that it can block in EventLoop::run(); its events run on the
// scheduler's.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "shared/base/task_group.hpp"
#include "shared/base/time.hpp"
#include "tests/world/os/machine.hpp"

namespace holdfast::world {

class System;

using MainFunction = int (*)(int argc, char** argv);

struct ProcessOptions {
    std::string name;
    std::vector<std::string> arguments{};  // with the program's name
    std::vector<std::string> variables{};  // "NAME=value"; nothing is inherited
    std::string directory{};               // the working directory; empty: the world's
    std::string input{};                   // all of standard input
    // Standard output and standard error, in whole lines unless the program flushes or ends. Empty: discarded.
    std::function<void(std::string_view)> on_output{};
    std::function<void(std::string_view)> on_error{};
    // In an event of its own, however the process ended. The argument is Process::exit_code().
    std::function<void(int)> on_exit{};
    // The programs that it may replace itself with.
    MainFunction (*find_program)(std::string_view name){nullptr};
};

class Process {
public:
    // Use System::start() or System::start_loop().
    Process(System& system, Machine& machine, ProcessOptions options, MainFunction main_function, std::uint64_t seed);
    Process(const Process&) = delete;
    Process& operator=(const Process&) = delete;
    ~Process();

    [[nodiscard]] const std::string& name() const;
    [[nodiscard]] Machine& machine() const;
    [[nodiscard]] bool alive() const { return !exit_code(); }
    // What main() returned, or minus the number of the signal that ended it.
    [[nodiscard]] std::optional<int> exit_code() const;

    // As kill(2), including SIGSTOP and SIGCONT. A signal that is not caught ends the process.
    void signal(int number);
    // None of its code runs again, not even a destructor. Its connections, databases and file locks are released.
    void kill();
    void set_frozen(bool frozen);

    // The rest is for a process from System::start_loop().
    [[nodiscard]] Executor executor() const;
    [[nodiscard]] Clock& clock() const;
    [[nodiscard]] TaskGroup& tasks() const;
    // Runs `action` as this process at once. Objects that use the environment, such as HTTP clients and servers, must be
    // created and called here or in the process's own events and tasks.
    void call(const std::function<void()>& action);
    // The same after `delay`: later if it is frozen then, never if it has ended.
    void post(Duration delay, std::function<void()> action);

    // A fault that begins at one of its next changes to a file: the creation of a temporary file, or a removal.
    struct WriteFault {
        std::uint64_t writes_before{0};
        int error{0};  // of each creation from then on; 0: the process is killed
        bool has_begun{false};
    };
    std::optional<WriteFault> write_fault;
    // Called before each such change. Returns its errno, or 0. A killed main() does not return from it.
    [[nodiscard]] int before_write();

    // What it has allocated with operator new and not freed, if the program links heap.cpp.
    std::size_t heap_bytes{0};

    class Impl;
    [[nodiscard]] Impl& impl() const { return *impl_; }

private:
    std::unique_ptr<Impl> impl_;
};

}  // namespace holdfast::world
