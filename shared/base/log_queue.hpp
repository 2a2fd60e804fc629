// A bounded queue with one writer thread for the output of a long-running program, so that a blocked log stops nothing.
// spdlog's asynchronous logger does not fit: it can neither limit the wait for its thread, nor tell that a write is blocked.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <string>

#include "shared/base/time.hpp"

namespace holdfast {

// `holdfast setup --start background` sets this to the size limit of the file that is the program's standard error.
inline constexpr const char* kLogBytesMaxVariable = "HOLDFAST_LOG_BYTES_MAX";

struct LogQueueOptions {
    std::size_t bytes_max{std::size_t{1} << 20U};
    // If not 0, a log file that grows beyond this loses its older half. It must be open for reading and appending.
    std::size_t file_bytes_max{0};
    // Returns the line that reports dropped lines, once writing succeeds again. Runs on the writer thread.
    std::function<std::string(std::uint64_t)> describe_dropped{};
};

// Thread-safe.
class LogQueue {
public:
    explicit LogQueue(LogQueueOptions options);
    LogQueue(const LogQueue&) = delete;
    LogQueue& operator=(const LogQueue&) = delete;
    // Does not wait: the thread ends once the queue is empty.
    ~LogQueue();

    // Never blocks. If the queue is full, `text` is dropped.
    void push(int descriptor, std::string text);
    // Waits until the queue is empty. Returns false once no line has been written for `patience`. Async-signal-safe.
    bool flush(Duration patience) const;

    // Lines that did not fit into the queue, or whose write failed.
    [[nodiscard]] std::uint64_t dropped() const;
    // Why lines are not being written: a write has been pending for longer than `patience`, or the last one failed. Otherwise
    // empty.
    [[nodiscard]] std::string problem(Duration patience) const;

private:
    class State;
    std::shared_ptr<State> state_;
};

// From now on, this process's log and everything that it prints go through a queue, which is flushed at an exit or abort. Call
// it once, after init_logging().
void start_log_queue();
// Null before start_log_queue(), and in the child of a fork.
[[nodiscard]] LogQueue* process_log_queue();
// Before _Exit() or exec. A blocked log delays it by a second.
void flush_log();
// Of the process's queue.
[[nodiscard]] std::uint64_t dropped_log_lines();
[[nodiscard]] std::string log_problem();

}  // namespace holdfast
