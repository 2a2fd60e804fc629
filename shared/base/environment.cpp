#include "shared/base/environment.hpp"

#include <openssl/rand.h>
#include <sys/file.h>
#include <unistd.h>

#include <array>
#include <bit>
#include <boost/asio/signal_set.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <cerrno>
#include <chrono>
#include <filesystem>

#include "shared/base/assert.hpp"
#include "shared/base/log_queue.hpp"
#include "shared/base/real_clock.hpp"

namespace holdfast {

namespace {

class RealLoopDriver final : public LoopDriver {
public:
    explicit RealLoopDriver(boost::asio::io_context& io) : io_{io}, clock_{io.get_executor()} {}

    Clock& clock() override { return clock_; }
    void run(const std::function<bool()>& done) override {
        if (!done) io_.run();
        while (done && !done()) io_.run_one();
    }

private:
    boost::asio::io_context& io_;
    RealClock clock_;
};

class RealSignalSource final : public SignalSource {
public:
    RealSignalSource(const Executor& executor, std::initializer_list<int> numbers) : signals_{executor} {
        for (const int number : numbers) signals_.add(number);
    }

    Task<int> wait() override {
        const int number = co_await signals_.async_wait(boost::asio::use_awaitable);
        co_return number;
    }
    void cancel() override { signals_.cancel(); }

private:
    boost::asio::signal_set signals_;
};

Environment* simulated_environment = nullptr;  // NOLINT(cppcoreguidelines-avoid-non-const-global-variables)

}  // namespace

std::unique_ptr<LoopDriver> Environment::drive(boost::asio::io_context& io) { return std::make_unique<RealLoopDriver>(io); }

WallTime Environment::now() const { return std::chrono::time_point_cast<Duration>(std::chrono::system_clock::now()); }

std::uint64_t Environment::random() {
    std::array<unsigned char, sizeof(std::uint64_t)> bytes{};
    HOLDFAST_ASSERT(RAND_bytes(bytes.data(), sizeof bytes) == 1);
    return std::bit_cast<std::uint64_t>(bytes);
}

std::unique_ptr<SignalSource> Environment::catch_signals(const Executor& executor, std::initializer_list<int> numbers) {
    return std::make_unique<RealSignalSource>(executor, numbers);
}

std::function<void()> Environment::disk_writer(const Executor& /*executor*/, const std::function<void()>& /*write*/) {
    return {};
}

int Environment::lock_file(int descriptor, int operation) { return ::flock(descriptor, operation); }

Result<int> Environment::exec(const std::string& program, std::vector<std::string> arguments) {
    std::error_code error;
    const std::filesystem::path path = std::filesystem::read_symlink("/proc/self/exe", error).parent_path() / program;
    if (error) return failure(ErrorCode::kIo, "cannot find " + program + " through /proc/self/exe: " + error.message());
    std::vector<char*> argv;
    argv.reserve(arguments.size() + 1);
    for (std::string& argument : arguments) argv.push_back(argument.data());
    argv.push_back(nullptr);
    flush_log();
    ::execv(path.c_str(), argv.data());
    error.assign(errno, std::generic_category());
    return failure(ErrorCode::kIo, "cannot run " + path.string() + ": " + error.message());
}

Environment& current_environment() {
    static Environment real;
    return simulated_environment != nullptr ? *simulated_environment : real;
}

void set_current_environment(Environment* environment) { simulated_environment = environment; }

}  // namespace holdfast
