#include "tests/world/child_process.hpp"

#include <sys/resource.h>
#include <sys/wait.h>
#include <unistd.h>

#include <array>
#include <csignal>
#include <iostream>

namespace holdfast::world {

namespace {

[[noreturn]] void work_and_exit(const std::function<std::string()>& work, rlim_t cpu_seconds, int out) {
    const rlimit cpu{cpu_seconds, cpu_seconds + 1};
    const rlimit no_core{0, 0};
    ::setrlimit(RLIMIT_CPU, &cpu);
    ::setrlimit(RLIMIT_CORE, &no_core);
    const std::string result = work();
    std::cout.flush();
    ::_exit(::write(out, result.data(), result.size()) == static_cast<ssize_t>(result.size()) ? 0 : 1);
}

}  // namespace

std::string in_child_process(const std::function<std::string()>& work, std::uint64_t cpu_seconds) {
    std::array<int, 2> ends{};
    std::cout.flush();
    const pid_t child = ::pipe(ends.data()) == 0 ? ::fork() : -1;
    if (child < 0) return "crash: cannot start a process";
    if (child == 0) work_and_exit(work, cpu_seconds, ends[1]);
    ::close(ends[1]);
    std::string result;
    std::array<char, 4096> buffer{};
    for (ssize_t size = 0; (size = ::read(ends[0], buffer.data(), buffer.size())) > 0;) {
        result.append(buffer.data(), static_cast<std::size_t>(size));
    }
    ::close(ends[0]);
    int status = 0;
    ::waitpid(child, &status, 0);
    if (WIFSIGNALED(status))
        return WTERMSIG(status) == SIGXCPU ? "crash: endless loop" : "crash: signal " + std::to_string(WTERMSIG(status));
    return WEXITSTATUS(status) == 0 ? result : "crash: exit code " + std::to_string(WEXITSTATUS(status));
}

}  // namespace holdfast::world
