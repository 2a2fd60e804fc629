// The one writer of a program's state files. Storing never waits, the latest content of a file replaces what is still queued,
// and failed writes are repeated. The outcome of the writes is the state of the disk. I/O thread only.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <utility>

#include "shared/base/disk_state.hpp"
#include "shared/base/file_thread.hpp"

namespace holdfast {

class StateFiles {
public:
    // The disk is slow if one file access takes longer.
    static constexpr Duration kOverdueAfter = std::chrono::seconds{5};
    // Runs on the writer's thread, perhaps repeatedly. It must own everything that it uses.
    using Write = std::function<Result<void>()>;

    // `clock` must outlive the object. With 0 `threads`, files are accessed in place.
    StateFiles(const Executor& executor, Clock& clock, std::size_t threads = 1)
        : clock_{clock}, writer_{executor, clock, threads}, reader_{executor, clock, threads} {}

    // Queues `write`, which brings the file or folder at `path` up to date.
    void store(const std::string& path, Write write);
    // Waits until the latest write of `path` has succeeded or failed; see FileThread::wait(). After a failure, the content is
    // still to be written: a caller that takes its change back must store again.
    Task<Result<void>> flush(std::string path, SteadyTime deadline = SteadyTime::max());

    // Repeats failed writes, and writes a test file in `directory` after each `idle_max` without another write. With an empty
    // `directory`, state() reports no fault. Ends by cancellation.
    Task<void> watch(std::string directory, Duration idle_max);
    // Before the process exits: waits for the queued writes.
    Task<void> finish(SteadyTime deadline);
    [[nodiscard]] DiskState state() const;

    // For changes that are not repeated. They keep their order with the other writes.
    [[nodiscard]] FileThread& writer() { return writer_; }
    // Reads have their own thread, because a disk on which writes hang can often still be read.
    [[nodiscard]] FileThread& reader() { return reader_; }

private:
    struct Entry {
        Write write;               // the latest; empty once it has succeeded
        std::uint64_t stored{0};   // calls of store()
        std::uint64_t handled{0};  // of these, written or failed
        Result<void> outcome{success()};
        std::shared_ptr<FileThread::Job> job;  // queued or running
    };
    struct Attempt;

    Clock& clock_;
    std::string directory_;
    std::map<std::string, Entry> entries_;  // never erased
    SteadyTime written_at_{SteadyTime::min()};
    Duration last_write_took_{};
    bool read_only_{false};
    bool logged_fault_{false};
    FileThread writer_;
    FileThread reader_;

    void queue(Entry& entry);
    void on_attempt(Entry& entry, const Attempt& attempt, Duration took);
    [[nodiscard]] DiskState find_state() const;
    void log_change();
};

// Blocks the calling thread while `directory` exists, but no file can be written there.
void wait_until_writable(const std::string& directory);

// One file of a StateFiles, which must outlive it. With an empty path, nothing is stored.
class StateFile {
public:
    StateFile() = default;
    StateFile(StateFiles& files, std::string path) : files_{&files}, path_{std::move(path)} {}

    [[nodiscard]] bool enabled() const { return !path_.empty(); }
    [[nodiscard]] const std::string& path() const { return path_; }

    // Replaces the file, with mode 0600. `render` runs on the writer's thread, and must own everything that it uses.
    void store(std::function<std::string()> render) const;
    void store(std::string content) const;
    void remove() const;
    // See StateFiles. Without a path, flush() succeeds.
    Task<Result<void>> flush(SteadyTime deadline) const;
    // Only if enabled().
    [[nodiscard]] FileThread& reader() const { return files_->reader(); }

private:
    StateFiles* files_{nullptr};
    std::string path_;
};

// Where a component keeps its files. With an empty path, it keeps none.
struct StateDirectory {
    StateFiles* files{nullptr};
    std::string path{};

    [[nodiscard]] StateFile file(const std::string& name) const {
        return path.empty() ? StateFile{} : StateFile{*files, path + "/" + name};
    }
};

}  // namespace holdfast
