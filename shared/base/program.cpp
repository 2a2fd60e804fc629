#include "shared/base/program.hpp"
#include "shared/base/environment.hpp"

#include <malloc.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <unistd.h>

#include <csignal>
#include <cstdlib>

namespace holdfast {
namespace {

void raise_open_files() {
    rlimit limit{};
    if (::getrlimit(RLIMIT_NOFILE, &limit) != 0) return;
    limit.rlim_cur = limit.rlim_max;
    ::setrlimit(RLIMIT_NOFILE, &limit);
}

void hide_memory() {
    const char* wanted = std::getenv("HOLDFAST_CORE_DUMPS");  // NOLINT(concurrency-mt-unsafe): before threads
    if (wanted != nullptr && std::string_view{wanted} == "1") return;
    const rlimit none{0, 0};
    ::setrlimit(RLIMIT_CORE, &none);
    ::prctl(PR_SET_DUMPABLE, 0);  // also where cores go to a program, which RLIMIT_CORE does not stop
}

// Once a large block was freed, glibc takes those of its size from the heap, and keeps them: a node's answer about thousands of
// validators, read once an epoch, would stay for good (mallopt(3), M_MMAP_THRESHOLD).
void give_large_blocks_back() {
#ifdef __GLIBC__
    constexpr int kLarge = 4 << 20;
    ::mallopt(M_MMAP_THRESHOLD, kLarge);
#endif
}

}  // namespace

std::string path_variable(const char* name) {
    const char* value = std::getenv(name);  // NOLINT(concurrency-mt-unsafe): never modified
    std::string path = value == nullptr ? "" : value;
    if (path.ends_with('\r') && ::access(path.c_str(), F_OK) != 0) path.pop_back();
    return path;
}

std::string run_folder() {
    const std::string named = path_variable("HOLDFAST_RUN");
    return named.empty() ? "/run/holdfast" : named;
}

void prepare_process() {
    raise_open_files();
    std::signal(SIGPIPE, SIG_IGN);  // NOLINT(cert-err33-c): can't fail for SIGPIPE
    hide_memory();
    give_large_blocks_back();
}

SignalWait::SignalWait(const Executor& executor, std::initializer_list<int> numbers)
    : source_{current_environment().catch_signals(executor, numbers)} {}

SignalWait::~SignalWait() = default;

Task<int> SignalWait::wait() { return source_->wait(); }

void SignalWait::cancel() { source_->cancel(); }

StopSignal::StopSignal(const Executor& executor) : SignalWait{executor, {SIGINT, SIGTERM}} {}

ReloadSignal::ReloadSignal(const Executor& executor) : SignalWait{executor, {SIGHUP}} {}

}  // namespace holdfast
