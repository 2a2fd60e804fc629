// Simulated machines, processes and their network, in virtual time. A run is determined by its seed and its inputs.
//
//   System& system = System::create(origin, Time{}, seed);
//   Machine& machine = system.add_machine("p1");
//   Process& protector = system.start(machine, {"p1", {"holdfast-protector", "--config", path}},
//   shipped_main("holdfast-protector")); system.scheduler().run_until(std::chrono::minutes{5});
#pragma once

#include <cstdint>
#include <deque>
#include <filesystem>
#include <string>
#include <string_view>

#include "tests/world/os/network.hpp"
#include "tests/world/os/process.hpp"
#include "tests/world/os/scheduler.hpp"

namespace holdfast::world {

class System {
public:
    // `origin` is the wall time at Time{0}. A System is never destroyed, because killed processes must run no destructors.
    static System& create(WallTime origin, Time start, std::uint64_t seed);

    [[nodiscard]] Scheduler& scheduler() { return scheduler_; }
    [[nodiscard]] Network& network() { return network_; }
    [[nodiscard]] Time now() const { return scheduler_.now(); }
    [[nodiscard]] WallTime wall() const { return origin_ + now(); }

    // At most 256.
    Machine& add_machine(std::string name);
    [[nodiscard]] std::deque<Machine>& machines() { return machines_; }

    // `main_function` begins in an event of this instant.
    Process& start(Machine& machine, ProcessOptions options, MainFunction main_function);
    // A process without a program, for the world's own code. Its event loop runs until it is killed.
    Process& start_loop(Machine& machine, ProcessOptions options) { return start(machine, std::move(options), nullptr); }
    // The process whose code is running; null for the world's own events.
    [[nodiscard]] static Process* current();

private:
    System(WallTime origin, Time start, std::uint64_t seed);

    WallTime origin_;
    std::uint64_t seed_;
    Scheduler scheduler_;
    Network network_{*this};
    std::deque<Machine> machines_;
    std::deque<Process> processes_;
};

// A new, empty directory, in memory if the machine has /dev/shm. The caller removes it.
[[nodiscard]] std::filesystem::path make_temporary_directory();

// The main() of "holdfast", "holdfast-primary" or another shipped program; null for other names. In the library world_programs.
[[nodiscard]] MainFunction shipped_main(std::string_view program);

}  // namespace holdfast::world
