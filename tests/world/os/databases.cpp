#include "tests/world/os/databases.hpp"

#include <fcntl.h>
#include <sqlite3.h>

#include <cerrno>
#include <filesystem>
#include <map>

#include "tests/world/os/system.hpp"

namespace holdfast::world {

namespace {

struct OpenFiles {
    struct File {
        const Process* owner{nullptr};
        const sqlite3_io_methods* methods{nullptr};
    };
    sqlite3_vfs* real{sqlite3_vfs_find(nullptr)};
    sqlite3_vfs tracking{*real};
    std::map<sqlite3_file*, File> files;
    std::map<const sqlite3_io_methods*, sqlite3_io_methods> methods;  // ours, by the original
};

OpenFiles& open_files() {
    static OpenFiles all;
    return all;
}

int close_file(sqlite3_file* file) {
    file->pMethods = open_files().files.extract(file).mapped().methods;
    return file->pMethods->xClose(file);
}

bool is_disk_full() { return System::current() != nullptr && System::current()->machine().disk_full; }

int write_to_file(sqlite3_file* file, const void* data, int size, sqlite3_int64 offset) {
    return is_disk_full() ? SQLITE_FULL : open_files().files.at(file).methods->xWrite(file, data, size, offset);
}

int open_file(sqlite3_vfs* /*vfs*/, const char* name, sqlite3_file* file, int flags, int* out_flags) {
    // A transaction's first change on the disk is to its journal.
    const bool begins_transaction = (flags & SQLITE_OPEN_MAIN_JOURNAL) != 0 && (flags & SQLITE_OPEN_CREATE) != 0;
    if (const int fault = begins_transaction && System::current() != nullptr ? System::current()->before_write() : 0) {
        errno = fault;
        return SQLITE_CANTOPEN;
    }
    OpenFiles& all = open_files();
    const int code = all.real->xOpen(all.real, name, file, flags, out_flags);
    if (code != SQLITE_OK || System::current() == nullptr) return code;
    all.files[file] = {System::current(), file->pMethods};
    sqlite3_io_methods& methods = all.methods.try_emplace(file->pMethods, *file->pMethods).first->second;
    methods.xClose = close_file;
    methods.xWrite = write_to_file;
    methods.xSync = [](sqlite3_file*, int) { return SQLITE_OK; };
    file->pMethods = &methods;
    return code;
}

}  // namespace

// The programs write each state file through a temporary one. The linker's option --wrap prescribes these names.
// NOLINTBEGIN(bugprone-reserved-identifier,cert-dcl37-c,cert-dcl51-cpp,readability-identifier-naming)
extern "C" int __real_mkostemp(char* name, int flags);
extern "C" int __wrap_mkostemp(char* name, int flags);
extern "C" int __wrap_mkostemp(char* name, int flags) {
    const int fault = System::current() == nullptr ? 0 : System::current()->before_write();
    if (fault == 0 && !is_disk_full()) return __real_mkostemp(name, flags);
    errno = fault == 0 ? ENOSPC : fault;
    return -1;
}

// Only the files of a new folder are created directly.
extern "C" int __real_open(const char* path, int flags, mode_t mode);
extern "C" int __wrap_open(const char* path, int flags, mode_t mode);
extern "C" int __wrap_open(const char* path, int flags, mode_t mode) {
    const int fault = (flags & O_EXCL) == 0 || System::current() == nullptr ? 0 : System::current()->before_write();
    if (fault == 0) return __real_open(path, flags, mode);
    errno = fault;
    return -1;
}

// std::filesystem::remove(path, error). A full disk does not prevent it.
bool real_remove(const std::filesystem::path& path, std::error_code& error) __asm__("__real_" HOLDFAST_REMOVE_SYMBOL);
bool wrap_remove(const std::filesystem::path& path, std::error_code& error) __asm__("__wrap_" HOLDFAST_REMOVE_SYMBOL);
bool wrap_remove(const std::filesystem::path& path, std::error_code& error) {
    Process* const process = System::current();
    const int fault =
        process != nullptr && process->write_fault && std::filesystem::exists(path, error) ? process->before_write() : 0;
    if (fault == 0 || fault == ENOSPC) return real_remove(path, error);
    error.assign(fault, std::generic_category());
    return false;
}
// NOLINTEND(bugprone-reserved-identifier,cert-dcl37-c,cert-dcl51-cpp,readability-identifier-naming)

void track_databases() {
    sqlite3_vfs& tracking = open_files().tracking;
    tracking.zName = "world";
    tracking.xOpen = open_file;
    sqlite3_vfs_register(&tracking, 1);
}

void close_databases(const Process& process) {
    for (const auto& [file, open] : std::map{open_files().files}) {
        if (open.owner != &process) continue;
        if (open.methods->iVersion >= 2 && open.methods->xShmUnmap != nullptr) open.methods->xShmUnmap(file, 0);
        close_file(file);
    }
}

}  // namespace holdfast::world
