// Without a service manager, a protector that must exit after a failed write restarts itself. Thread-safe.
#pragma once

namespace holdfast::protector {

// Replaces the process with a new protector, which has only the configuration file and none of the options for one start, such
// as --rejoin. To the database, this is a crash and a start. Returns if no restart is wanted, or if it fails.
void restart_if_unsupervised();
// For a protector that has been told to stop.
void cancel_self_restart();

}  // namespace holdfast::protector
