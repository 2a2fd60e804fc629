#include "cli/setup/machine/programs.hpp"

#include <fcntl.h>
#include <sys/wait.h>
#include <unistd.h>
#include <csignal>

#include <array>
#include <cerrno>
#include <fstream>
#include <iterator>
#include <system_error>

#include "cli/ask.hpp"
#include "cli/run/environment.hpp"
#include "cli/setup/machine/machine_files.hpp"
#include "shared/base/log_queue.hpp"
#include "shared/base/types.hpp"

namespace holdfast::cli {

namespace fs = std::filesystem;

namespace {

constexpr Duration kExitPollInterval = std::chrono::milliseconds{50};

std::string read_all(int file) {
    std::string text;
    std::array<char, 4096> part{};
    while (true) {
        const ssize_t size = ::read(file, part.data(), part.size());
        if (size < 0 && errno == EINTR) continue;
        if (size <= 0) return text;
        text.append(part.data(), static_cast<std::size_t>(size));
    }
}

SpawnOptions options_for_output(int output, bool own_session) {
    SpawnOptions options{.input = kNullStream, .output = output, .errors = output};
    if (!own_session) return options;
    options.group = ProcessGroup::kNewSession;
    options.set_signal_actions = [] { static_cast<void>(std::signal(SIGHUP, SIG_DFL)); };
    return options;
}

}  // namespace

std::string program_beside(const std::string& name) {
    std::error_code error;
    const fs::path beside = fs::read_symlink("/proc/self/exe", error).parent_path() / name;
    return !error && ::access(beside.c_str(), X_OK) == 0 ? beside.string() : name;
}

Argv as_user(const char* user, Argv argv) {
    if (::geteuid() != 0 || !user_exists(user)) return argv;
    const Argv before{"setpriv", std::string{"--reuid="} + user, std::string{"--regid="} + user, "--init-groups"};
    argv.insert(argv.begin(), before.begin(), before.end());
    return argv;
}

Result<ProgramResult> run_program(const Argv& argv, bool own_session) {
    std::array<int, 2> ends{};
    if (::pipe2(ends.data(), O_CLOEXEC) != 0) return failure(ErrorCode::kIo, "cannot create a pipe");
    Result<pid_t> process = spawn_program(argv, options_for_output(ends[1], own_session));
    ::close(ends[1]);
    ProgramResult finished;
    if (process) finished.output = read_all(ends[0]);
    ::close(ends[0]);
    if (!process) return process.error();
    int status = 0;
    while (::waitpid(process.value(), &status, 0) < 0 && errno == EINTR) {
    }
    if (WIFEXITED(status)) finished.code = WEXITSTATUS(status);
    return finished;
}

Result<pid_t> start_program(const Argv& argv, const fs::path& log, const std::vector<std::string>& variables) {
    HOLDFAST_TRY(make_folder_at(log.parent_path(), Access::kPublic));
    const int file = ::open(log.c_str(), O_RDWR | O_CREAT | O_APPEND | O_CLOEXEC, 0600);
    if (file < 0) return failure(ErrorCode::kIo, "cannot write " + log.string());
    constexpr std::size_t kLogBytesMax = std::size_t{16} << 20U;
    std::vector<std::string> environment = process_environment();
    environment.insert(environment.begin(), variables.begin(), variables.end());
    // Last, so that a limit from the caller's environment takes precedence.
    environment.push_back(std::string{kLogBytesMaxVariable} + "=" + std::to_string(kLogBytesMax));
    Result<pid_t> process =
        spawn_program(argv, options_for_output(file, /*own_session=*/true), {.environment = std::move(environment)});
    ::close(file);
    return process;
}

bool is_running(pid_t process, const std::string& word) {
    // 0 means a running child, whose command line may still be empty just after its start. This also reaps an exited child.
    if (::waitpid(process, nullptr, WNOHANG) == 0) return true;
    std::ifstream file{"/proc/" + std::to_string(process) + "/cmdline", std::ios::binary};
    const std::string words{std::istreambuf_iterator<char>{file}, {}};
    return words.contains(word);
}

pid_t find_program(const std::string& config) {
    const std::string arguments = std::string{"--config"} + '\0' + config + '\0';
    std::error_code error;
    for (fs::directory_iterator entry{"/proc", error}, end; !error && entry != end; entry.increment(error)) {
        const Result<std::uint64_t> number = parse_decimal(entry->path().filename().string());
        std::string words;
        if (number) std::getline(std::ifstream{entry->path() / "cmdline", std::ios::binary}, words);
        if (words.contains(arguments) && !words.contains("--check")) return static_cast<pid_t>(number.value());
    }
    return 0;
}

Result<void> end_program(pid_t process, const std::string& word, Duration limit) {
    if (!is_running(process, word)) return success();
    ::kill(process, SIGTERM);
    const WallTime end = wall_now() + limit;
    while (is_running(process, word)) {
        if (wall_now() >= end) {
            return failure(ErrorCode::kTimeout, "process " + std::to_string(process) + " (" + word + ") did not exit in time");
        }
        pause_for(kExitPollInterval);
    }
    return success();
}

}  // namespace holdfast::cli
