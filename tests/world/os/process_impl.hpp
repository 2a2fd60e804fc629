// The Environment of a simulated process.
#pragma once

#include <condition_variable>
#include <memory>
#include <mutex>
#include <optional>
#include <thread>
#include <vector>

#include "shared/base/environment.hpp"
#include "shared/base/event_loop.hpp"
#include "shared/base/random.hpp"
#include "tests/world/os/globals.hpp"
#include "tests/world/os/loop.hpp"

namespace holdfast::world {

class Process::Impl final : public Environment {
public:
    Impl(System& system, Process& process, Machine& machine, ProcessOptions options, std::uint64_t seed);

    std::unique_ptr<LoopDriver> drive(boost::asio::io_context& io) override;
    [[nodiscard]] WallTime now() const override;
    std::uint64_t random() override { return random_.next(); }
    std::unique_ptr<SignalSource> catch_signals(const Executor& executor, std::initializer_list<int> numbers) override;
    net::Network* network() override;
    [[nodiscard]] std::string network_devices() const override { return machine_.network_devices; }
    [[nodiscard]] std::size_t threads(std::size_t /*wanted*/) const override { return 0; }
    std::function<void()> disk_writer(const Executor& executor, const std::function<void()>& write) override;
    int lock_file(int descriptor, int operation) override;
    Result<int> exec(const std::string& program, std::vector<std::string> arguments) override;

    // How far its steady clock is ahead of the scheduler's time.
    [[nodiscard]] Duration uptime() const { return uptime_; }
    [[nodiscard]] bool frozen() const { return frozen_; }
    // Null after it has ended.
    [[nodiscard]] const ProcessGlobals* globals() const { return globals_.get(); }
    [[nodiscard]] std::shared_ptr<Loop> loop_of(const Executor& executor) const;
    // Lets main() run until it blocks in an event loop or returns.
    void resume_main();

private:
    friend class Process;
    class Driver;
    class Signals;

    System& system_;
    Process& process_;
    Machine& machine_;
    ProcessOptions options_;
    SeededRandom random_;
    Duration uptime_;
    std::unique_ptr<ProcessGlobals> globals_;
    std::vector<std::shared_ptr<Loop>> loops_;
    std::vector<Signals*> signals_;
    bool frozen_{false};
    std::optional<int> exit_code_;

    // With a main function.
    std::thread thread_;
    std::mutex mutex_;
    std::condition_variable turn_changed_;
    bool mains_turn_{false};
    std::optional<int> returned_;

    // Without one.
    std::unique_ptr<EventLoop> own_loop_;
    std::unique_ptr<TaskGroup> tasks_;

    void begin_main(MainFunction main_function);
    void begin_loop();
    // Wakes the other thread, and waits until it hands the turn back.
    void pass_turn(bool to_main);
    void end(int code);
    void release();
};

}  // namespace holdfast::world
