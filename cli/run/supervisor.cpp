#include "cli/run/supervisor.hpp"

#include <csignal>
#include <filesystem>
#include <utility>

#include "cli/run/child_process.hpp"
#include "cli/setup/machine/machine_lock.hpp"
#include "cli/setup/machine/programs.hpp"
#include "shared/base/file.hpp"
#include "shared/base/log.hpp"
#include "shared/base/program.hpp"

namespace holdfast::cli {

namespace {

constexpr std::size_t kOnceBytesMax = 256;

std::string describe_exit(const ChildExit& exit) {
    return exit.signal == 0 ? "exited with code " + std::to_string(exit.code)
                            : "was killed by signal " + std::to_string(exit.signal);
}

}  // namespace

Supervisor::Supervisor(const Executor& executor, Clock& clock, Layout layout, std::function<void(int)> give_up)
    : clock_{clock}, layout_{std::move(layout)}, give_up_{std::move(give_up)}, keepers_{executor} {}

void Supervisor::start(std::string part, std::function<std::vector<std::string>()> flags) {
    children_.push_back({std::move(part), std::move(flags)});
    keepers_.spawn(children_.back().part, keep_running(children_.back()));
}

Result<void> Supervisor::launch(Child& child) {
    Argv argv{program_beside("holdfast-" + child.part), "--config", layout_.file_of(child.part).string()};
    for (std::string& flag : child.flags()) argv.push_back(std::move(flag));
    if (const auto once = read_file(layout_.once_file(child.part).string(), kOnceBytesMax)) argv.push_back(once.value());
    std::error_code ignored;
    std::filesystem::remove(layout_.once_file(child.part), ignored);
    HOLDFAST_TRY(child.process, start_child(std::move(argv)));
    const auto written = write_private_file(layout_.pid_file(child.part).string(), std::to_string(child.process) + "\n");
    if (!written) log_warn("{}", written.error().message);
    return success();
}

Task<void> Supervisor::keep_running(Child& child) {
    RestartPolicy policy{new_installation_};
    for (;;) {
        if (const Result<void> launched = launch(child); !launched) {
            log_error("{}", launched.error().message);
            give_up_(kExitFailed);
            co_return;
        }
        const SteadyTime started = clock_.steady();
        while (child.process != 0) co_await exited_.wait();
        const AfterExit next = policy.on_exit(child.exit, clock_.steady() - started, MachineLock::is_held(layout_));
        if (next.give_up) {
            log_error("The {} {}, and {}", child.part, describe_exit(child.exit),
                      *next.give_up == kExitUsage ? "a restart would not help" : "keeps failing");
            give_up_(*next.give_up);
            co_return;
        }
        log_warn("The {} {}; restarting it", child.part, describe_exit(child.exit));
        co_await sleep_for(clock_, next.pause);
    }
}

void Supervisor::reap() {
    while (const std::optional<EndedProcess> ended = reap_child()) {
        for (Child& child : children_) {
            if (child.process != ended->process) continue;
            child.process = 0;
            child.exit = ended->exit;
            std::error_code ignored;
            std::filesystem::remove(layout_.pid_file(child.part), ignored);
        }
    }
    exited_.notify_all();
}

void Supervisor::forward(int signal) const {
    for (const Child& child : children_) {
        if (child.process != 0) ::kill(child.process, signal);
    }
}

Task<bool> Supervisor::stop() {
    keepers_.cancel();
    co_await keepers_.join();
    bool clean = true;
    for (; !children_.empty(); children_.pop_back()) {
        const Child& child = children_.back();
        if (child.process == 0) continue;
        ::kill(child.process, SIGTERM);
        while (child.process != 0) co_await exited_.wait();
        // A program that has only just started has no handler for the signal yet.
        if (child.exit.signal == SIGTERM || (child.exit.signal == 0 && child.exit.code == kExitDone)) continue;
        log_error("The {} {} during shutdown", child.part, describe_exit(child.exit));
        clean = false;
    }
    co_return clean;
}

void Supervisor::hurry() {
    if (++hurried_ > 1) return forward(SIGKILL);
    if (!children_.empty() && children_.back().process != 0) ::kill(children_.back().process, SIGTERM);
}

}  // namespace holdfast::cli
