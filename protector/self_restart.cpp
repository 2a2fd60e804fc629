#include "protector/self_restart.hpp"

#include <unistd.h>

#include <array>
#include <atomic>
#include <cerrno>
#include <climits>
#include <csignal>
#include <string>
#include <system_error>

#include "shared/base/log.hpp"
#include "shared/base/log_queue.hpp"
#include "shared/base/program.hpp"
#include "shared/base/service_process.hpp"
#include "shared/protection/restart_variable.hpp"

namespace holdfast::protector {

namespace {

std::atomic<bool>& self_restart_cancelled() {
    static std::atomic<bool> cancelled{false};
    return cancelled;
}

}  // namespace

void restart_if_unsupervised() {
    std::string config = path_variable(protection::kRestartConfigVariable);
    if (config.empty()) return;
    log_info("Restarting, because no service manager does");
    flush_log();
    pause_before_restart();
    if (self_restart_cancelled()) return;
    std::string option = "--config";
    const std::array<char*, 4> argv{program_invocation_name, option.data(), config.data(), nullptr};
    sigset_t none{};
    ::sigemptyset(&none);
    ::pthread_sigmask(SIG_SETMASK, &none, nullptr);
    // The other threads use their sockets until exec ends them.
    if (::close_range(STDERR_FILENO + 1, UINT_MAX, CLOSE_RANGE_CLOEXEC) == 0) ::execvp(argv.front(), argv.data());
    log_error("Cannot restart: {}. `holdfast check` shows the command that starts the protector",
              std::generic_category().message(errno));
}

void cancel_self_restart() { self_restart_cancelled() = true; }

}  // namespace holdfast::protector
