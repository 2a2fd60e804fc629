#include "protector/data_directory.hpp"

#include <fcntl.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <cstring>
#include <utility>

#include "shared/base/environment.hpp"
#include "shared/base/file.hpp"
#include "shared/base/secret_files.hpp"

namespace holdfast::protector {
namespace {

Error system_failure(const std::string& doing) {
    return failure(ErrorCode::kIo, "cannot " + doing + ": " + std::strerror(errno));  // NOLINT(concurrency-mt-unsafe)
}

Result<void> sync_directory(const std::string& path) {
    const int file = ::open(path.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC);
    if (file < 0) return system_failure("open " + path);
    const int code = ::fsync(file);
    ::close(file);
    if (code != 0) return system_failure("sync " + path);
    return success();
}

Result<void> make_directory(const std::string& path) {
    if (::mkdir(path.c_str(), 0700) == 0) return sync_directory(path + "/..");
    if (errno == EEXIST) return success();
    return system_failure("create the data directory " + path);
}

constexpr const char* kInUseFile = "/initialized";

// Only a clear "no" counts as absent: a file that cannot be examined may be there.
bool may_exist(const std::string& path) {
    struct stat status {};
    return ::lstat(path.c_str(), &status) == 0 || errno != ENOENT;
}

}  // namespace

std::string database_directory(const std::string& path) {
    if (holds_database(path) || had_database(path)) return path;
    std::string inner = path + "/private";
    struct stat status {};
    const bool foreign = ::stat(path.c_str(), &status) == 0 && ::geteuid() != 0 && status.st_uid != ::geteuid();
    if (foreign || holds_database(inner) || had_database(inner)) return inner;
    return path;
}

bool holds_database(const std::string& directory) { return may_exist(directory + "/protection.sqlite"); }

bool had_database(const std::string& directory) {
    return may_exist(directory + kInUseFile) || may_exist(directory + "/protection.sqlite-wal") ||
           may_exist(directory + "/disputes.json");
}

Result<void> note_database(const std::string& directory) {
    if (may_exist(directory + kInUseFile)) return success();
    return write_private_file(directory + kInUseFile,
                              "This directory has held a slashing-protection database, so --bootstrap creates no empty one.\n");
}

DatabaseFiles::DatabaseFiles(const std::string& directory) {
    for (const char* name : {"/protection.sqlite", "/protection.sqlite-wal"}) {
        const std::string path = directory + name;
        struct stat status {};
        if (::stat(path.c_str(), &status) == 0) files_.push_back({path, status.st_dev, status.st_ino});
    }
}

// An inode cannot be reused while SQLite has its file open. Other errors say nothing about the file's identity.
std::string DatabaseFiles::find_lost() const {
    for (const File& file : files_) {
        struct stat status {};
        const bool found = ::stat(file.path.c_str(), &status) == 0;
        const bool lost =
            found ? status.st_dev != file.device || status.st_ino != file.inode : errno == ENOENT || errno == ENOTDIR;
        if (lost) return file.path;
    }
    return {};
}

Result<DataDirectory> DataDirectory::lock(const std::string& path, bool create) {
    if (create) {
        HOLDFAST_TRY(make_directory(path));
    }
    struct stat status {};
    if (::stat(path.c_str(), &status) != 0 || !S_ISDIR(status.st_mode)) {
        return failure(ErrorCode::kNotFound, "the data directory " + path +
                                                 " does not exist; use --rejoin if the disk was lost (`holdfast setup rejoin` "
                                                 "does), or --init only for a new protector");
    }
    // A database that is already on a volume of our group stays there.
    const bool group_volume = !create && (status.st_mode & S_IWOTH) == 0 && is_own_group(status.st_gid);
    if ((status.st_mode & 077) != 0 && ::chmod(path.c_str(), 0700) != 0 && !(errno == EPERM && group_volume)) {
        return system_failure("remove other users' permissions from " + path);
    }
    const std::string name = path + "/lock";
    const int file = ::open(name.c_str(), O_RDWR | O_CREAT | O_CLOEXEC, 0600);
    if (file < 0) return system_failure("open " + name);
    if (current_environment().lock_file(file, LOCK_EX | LOCK_NB) != 0) {
        const bool taken = errno == EWOULDBLOCK;
        const Error error = system_failure("lock " + name);
        ::close(file);
        if (!taken) return error;
        return failure(ErrorCode::kRefused, "another holdfast-protector is using the data directory " + path);
    }
    return DataDirectory{path, file};
}

DataDirectory::DataDirectory(DataDirectory&& other) noexcept
    : path_{std::move(other.path_)}, lock_file_{std::exchange(other.lock_file_, -1)} {}

DataDirectory& DataDirectory::operator=(DataDirectory&& other) noexcept {
    std::swap(path_, other.path_);
    std::swap(lock_file_, other.lock_file_);
    return *this;
}

DataDirectory::~DataDirectory() {
    if (lock_file_ >= 0) ::close(lock_file_);
}

Result<void> DataDirectory::sync() const { return sync_directory(path_); }

}  // namespace holdfast::protector
