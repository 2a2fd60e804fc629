// A simulated machine. All machines share the real file system, so give each a directory of its own.
#pragma once

#include <chrono>
#include <cstddef>
#include <string>

namespace holdfast::world {

struct Machine {
    std::size_t index{0};
    // Resolves to `address`, also with any domain after it.
    std::string name;
    // "127.1.INDEX.1". Other machines reach it, although the programs take it for loopback and so allow plain HTTP. Every other
    // loopback address, and "localhost", is the caller's own machine.
    std::string address;
    // The error of its wall clock. May change at any time.
    std::chrono::nanoseconds clock_error{};
    // While true, its protectors commit nothing. May change at any time.
    bool disk_hangs{false};
    // While true, no database and no state file can be written. May change at any time.
    bool disk_full{false};
    // While false, nothing can begin to listen on `address`. May change at any time.
    bool has_address{true};
    // What its programs read instead of /sys/class/net; empty: it has no hardware addresses.
    std::string network_devices{};
};

}  // namespace holdfast::world
