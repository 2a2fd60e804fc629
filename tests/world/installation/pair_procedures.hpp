// The operator's procedures for instances: docs/operate/pair.md.
#pragma once

#include "tests/world/installation/installation.hpp"

namespace holdfast::world {

// Runs `holdfast failover` or `holdfast failback` at the instance `at`.
Task<void> move_duty(Installation& installation, std::size_t at, std::size_t to, bool forced);
// For `slots` slots; 0: until it is resumed.
Task<void> pause_failover(Installation& installation, std::size_t at, std::uint64_t slots);
// Only if the instance's nodes follow the valid branch, unless the operator is `mistaken`. It is refused without a hold.
Task<void> accept_branch(Installation& installation, std::size_t at, bool mistaken);
Task<void> resume_failover(Installation& installation, std::size_t at);
Task<void> stop_and_wait(Installation& installation, Service& service);
// Stops the instance for `slots` slots, with duty at the other one.
Task<void> maintain_instance(Installation& installation, std::size_t instance, std::uint64_t slots);
// Applies a changed configuration.
Task<void> restart_instances(Installation& installation);
// Gives up after a few slots.
Task<void> wait_until_ready(Installation& installation, std::size_t instance);

}  // namespace holdfast::world
