// An LD_PRELOAD library that gives one directory tree a faulty disk. While the file that FAULTY_DISK names contains
// "FAULT DIRECTORY", calls for paths in that directory behave as follows:
//   hung       no call returns, whether it reads or writes
//   slow       each flush takes three seconds
//   full       no file can be created or grow
//   read-only  no file can be created, changed or removed
//   log        writes to standard output and standard error block, if they lead into the directory
#define _GNU_SOURCE
#include <dlfcn.h>
#include <errno.h>
#include <fcntl.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

enum Call { kReads, kFlushes, kChanges, kGrows, kLogs };

#define REAL(name) ((__typeof__(&name))dlsym(RTLD_NEXT, #name))

// `path` is null for an open file. System calls are direct, because the library replaces their wrappers.
static int is_faulty(const char* path, int file, char fault[static 16]) {
    const char* name = getenv("FAULTY_DISK");
    const long control = name ? syscall(SYS_openat, AT_FDCWD, name, O_RDONLY | O_CLOEXEC) : -1;
    if (control < 0) return 0;
    char text[1024] = "", directory[1024] = "", link[64], target[1024] = "";
    syscall(SYS_read, control, text, sizeof text - 1);
    syscall(SYS_close, control);
    snprintf(link, sizeof link, "/proc/self/fd/%d", file);
    if (!path && readlink(link, target, sizeof target - 1) < 0) return 0;
    return sscanf(text, "%15s %1023s", fault, directory) == 2 && !strncmp(path ? path : target, directory, strlen(directory));
}

// Waits as the fault requires. Returns whether the call fails, and then sets errno.
static int fails(const char* path, int file, enum Call call) {
    int error = errno, failed = 0;
    char fault[16];
    for (int waited_ms = 0; !failed && is_faulty(path, file, fault); waited_ms += 200) {
        const int is_full = !strcmp(fault, "full") && call >= kGrows;
        failed = is_full || (!strcmp(fault, "read-only") && call >= kChanges);
        const int blocks = !strcmp(fault, "hung") || (!strcmp(fault, "log") && call == kLogs) ||
                           (!strcmp(fault, "slow") && call == kFlushes && waited_ms < 3000);
        if (failed) error = is_full ? ENOSPC : EROFS;
        if (!blocks) break;
        usleep(200000);
    }
    errno = error;
    return failed;
}

int fsync(int file) { return fails(NULL, file, kFlushes) ? -1 : REAL(fsync)(file); }
int fdatasync(int file) { return fails(NULL, file, kFlushes) ? -1 : REAL(fdatasync)(file); }
int mkostemp(char* path, int flags) { return fails(path, -1, kGrows) ? -1 : REAL(mkostemp)(path, flags); }
int rename(const char* from, const char* to) { return fails(from, -1, kChanges) ? -1 : REAL(rename)(from, to); }
int stat(const char* path, struct stat* status) { return fails(path, -1, kReads) ? -1 : REAL(stat)(path, status); }
int access(const char* path, int mode) {
    return fails(path, -1, mode & W_OK ? kChanges : kReads) ? -1 : REAL(access)(path, mode);
}

int open(const char* path, int flags, ...) {
    va_list rest;
    va_start(rest, flags);
    const mode_t mode = flags & O_CREAT ? va_arg(rest, mode_t) : 0;
    va_end(rest);
    return fails(path, -1, (flags & O_ACCMODE) == O_RDONLY ? kReads : kChanges) ? -1 : REAL(open)(path, flags, mode);
}

// Other descriptors are sockets, or files that mkostemp() has just created.
ssize_t write(int file, const void* data, size_t size) {
    return file <= STDERR_FILENO && fails(NULL, file, kLogs) ? -1 : syscall(SYS_write, file, data, size);
}

size_t fwrite(const void* data, size_t size, size_t count, FILE* stream) {
    return stream == stderr && fails(NULL, STDERR_FILENO, kLogs) ? 0 : REAL(fwrite)(data, size, count, stream);
}

// SQLite's writes.
ssize_t pwrite64(int file, const void* data, size_t size, off64_t offset) {
    struct stat status;
    const int grows = fstat(file, &status) == 0 && offset + (off64_t)size > status.st_size;
    return fails(NULL, file, grows ? kGrows : kChanges) ? -1 : REAL(pwrite64)(file, data, size, offset);
}
