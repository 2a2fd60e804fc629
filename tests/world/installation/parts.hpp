// The parts of a world that act on an installation. Each adds itself to the installation's world.
#pragma once

#include "tests/world/installation/installation.hpp"

namespace holdfast::world {

// Lost, restored and damaged files. The operator repairs them by the manual.
void add_data_faults(Installation& installation);
// Clones of an instance's machine, and a second installation with the same keys.
void add_copies(Installation& installation);
// Kills at an approval, repeated requests for approval, and requests that conflict with signed messages.
void add_approval_faults(Installation& installation);
// Protectors that report lifts or records which nobody has made.
void add_false_reports(Installation& installation);
// A Web3Signer for each instance, with the keys of the plan's folder.
void add_remote_signers(Installation& installation);

// Restarts every program at a quiet instant, and records what the instances show before and after.
Task<void> check_restart(Installation& installation, bool kill);

}  // namespace holdfast::world
