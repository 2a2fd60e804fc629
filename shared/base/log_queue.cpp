#include "shared/base/log_queue.hpp"

#include <poll.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <atomic>
#include <cerrno>
#include <condition_variable>
#include <deque>
#include <mutex>
#include <optional>
#include <string_view>
#include <system_error>
#include <thread>
#include <utility>

namespace holdfast {

namespace {

// A reader that is merely slow must not hold up an exit either.
constexpr int kFlushPatiencesMax = 5;

// Returns errno, or 0.
int write_log_text(int descriptor, std::string_view text) {
    while (!text.empty()) {
        const ssize_t written = ::write(descriptor, text.data(), text.size());
        if (written >= 0) {
            text.remove_prefix(static_cast<std::size_t>(written));
        } else if (errno == EAGAIN) {
            pollfd writable{descriptor, POLLOUT, 0};
            ::poll(&writable, 1, -1);
        } else if (errno != EINTR) {
            return errno;
        }
    }
    return 0;
}

// In place, because the program's user may not write to the directory of its log.
void trim_log_file(int descriptor, std::size_t bytes_max) {
    struct stat file {};
    if (::fstat(descriptor, &file) != 0 || !S_ISREG(file.st_mode) || std::cmp_less_equal(file.st_size, bytes_max)) return;
    std::string newer(bytes_max / 2, '\0');
    const ssize_t count = ::pread(descriptor, newer.data(), newer.size(), file.st_size - static_cast<off_t>(newer.size()));
    if (std::cmp_not_equal(count, newer.size()) || ::ftruncate(descriptor, 0) != 0) return;
    write_log_text(descriptor, std::string_view{newer}.substr(newer.find('\n') + 1));
}

}  // namespace

class LogQueue::State {
public:
    explicit State(LogQueueOptions options) : options_{std::move(options)} {}

    void push(int descriptor, std::string text) {
        {
            const std::lock_guard lock{mutex_};
            if (bytes_ > 0 && bytes_ + text.size() > options_.bytes_max) {
                ++dropped_;
                return;
            }
            bytes_ += text.size();
            ++pushed_;
            lines_.push_back({descriptor, std::move(text)});
        }
        changed_.notify_one();
    }

    void end() {
        const std::lock_guard lock{mutex_};
        ending_ = true;
        changed_.notify_one();
    }

    void serve() {
        while (const std::optional<Line> line = take()) {
            const int error = write_log_text(line->descriptor, line->text);
            if (error == 0) report_dropped(line->descriptor);
            if (options_.file_bytes_max > 0) trim_log_file(line->descriptor, options_.file_bytes_max);
            const std::lock_guard lock{mutex_};
            if (error != 0) ++dropped_;
            error_ = error;
            writing_since_.reset();
            ++handled_;
        }
    }

    // Takes no lock, because a signal handler calls it.
    [[nodiscard]] bool flush(Duration patience) const {
        const std::uint64_t wanted = pushed_;
        const SteadyTime begun = std::chrono::steady_clock::now();
        SteadyTime progress_at = begun;
        for (std::uint64_t seen = handled_; seen < wanted;) {
            ::poll(nullptr, 0, 1);
            const SteadyTime now = std::chrono::steady_clock::now();
            if (const std::uint64_t handled = handled_; std::exchange(seen, handled) != handled) progress_at = now;
            if (now - progress_at > patience || now - begun > kFlushPatiencesMax * patience) return false;
        }
        return true;
    }

    [[nodiscard]] std::uint64_t dropped() const { return dropped_; }

    [[nodiscard]] std::string problem(Duration patience) const {
        const std::lock_guard lock{mutex_};
        const Duration pending = writing_since_ ? std::chrono::steady_clock::now() - *writing_since_ : Duration{};
        if (pending > patience)
            return "a write has been blocked for " + std::to_string(pending / std::chrono::seconds{1}) + " s";
        return error_ == 0 ? "" : "the last write failed: " + std::system_category().message(error_);
    }

private:
    struct Line {
        int descriptor;
        std::string text;
    };

    LogQueueOptions options_;
    mutable std::mutex mutex_;
    std::condition_variable changed_;
    // Guarded by mutex_:
    std::deque<Line> lines_;
    std::size_t bytes_{0};
    std::optional<SteadyTime> writing_since_;
    int error_{0};
    bool ending_{false};

    std::atomic<std::uint64_t> pushed_{0};
    std::atomic<std::uint64_t> handled_{0};
    std::atomic<std::uint64_t> dropped_{0};
    std::uint64_t reported_{0};  // of those dropped; writer thread only

    std::optional<Line> take() {
        std::unique_lock lock{mutex_};
        changed_.wait(lock, [this] { return !lines_.empty() || ending_; });
        if (lines_.empty()) return std::nullopt;
        Line line = std::move(lines_.front());
        lines_.pop_front();
        bytes_ -= line.text.size();
        writing_since_ = std::chrono::steady_clock::now();
        return line;
    }

    // After the queued lines, which are older than the dropped ones.
    void report_dropped(int descriptor) {
        const std::uint64_t dropped = dropped_;
        if (dropped == reported_ || handled_ + 1 < pushed_ || !options_.describe_dropped) return;
        if (write_log_text(descriptor, options_.describe_dropped(dropped - reported_)) == 0) reported_ = dropped;
    }
};

LogQueue::LogQueue(LogQueueOptions options) : state_{std::make_shared<State>(std::move(options))} {
    std::thread{&State::serve, state_}.detach();
}

LogQueue::~LogQueue() { state_->end(); }

void LogQueue::push(int descriptor, std::string text) { state_->push(descriptor, std::move(text)); }

bool LogQueue::flush(Duration patience) const { return state_->flush(patience); }

std::uint64_t LogQueue::dropped() const { return state_->dropped(); }

std::string LogQueue::problem(Duration patience) const { return state_->problem(patience); }

}  // namespace holdfast
