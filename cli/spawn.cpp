#include "cli/spawn.hpp"

#include <fcntl.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <csignal>
#include <cstdio>
#include <system_error>

#include "shared/base/program.hpp"

namespace holdfast::cli {

namespace {

// A null-terminated array for exec, valid as long as `strings`.
std::vector<char*> c_strings(std::vector<std::string>& strings) {
    std::vector<char*> all;
    all.reserve(strings.size() + 1);
    for (std::string& text : strings) all.push_back(text.data());
    all.push_back(nullptr);
    return all;
}

Error cannot_start_error(ErrorCode code, const std::string& what, int number) {
    return failure(code, "cannot start " + what + ": " + std::generic_category().message(number));
}

void redirect_stream(int from, int stream) {
    if (from == kInheritedStream) return;
    if (from == kNullStream) from = ::open("/dev/null", O_RDWR | O_CLOEXEC);
    ::dup2(from, stream);
    ::fcntl(stream, F_SETFD, 0);  // dup2() keeps close-on-exec if both descriptors are the same
}

// The parent's handlers must not run between the unblocking of signals and exec.
void reset_signal_handlers() {
    for (int number = 1; number < NSIG; ++number) {
        struct sigaction action {};
        if (::sigaction(number, nullptr, &action) == 0 && action.sa_handler != SIG_IGN)
            static_cast<void>(std::signal(number, SIG_DFL));
    }
}

// Returns like fork(). In the child, all signals are still blocked, and `mask` is the parent's signal mask.
// posix_spawn() cannot set a parent-death signal.
pid_t fork_child(const SpawnOptions& options, sigset_t& mask) {
    sigset_t all{};
    ::sigfillset(&all);
    ::pthread_sigmask(SIG_SETMASK, &all, &mask);
    const pid_t parent = ::getpid();
    const pid_t child = ::fork();
    if (child != 0) {
        ::pthread_sigmask(SIG_SETMASK, &mask, nullptr);  // leaves errno unchanged
        return child;
    }
    if (options.parent_death_signal != 0) {
        ::prctl(PR_SET_PDEATHSIG, options.parent_death_signal);
        if (::getppid() != parent) ::_exit(kExitFailed);
    }
    if (options.group == ProcessGroup::kNew) ::setpgid(0, 0);
    if (options.group == ProcessGroup::kNewSession) ::setsid();
    redirect_stream(options.input, STDIN_FILENO);
    redirect_stream(options.output, STDOUT_FILENO);
    redirect_stream(options.errors, STDERR_FILENO);
    if (options.set_signal_actions != nullptr) options.set_signal_actions();
    return 0;
}

// Makes only async-signal-safe calls. If exec fails, its errno is written to `report`.
[[noreturn]] void become_program(char* const* argv, char* const* environment, bool isolated, sigset_t mask, int report) {
    if (isolated) {
        constexpr int kReport = STDERR_FILENO + 1;
        if (report != kReport) report = ::dup3(report, kReport, O_CLOEXEC);
        ::closefrom(kReport + 1);
        ::sigemptyset(&mask);
    }
    reset_signal_handlers();
    ::pthread_sigmask(SIG_SETMASK, &mask, nullptr);
    ::execvpe(argv[0], argv, environment);
    const int error = errno;
    [[maybe_unused]] const ssize_t written = ::write(report, &error, sizeof error);
    ::_exit(kExitFailed);
}

}  // namespace

Result<pid_t> spawn_function(const std::function<int()>& body, const SpawnOptions& options) {
    std::fflush(nullptr);
    sigset_t mask{};
    const pid_t child = fork_child(options, mask);
    if (child < 0) return cannot_start_error(ErrorCode::kIo, "a process", errno);
    if (child > 0) return child;
    ::pthread_sigmask(SIG_SETMASK, &mask, nullptr);
    const int code = body();
    std::fflush(nullptr);
    ::_exit(code);
}

Result<pid_t> spawn_program(Argv argv, const SpawnOptions& options, ProgramOptions program) {
    const std::vector<char*> arguments = c_strings(argv);
    const std::vector<char*> variables = program.environment ? c_strings(*program.environment) : std::vector<char*>{};
    std::array<int, 2> report{};
    if (::pipe2(report.data(), O_CLOEXEC) != 0) return cannot_start_error(ErrorCode::kIo, argv.front(), errno);
    sigset_t mask{};
    const pid_t child = fork_child(options, mask);
    if (child == 0)
        become_program(arguments.data(), variables.empty() ? environ : variables.data(), program.isolated, mask, report[1]);
    int error = child < 0 ? errno : 0;
    ::close(report[1]);
    while (child > 0 && ::read(report[0], &error, sizeof error) < 0 && errno == EINTR) {
    }
    ::close(report[0]);
    if (error == 0) return child;
    while (child > 0 && ::waitpid(child, nullptr, 0) < 0 && errno == EINTR) {
    }
    return cannot_start_error(child < 0 ? ErrorCode::kIo : ErrorCode::kNotFound, argv.front(), error);
}

}  // namespace holdfast::cli
