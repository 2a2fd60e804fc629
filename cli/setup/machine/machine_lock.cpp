#include "cli/setup/machine/machine_lock.hpp"
#include "shared/base/environment.hpp"

#include <fcntl.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <fstream>
#include <sstream>
#include <system_error>

namespace holdfast::cli {

namespace {

// A command that has lost its terminal cannot be stopped with Ctrl-C.
std::string how_to_stop_holder(const Layout& layout) {
    struct stat folder {};
    if (::stat(layout.settings().c_str(), &folder) != 0) return "stop it";
    std::ifstream locks{"/proc/locks"};
    for (std::string line; std::getline(locks, line);) {
        // "1: FLOCK ADVISORY WRITE PID MAJOR:MINOR:INODE 0 EOF"
        std::array<std::string, 6> fields;
        std::istringstream words{line};
        for (std::string& field : fields) words >> field;
        if (fields[1] != "FLOCK" || fields[3] != "WRITE" || !fields[5].ends_with(":" + std::to_string(folder.st_ino))) continue;
        // Another file system may have the same inode number.
        std::string name;
        std::ifstream{"/proc/" + fields[4] + "/comm"} >> name;
        if (name == "holdfast")
            return std::string{"stop it with `"} + (layout.is_system() ? "sudo " : "") + "kill " + fields[4] + "`";
    }
    return "stop it";
}

}  // namespace

Result<MachineLock> MachineLock::lock(const std::filesystem::path& path, const std::string& if_held) {
    // Child programs must not inherit the lock, because they outlive this process.
    const int folder = ::open(path.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC);
    if (folder < 0)
        return failure(ErrorCode::kIo, "cannot open " + path.string() + ": " + std::generic_category().message(errno));
    if (current_environment().lock_file(folder, LOCK_EX | LOCK_NB) == 0) return MachineLock{folder};
    ::close(folder);
    return failure(ErrorCode::kRefused, if_held);
}

Result<MachineLock> MachineLock::take(const Layout& layout) {
    Result<MachineLock> taken = lock(layout.settings(), "another `holdfast setup` is running on this machine");
    if (taken || taken.error().code != ErrorCode::kRefused) return taken;
    return failure(ErrorCode::kRefused, taken.error().message + "; wait for it to finish, or " + how_to_stop_holder(layout) +
                                            ", and run this again");
}

bool MachineLock::is_held(const Layout& layout) {
    const Result<MachineLock> taken = take(layout);
    return !taken && taken.error().code == ErrorCode::kRefused;
}

Result<MachineLock> MachineLock::take_for_run(const Layout& layout) {
    return lock(layout.run(), "another `holdfast run` is using " + layout.root.string());
}

bool MachineLock::is_held_by_run(const Layout& layout) {
    const Result<MachineLock> taken = take_for_run(layout);
    return !taken && taken.error().code == ErrorCode::kRefused;
}

MachineLock::~MachineLock() {
    if (folder_ >= 0) ::close(folder_);
}

}  // namespace holdfast::cli
