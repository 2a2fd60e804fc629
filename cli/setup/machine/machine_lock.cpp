#include "cli/setup/machine/machine_lock.hpp"
#include "shared/base/environment.hpp"

#include <fcntl.h>
#include <sys/file.h>
#include <unistd.h>

#include <cerrno>
#include <system_error>

namespace holdfast::cli {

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
    return lock(layout.settings(),
                "another `holdfast setup` is running on this machine; wait for it to finish, or stop it, and run this again");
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
