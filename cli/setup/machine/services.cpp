#include "cli/setup/machine/services.hpp"

#include <unistd.h>

#include <deque>
#include <fstream>
#include <sstream>

#include "cli/ask.hpp"
#include "cli/setup/machine/interrupts.hpp"
#include "cli/setup/machine/machine_files.hpp"
#include "cli/setup/machine/machine_lock.hpp"
#include "cli/shell_word.hpp"
#include "shared/base/file.hpp"
#include "shared/protection/restart_variable.hpp"

namespace holdfast::cli {

namespace fs = std::filesystem;

namespace {

constexpr Duration kStopLimit = std::chrono::seconds{90};
constexpr Duration kRestartPollInterval = std::chrono::milliseconds{20};

constexpr std::size_t kExitLogLines = 5;

// The last non-empty lines, each indented on a new line.
std::string indented_tail(std::istream& log) {
    std::deque<std::string> lines;
    for (std::string line; std::getline(log, line);) {
        if (!line.empty()) lines.push_back(line);
        if (lines.size() > kExitLogLines) lines.pop_front();
    }
    std::string text;
    for (const std::string& line : lines) text.append("\n  ").append(line);
    return text;
}

std::string unit_of(const std::string& part) { return "holdfast-" + part + ".service"; }

Result<void> systemctl(Argv words) {
    words.insert(words.begin(), "systemctl");
    std::string typed;
    for (const std::string& word : words) typed += (typed.empty() ? "" : " ") + word;
    HOLDFAST_TRY(const ProgramResult finished, run_program(words, true));
    if (finished.code == 0) return success();
    std::string last_message = finished.output.substr(0, finished.output.find('\n'));
    return failure(ErrorCode::kIo, typed + ": " + (last_message.empty() ? "failed" : std::move(last_message)));
}

}  // namespace

StartMethod default_start_method(const Layout& layout) {
    if (MachineLock::is_held_by_run(layout)) return StartMethod::kBackground;
    std::error_code ignored;
    const bool possible = layout.is_system() && ::geteuid() == 0 && fs::exists("/run/systemd/system", ignored);
    return possible ? StartMethod::kSystemd : StartMethod::kPrint;
}

Argv Services::command(const std::string& part) const {
    Argv argv{program_beside("holdfast-" + part), "--config", layout_.file_of(part).string()};
    if (!layout_.is_system()) return argv;
    return as_user(part == "protector" ? kProtectorUser : kInstanceUser, argv);
}

std::string Services::start_instruction(const std::string& part) const {
    if (starting_ == StartMethod::kSystemd) return "systemctl enable --now " + unit_of(part);
    std::string typed;
    for (const std::string& word : command(part)) typed += (typed.empty() ? "" : " ") + shell_word(word);
    return typed;
}

std::string Services::restart_instruction(const std::string& part) const {
    if (starting_ == StartMethod::kSystemd) return "systemctl restart " + unit_of(part);
    if (supervised(part)) return "restart `holdfast run`";
    const std::string process = runs(part) ? std::to_string(process_of(part)) : "its process";
    return "kill " + process + ", and after it exits: " + start_instruction(part);
}

std::string Services::log_location(const std::string& part) const {
    if (starting_ == StartMethod::kSystemd) return "journalctl -u " + unit_of(part);
    if (supervised(part)) return "the output of `holdfast run`";
    return (layout_.logs() / (part + ".log")).string();
}

std::string Services::describe_exit(const std::string& part) const {
    std::string tail;
    if (starting_ == StartMethod::kSystemd) {
        // Unlike --unit, this match omits systemd's own messages about the unit.
        const auto journal = run_program({"journalctl", "--quiet", "--no-pager", "--output=cat",
                                          "--lines=" + std::to_string(kExitLogLines), "_SYSTEMD_UNIT=" + unit_of(part)});
        std::istringstream log{journal && journal.value().code == 0 ? journal.value().output : std::string{}};
        tail = indented_tail(log);
    } else if (starting_ == StartMethod::kBackground && !supervised(part)) {
        std::ifstream log{log_location(part)};
        tail = indented_tail(log);
    }
    return "see " + log_location(part) + (tail.empty() ? "" : ", which ends with:" + tail);
}

bool Services::supervised(const std::string& part) const { return part != "secondary" && MachineLock::is_held_by_run(layout_); }

Result<void> Services::restart_supervised(const std::string& part, const std::string& once) {
    const pid_t before = process_of(part);
    if (before != 0 && !runs(part)) {
        return failure(ErrorCode::kRefused,
                       "the " + part + " of `holdfast run` is not visible here; run this in its container");
    }
    if (!once.empty()) {
        HOLDFAST_TRY(write_private_file(layout_.once_file(part).string(), once));
    }
    if (before != 0) {
        HOLDFAST_TRY(end_program(before, layout_.file_of(part).string(), kStopLimit));
    }
    for (const WallTime give_up = wall_now() + kStopLimit; wall_now() < give_up; pause_for(kRestartPollInterval)) {
        const pid_t now = process_of(part);
        if (now != 0 && now != before) return success();
    }
    return failure(ErrorCode::kTimeout, "`holdfast run` has not restarted the " + part + "; see its log");
}

pid_t Services::process_of(const std::string& part) const {
    std::ifstream file{layout_.pid_file(part)};
    pid_t process = 0;
    if (!(file >> process) || process != 0) return process;
    // launch() was interrupted before it could record the process.
    process = find_program(layout_.file_of(part).string());
    if (process != 0) static_cast<void>(write_private_file(layout_.pid_file(part).string(), std::to_string(process) + "\n"));
    return process;
}

bool Services::runs(const std::string& part) const {
    if (starting_ == StartMethod::kSystemd) {
        // `is-active` is false while the process is starting.
        const Result<ProgramResult> shown = run_program({"systemctl", "show", "--property=MainPID", "--value", unit_of(part)});
        return shown && shown.value().code == 0 && shown.value().output != "0\n";
    }
    const pid_t process = process_of(part);
    return process > 0 && is_running(process, layout_.file_of(part).string());
}

bool Services::runs_only_until_reboot(const std::string& part) const {
    return starting_ == StartMethod::kSystemd && runs(part) && !systemctl({"is-enabled", unit_of(part)});
}

Result<void> Services::launch(const std::string& part, const std::string& once) {
    Argv argv = command(part);
    if (!once.empty()) argv.push_back(once);
    HOLDFAST_TRY(write_private_file(layout_.pid_file(part).string(), "0\n"));
    std::vector<std::string> variables;
    if (part == "protector")
        variables.push_back(std::string{protection::kRestartConfigVariable} + "=" + layout_.file_of(part).string());
    HOLDFAST_TRY(const pid_t process, start_program(argv, layout_.logs() / (part + ".log"), variables));
    return write_private_file(layout_.pid_file(part).string(), std::to_string(process) + "\n");
}

Result<void> Services::start(const std::string& part) {
    if (starting_ == StartMethod::kSystemd) return systemctl({"enable", "--now", unit_of(part)});
    // The directory of the instances' sockets.
    HOLDFAST_TRY(make_folder_at(layout_.run(), Access::kPrivate));
    if (layout_.is_system()) {
        HOLDFAST_TRY(change_owner(layout_.run(), kInstanceUser));
    }
    if (starting_ == StartMethod::kPrint || runs(part) || supervised(part)) return success();
    return launch(part, {});
}

Result<void> Services::stop(const std::string& part) {
    if (starting_ == StartMethod::kSystemd) return systemctl({"stop", unit_of(part)});
    if (!runs(part)) return success();
    return end_program(process_of(part), layout_.file_of(part).string(), kStopLimit);
}

Result<void> Services::disable(const std::string& part) {
    return starting_ == StartMethod::kSystemd ? systemctl({"disable", "--now", unit_of(part)}) : stop(part);
}

Result<void> Services::restart(const std::string& part, const std::string& once) {
    const DeferredInterrupt deferred;
    if (supervised(part)) return restart_supervised(part, once);
    if (starting_ != StartMethod::kSystemd) {
        HOLDFAST_TRY(stop(part));
        return launch(part, once);
    }
    if (!once.empty()) {
        const fs::path file = "/run/holdfast-protector/" + part + ".once";
        HOLDFAST_TRY(make_folder_at(file.parent_path(), Access::kPublic));
        HOLDFAST_TRY(write_private_file(file.string(), "HOLDFAST_ONCE=" + once + "\n"));
    }
    return systemctl({"restart", unit_of(part)});
}

}  // namespace holdfast::cli
