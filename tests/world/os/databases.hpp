// SQLite for simulated processes: real files, without the wait for the disk, and closed when their process is killed.
// Writes fail while Machine::disk_full is set.
#pragma once

#include "tests/world/os/process.hpp"

namespace holdfast::world {

// Replaces SQLite's default file system for the rest of the real process.
void track_databases();
// As the kernel would: locks are released, and nothing is written.
void close_databases(const Process& process);

}  // namespace holdfast::world
