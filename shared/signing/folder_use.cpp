#include "shared/signing/folder_use.hpp"
#include "shared/base/environment.hpp"

#include <fcntl.h>
#include <sys/file.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <set>

namespace holdfast::signing {

namespace {

int open_folder(const std::filesystem::path& folder) {
    return ::open(folder.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC);  // NOLINT(cppcoreguidelines-pro-type-vararg)
}

// In addition to the shared lock, each user locks one byte that identifies its cluster mode.
struct flock byte_of(FolderUser user, short type) {
    struct flock byte {};
    byte.l_type = type;
    byte.l_whence = SEEK_SET;
    byte.l_start = static_cast<off_t>(user);
    byte.l_len = 1;
    return byte;
}

// Unlike folder_in_use(), this ignores the locks of unrelated programs.
bool has_user_mark(const std::filesystem::path& folder) {
    const int file = open_folder(folder);
    if (file < 0) return false;
    struct flock any = byte_of(FolderUser::kFencedCluster, F_WRLCK);
    any.l_len = 2;
    const bool known = ::fcntl(file, F_OFD_GETLK, &any) == 0;  // NOLINT(cppcoreguidelines-pro-type-vararg)
    ::close(file);
    return known && any.l_type != F_UNLCK;
}

}  // namespace

FolderUse::FolderUse(const std::filesystem::path& folder, FolderUser user)
    : file_{open_folder(folder)}, folder_{folder.string()}, user_{user} {
    if (file_ < 0) return;
    static_cast<void>(current_environment().lock_file(file_, LOCK_SH | LOCK_NB));
    const struct flock ours = byte_of(user, F_RDLCK);
    static_cast<void>(::fcntl(file_, F_OFD_SETLK, &ours));  // NOLINT(cppcoreguidelines-pro-type-vararg)
}

std::string FolderUse::conflict() const {
    const bool fenced = user_ == FolderUser::kFencedCluster;
    struct flock other = byte_of(fenced ? FolderUser::kSharedCluster : FolderUser::kFencedCluster, F_WRLCK);
    const bool known = file_ >= 0 && ::fcntl(file_, F_OFD_GETLK, &other) == 0;  // NOLINT(cppcoreguidelines-pro-type-vararg)
    if (!known || other.l_type == F_UNLCK) return {};
    return "the keys in " + folder_ + " are in use on this machine by a program of another cluster, in " +
           (fenced ? "shared" : "fenced") +
           " mode: the two protector clusters do not share their records, so the validators could be slashed. "
           "Stop that program, or give each its own keys";
}

FolderUse::~FolderUse() {
    if (file_ >= 0) ::close(file_);
}

bool folder_in_use(const std::filesystem::path& folder) {
    const int file = open_folder(folder);
    if (file < 0) return false;
    const bool used = ::flock(file, LOCK_EX | LOCK_NB) != 0 && errno == EWOULDBLOCK;
    ::close(file);
    return used;
}

Result<void> check_keys_not_in_use(const std::filesystem::path& folder, const std::vector<FoundKey>& keys) {
    const auto refuse = [](const std::filesystem::path& used) {
        return failure(ErrorCode::kRefused,
                       "an instance or a signer on this machine is using the keys in " + used.string() +
                           ": stop it first, and prevent it from restarting. To copy the keys to the other "
                           "instance of its pair, use `holdfast keys backup`");
    };
    if (folder_in_use(folder)) return refuse(folder);
    std::set<std::filesystem::path> above;
    const auto add_above = [&above](std::filesystem::path path) {
        while (path.has_relative_path() && above.insert(path.parent_path()).second) path = path.parent_path();
    };
    for (const FoundKey& key : keys) {
        add_above(key.file);
        for (const FoundKey::Copy& copy : key.copies) add_above(copy.file);
    }
    // A directory that has keystores of its own does not load those in its subdirectories.
    const auto loads_these = [&keys](const std::filesystem::path& used) {
        const Result<KeyFolder> found = read_key_folder({used, {}, {}, {}, true});
        if (!found) return true;
        std::set<std::filesystem::path> files;
        for (const FoundKey& key : found.value().keys) {
            files.insert(key.file);
            for (const FoundKey::Copy& copy : key.copies) files.insert(copy.file);
        }
        return std::ranges::any_of(keys, [&files](const FoundKey& key) {
            return files.contains(key.file) ||
                   std::ranges::any_of(key.copies, [&files](const FoundKey::Copy& copy) { return files.contains(copy.file); });
        });
    };
    for (const std::filesystem::path& path : above) {
        if (has_user_mark(path) && loads_these(path)) return refuse(path);
    }
    return success();
}

}  // namespace holdfast::signing
