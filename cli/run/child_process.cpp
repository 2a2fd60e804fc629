#include "cli/run/child_process.hpp"

#include <fcntl.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <csignal>
#include <system_error>

#include "cli/run/environment.hpp"
#include "cli/spawn.hpp"
#include "shared/base/program.hpp"

namespace holdfast::cli {

namespace {

// Between fork and exec, where only async-signal-safe calls are allowed. A failure of exec is written to `errors`.
[[noreturn]] void become_program(char* const* argv, char* const* environment, pid_t parent, int errors) {
    // Both programs survive a crash by design, and a killed one releases its ports and locks at once.
    ::prctl(PR_SET_PDEATHSIG, SIGKILL);
    if (::getppid() != parent) ::_exit(kExitFailed);
    ::setsid();
    const int nothing = ::open("/dev/null", O_RDWR | O_CLOEXEC);
    ::dup2(nothing, STDIN_FILENO);
    ::dup2(nothing, STDOUT_FILENO);
    // Asio's sockets stay open across exec, and would keep their ports.
    constexpr int kErrors = STDERR_FILENO + 1;
    if (errors != kErrors) ::dup3(errors, kErrors, O_CLOEXEC);
    ::closefrom(kErrors + 1);
    for (const int number : {SIGTERM, SIGINT, SIGCHLD}) std::signal(number, SIG_DFL);
    std::signal(SIGHUP, SIG_IGN);  // until the program handles it
    sigset_t none{};
    ::sigemptyset(&none);
    ::pthread_sigmask(SIG_SETMASK, &none, nullptr);
    ::execvpe(argv[0], argv, environment);
    const int error = errno;
    [[maybe_unused]] const ssize_t written = ::write(kErrors, &error, sizeof error);
    ::_exit(kExitFailed);
}

}  // namespace

Result<pid_t> start_child(std::vector<std::string> argv) {
    const auto cannot_start = [&argv](int error) {
        return failure(ErrorCode::kIo, "cannot start " + argv.front() + ": " + std::generic_category().message(error));
    };
    std::vector<std::string> environment = process_environment();
    // Only the parent talks to systemd.
    std::erase_if(environment, [](const std::string& entry) { return entry.starts_with("NOTIFY_SOCKET="); });
    const std::vector<char*> arguments = c_strings(argv);
    const std::vector<char*> variables = c_strings(environment);
    std::array<int, 2> errors{};
    if (::pipe2(errors.data(), O_CLOEXEC) != 0) return cannot_start(errno);
    // The parent's signal handlers must not run in the child.
    sigset_t all{};
    sigset_t before{};
    ::sigfillset(&all);
    ::pthread_sigmask(SIG_SETMASK, &all, &before);
    const pid_t parent = ::getpid();
    const pid_t child = ::fork();
    if (child == 0) become_program(arguments.data(), variables.data(), parent, errors[1]);
    int error = child < 0 ? errno : 0;
    ::close(errors[1]);
    if (child > 0 && ::read(errors[0], &error, sizeof error) <= 0) error = 0;
    ::close(errors[0]);
    ::pthread_sigmask(SIG_SETMASK, &before, nullptr);
    if (error != 0) return cannot_start(error);
    return child;
}

std::optional<EndedProcess> reap_child() {
    int status = 0;
    const pid_t process = ::waitpid(-1, &status, WNOHANG);
    if (process <= 0) return std::nullopt;
    return EndedProcess{process, {WIFEXITED(status) ? WEXITSTATUS(status) : 0, WIFSIGNALED(status) ? WTERMSIG(status) : 0}};
}

}  // namespace holdfast::cli
