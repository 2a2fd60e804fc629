#include "cli/spawn.hpp"

#include <fcntl.h>
#include <spawn.h>
#include <unistd.h>

#include <csignal>
#include <system_error>

namespace holdfast::cli {

std::vector<char*> c_strings(std::vector<std::string>& strings) {
    std::vector<char*> all;
    all.reserve(strings.size() + 1);
    for (std::string& text : strings) all.push_back(text.data());
    all.push_back(nullptr);
    return all;
}

Result<pid_t> spawn_program(Argv argv, SpawnOptions options) {
    const std::vector<char*> arguments = c_strings(argv);
    posix_spawn_file_actions_t files{};
    ::posix_spawn_file_actions_init(&files);
    if (options.output >= 0) {
        ::posix_spawn_file_actions_addopen(&files, STDIN_FILENO, "/dev/null", O_RDONLY, 0);
        ::posix_spawn_file_actions_adddup2(&files, options.output, STDOUT_FILENO);
        ::posix_spawn_file_actions_adddup2(&files, options.output, STDERR_FILENO);
    }
    posix_spawnattr_t attributes{};
    ::posix_spawnattr_init(&attributes);
    if (options.own_session) {
        sigset_t defaults{};
        ::sigemptyset(&defaults);
        ::sigaddset(&defaults, SIGHUP);
        ::posix_spawnattr_setsigdefault(&attributes, &defaults);
        ::posix_spawnattr_setflags(&attributes, POSIX_SPAWN_SETSID | POSIX_SPAWN_SETSIGDEF);
    }
    pid_t process = 0;
    const int error = ::posix_spawnp(&process, arguments.front(), &files, &attributes, arguments.data(), environ);
    ::posix_spawn_file_actions_destroy(&files);
    ::posix_spawnattr_destroy(&attributes);
    if (error == 0) return process;
    return failure(ErrorCode::kNotFound, "cannot start " + argv.front() + ": " + std::generic_category().message(error));
}

}  // namespace holdfast::cli
