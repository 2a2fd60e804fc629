#include "shared/base/file_stamps.hpp"

#include <sys/stat.h>

#include <atomic>
#include <chrono>
#include <map>
#include <mutex>
#include <thread>
#include <utility>

namespace holdfast {

namespace {

constexpr std::chrono::seconds kStampPollInterval{1};

std::string read_stamp(const std::string& path) {
    struct stat found {};
    if (::stat(path.c_str(), &found) != 0) return kMissingFileStamp;
    return std::to_string(found.st_ino) + "," + std::to_string(found.st_size) + "," + std::to_string(found.st_mtim.tv_sec) +
           "," + std::to_string(found.st_mtim.tv_nsec) + ";";
}

class PolledStamps {
public:
    // Never destroyed, because its thread runs until the process ends.
    static PolledStamps& instance() {
        static auto* const kInstance = new PolledStamps;  // NOLINT(cppcoreguidelines-avoid-non-const-global-variables)
        return *kInstance;
    }

    void enable() { enabled_ = true; }

    std::string find(const std::string& path) {
        if (!enabled_) return read_stamp(path);
        std::unique_lock lock{mutex_};
        if (const auto known = stamps_.find(path); known != stamps_.end()) return known->second;
        lock.unlock();
        std::string stamp = read_stamp(path);
        lock.lock();
        if (!std::exchange(polling_, true)) std::thread{&PolledStamps::poll, this}.detach();
        return stamps_[path] = std::move(stamp);
    }

    void forget() {
        const std::lock_guard lock{mutex_};
        stamps_.clear();
    }

private:
    std::atomic<bool> enabled_{false};
    std::mutex mutex_;
    std::map<std::string, std::string> stamps_;  // guarded by mutex_
    bool polling_{false};                        // guarded by mutex_

    void poll() {
        for (;;) {
            std::this_thread::sleep_for(kStampPollInterval);
            std::unique_lock lock{mutex_};
            const std::map<std::string, std::string> before = stamps_;
            lock.unlock();
            for (const auto& [path, stamp] : before) {
                std::string now = read_stamp(path);
                if (now == stamp) continue;
                const std::lock_guard update{mutex_};
                stamps_[path] = std::move(now);
            }
        }
    }
};

}  // namespace

std::string file_stamp(const std::string& path) {
    return path.empty() ? kMissingFileStamp : PolledStamps::instance().find(path);
}

void poll_file_stamps() { PolledStamps::instance().enable(); }

void forget_file_stamps() { PolledStamps::instance().forget(); }

}  // namespace holdfast
