#include "cli/run/child_process.hpp"

#include <sys/wait.h>

#include <csignal>
#include <utility>

#include "cli/run/environment.hpp"
#include "cli/spawn.hpp"

namespace holdfast::cli {

namespace {

void set_service_signal_actions() {
    for (const int number : {SIGTERM, SIGINT, SIGCHLD}) static_cast<void>(std::signal(number, SIG_DFL));
    static_cast<void>(std::signal(SIGHUP, SIG_IGN));  // until the program handles it
}

}  // namespace

Result<pid_t> start_child(std::vector<std::string> argv) {
    std::vector<std::string> environment = process_environment();
    // Only the parent talks to systemd.
    std::erase_if(environment, [](const std::string& entry) { return entry.starts_with("NOTIFY_SOCKET="); });
    // Both programs survive a crash by design, and a killed one releases its ports and locks at once.
    const SpawnOptions options{.input = kNullStream,
                               .output = kNullStream,
                               .group = ProcessGroup::kNewSession,
                               .parent_death_signal = SIGKILL,
                               .set_signal_actions = set_service_signal_actions};
    // Asio's sockets stay open across exec, and would keep their ports.
    return spawn_program(std::move(argv), options, {.environment = std::move(environment), .isolated = true});
}

std::optional<EndedProcess> reap_child() {
    int status = 0;
    const pid_t process = ::waitpid(-1, &status, WNOHANG);
    if (process <= 0) return std::nullopt;
    return EndedProcess{process, {WIFEXITED(status) ? WEXITSTATUS(status) : 0, WIFSIGNALED(status) ? WTERMSIG(status) : 0}};
}

}  // namespace holdfast::cli
