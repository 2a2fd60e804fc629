// Keeps a blocked log or a hung disk from stopping a long-running program, or its exit. In a simulation, these do nothing.
#pragma once

#include "shared/base/time.hpp"

namespace holdfast {

// Starts the log queue, and the polling of file stamps. Call it once, after init_logging().
void begin_service();
// Ends the process with `code` if it still runs after `limit`, as when a thread waits for a hung disk. Its files must be
// crash-safe. Does nothing before begin_service().
void limit_exit_time(Duration limit, int code);
// Blocks for as long as the systemd units wait before a restart.
void pause_before_restart();

}  // namespace holdfast
