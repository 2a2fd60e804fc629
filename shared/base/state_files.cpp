#include "shared/base/state_files.hpp"

#include <unistd.h>

#include <algorithm>
#include <filesystem>
#include <thread>

#include "shared/base/file.hpp"
#include "shared/base/log.hpp"
#include "shared/base/tick.hpp"

namespace holdfast {

namespace {

constexpr Duration kWriteRetryInterval = std::chrono::seconds{5};
constexpr const char* kTestFileName = "/disk-test";

Result<void> remove_state_file(const std::string& path) {
    std::error_code error;
    std::filesystem::remove(path, error);
    if (error) return failure(ErrorCode::kIo, "cannot remove " + path + ": " + error.message());
    return success();
}

// Free space alone does not show a quota, a lack of inodes, a read-only file system or a hang.
Result<void> write_test_file(const std::string& directory) {
    const std::string path = directory + kTestFileName;
    HOLDFAST_TRY(write_private_file(path, "This file tests whether the disk can be written.\n"));
    return remove_state_file(path);
}

std::string whole_seconds(Duration duration) { return std::to_string(duration / std::chrono::seconds{1}) + " s"; }

}  // namespace

struct StateFiles::Attempt {
    std::uint64_t version{0};
    Result<void> outcome{success()};
    bool read_only{false};
};

void StateFiles::store(const std::string& path, Write write) {
    Entry& entry = entries_[path];
    entry.write = std::move(write);
    ++entry.stored;
    queue(entry);
}

void StateFiles::queue(Entry& entry) {
    // on_attempt() then queues the newer content.
    if (entry.job && entry.job->started) return;
    const bool is_queued = entry.job != nullptr;
    if (!is_queued) entry.job = std::make_shared<FileThread::Job>();
    const auto attempt = std::make_shared<Attempt>(Attempt{entry.stored});
    entry.job->step = [attempt, write = entry.write, directory = directory_] {
        attempt->outcome = write();
        attempt->read_only = !attempt->outcome && !directory.empty() && ::access(directory.c_str(), W_OK) != 0;
        return false;
    };
    entry.job->on_done = [this, &entry, attempt](Duration took) { on_attempt(entry, *attempt, took); };
    if (!is_queued) writer_.start(entry.job);
}

void StateFiles::on_attempt(Entry& entry, const Attempt& attempt, Duration took) {
    entry.job.reset();
    entry.handled = attempt.version;
    entry.outcome = attempt.outcome;
    written_at_ = clock_.steady();
    last_write_took_ = took;
    if (!attempt.outcome) read_only_ = attempt.read_only;
    log_change();
    if (entry.handled < entry.stored) return queue(entry);
    if (entry.outcome) entry.write = {};
}

Task<Result<void>> StateFiles::flush(std::string path, SteadyTime deadline) {
    const auto found = entries_.find(path);
    if (found == entries_.end()) co_return success();
    const Entry& entry = found->second;
    std::function<bool()> is_handled = [&entry, wanted = entry.stored] { return entry.handled >= wanted; };
    const Result<void> waited = co_await writer_.wait(std::move(is_handled), deadline);
    if (!waited) co_return with_context("cannot write " + path, waited.error());
    co_return entry.outcome;
}

Task<void> StateFiles::watch(std::string directory, Duration idle_max) {
    directory_ = std::move(directory);
    for (;;) {
        for (auto& [path, entry] : entries_) {
            if (!entry.outcome && !entry.job) queue(entry);
        }
        // Half an interval early, because the last write ended a moment after a tick.
        const bool is_due = written_at_ <= clock_.steady() - idle_max + kWriteRetryInterval / 2;
        if (!directory_.empty() && writer_.idle() && (is_due || last_write_took_ > kOverdueAfter))
            store(directory_ + kTestFileName, [tested = directory_] { return write_test_file(tested); });
        log_change();
        co_await sleep_until(clock_, next_aligned_tick(clock_.steady(), kWriteRetryInterval));
    }
}

Task<void> StateFiles::finish(SteadyTime deadline) {
    std::function<bool()> is_idle = [this] { return writer_.idle(); };
    const Result<void> waited = co_await writer_.wait(std::move(is_idle), deadline);
    if (!waited) log_warn("Exiting before all state files are written: {}", waited.error().message);
}

DiskState StateFiles::find_state() const {
    const Duration pending = std::max(writer_.busy_for(), reader_.busy_for());
    if (pending > kOverdueAfter) return {DiskFault::kSlow, "a file access has been pending for " + whole_seconds(pending)};
    for (const auto& [path, entry] : entries_) {
        if (!entry.outcome) return {read_only_ ? DiskFault::kReadOnly : DiskFault::kFull, entry.outcome.error().message};
    }
    if (last_write_took_ > kOverdueAfter) return {DiskFault::kSlow, "the last write took " + whole_seconds(last_write_took_)};
    return {};
}

DiskState StateFiles::state() const { return directory_.empty() ? DiskState{} : find_state(); }

void StateFiles::log_change() {
    const DiskState now = find_state();
    const bool is_faulty = now.fault != DiskFault::kNone;
    if (std::exchange(logged_fault_, is_faulty) == is_faulty) return;
    if (is_faulty) {
        log_warn("Cannot keep the state files up to date, so a restart may lose recent changes: {}", now.detail);
    } else {
        log_info("The state files can be written again");
    }
}

void wait_until_writable(const std::string& directory) {
    for (;;) {
        const Result<void> written = write_test_file(directory);
        if (written || written.error().code == ErrorCode::kNotFound) return;
        std::this_thread::sleep_for(kWriteRetryInterval);
    }
}

void StateFile::store(std::function<std::string()> render) const {
    if (enabled())
        files_->store(path_, [path = path_, render = std::move(render)] { return write_private_file(path, render()); });
}

void StateFile::store(std::string content) const {
    if (enabled()) files_->store(path_, [path = path_, text = std::move(content)] { return write_private_file(path, text); });
}

void StateFile::remove() const {
    if (enabled()) files_->store(path_, [path = path_] { return remove_state_file(path); });
}

Task<Result<void>> StateFile::flush(SteadyTime deadline) const {
    if (!enabled()) co_return success();
    co_return co_await files_->flush(path_, deadline);
}

}  // namespace holdfast
