// What a process gets from the operating system, apart from files. This class is the real one. The simulated world
// (tests/world/os) runs the shipped programs on a subclass. Nothing in a shipped program, such as an option or a variable,
// selects another.
#pragma once

#include <boost/asio/io_context.hpp>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <initializer_list>
#include <memory>
#include <string>
#include <vector>

#include "shared/base/log.hpp"
#include "shared/base/log_format.hpp"
#include "shared/base/result.hpp"
#include "shared/base/time.hpp"

namespace holdfast {

namespace net {
class Network;
}

// Gives one event loop its clock, and waits for its events.
class LoopDriver {
public:
    virtual ~LoopDriver() = default;

    [[nodiscard]] virtual Clock& clock() = 0;
    // Blocks until `done` returns true; if it is empty, until the loop has no work left.
    virtual void run(const std::function<bool()>& done) = 0;
};

// Receives some signals for as long as it exists. See SignalWait.
class SignalSource {
public:
    virtual ~SignalSource() = default;

    virtual Task<int> wait() = 0;
    virtual void cancel() = 0;
};

class Environment {
public:
    Environment() = default;
    Environment(const Environment&) = delete;
    Environment& operator=(const Environment&) = delete;
    virtual ~Environment() = default;

    // `io` must outlive the result. Use EventLoop.
    [[nodiscard]] virtual std::unique_ptr<LoopDriver> drive(boost::asio::io_context& io);
    // For code that has no event loop. Thread-safe.
    [[nodiscard]] virtual WallTime now() const;
    // Fit for secrets. Use SystemRandom.
    [[nodiscard]] virtual std::uint64_t random();
    [[nodiscard]] virtual std::unique_ptr<SignalSource> catch_signals(const Executor& executor,
                                                                      std::initializer_list<int> numbers);
    // What the HTTP clients and servers use instead of sockets; null for sockets.
    [[nodiscard]] virtual net::Network* network() { return nullptr; }
    // The directory that describes the network interfaces.
    [[nodiscard]] virtual std::string network_devices() const { return "/sys/class/net"; }
    // The size of a worker pool. With 0, work is done in place.
    [[nodiscard]] virtual std::size_t threads(std::size_t wanted) const { return wanted; }
    // Without threads: a function that makes `write` run on the loop once the disk is ready. Otherwise an empty one.
    [[nodiscard]] virtual std::function<void()> disk_writer(const Executor& executor, const std::function<void()>& write);
    // flock(2), for a lock that is held until the file is closed or the process ends.
    virtual int lock_file(int descriptor, int operation);
    // Replaces the process with `program`, from the directory of the running one. `arguments` begin with the name that it is to
    // see. This class returns only on failure; a simulation returns the program's exit code.
    [[nodiscard]] virtual Result<int> exec(const std::string& program, std::vector<std::string> arguments);

    // Set before threads start.
    [[nodiscard]] LogLevel& log_level() { return log_level_; }
    [[nodiscard]] LogFormat& log_format() { return log_format_; }

private:
    LogLevel log_level_{LogLevel::kInfo};
    LogFormat log_format_{LogFormat::kText};
};

// The environment of the running code.
[[nodiscard]] Environment& current_environment();
// For simulations, whenever another simulated process is to run. Null selects the real environment.
void set_current_environment(Environment* environment);

}  // namespace holdfast
