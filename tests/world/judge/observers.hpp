// The parts of the world that watch an installation from outside, and write what they see into the recording. Add them before
// any program starts.
#pragma once

#include "tests/world/world.hpp"

namespace holdfast::world {

// Polls each instance, and receives their notifications: `health`, `outcomes`, `reports` and `notifications`. Also for
// clusters.
void add_monitor(World& world);
// Reads each instance's status and metrics once a slot, from the first fault on: `reports` and `node_urls`.
void add_report_reader(World& world);
// Reads the traffic between instances and protectors: `duty_changes`, `approval_requests`, `approvals` and `grants`.
void add_protector_observer(World& world);
// Runs a plain validator client on each instance's machine, which publishes nothing: `views`.
void add_reference_clients(World& world);

}  // namespace holdfast::world
