// The operator's procedures for protectors: docs/reference/protector-cluster.md.
#pragma once

#include "tests/world/installation/installation.hpp"

namespace holdfast::world {

// Creates the files of a new cluster with the installation's members, and starts them without records.
Task<void> create_protectors(Installation& installation);
// Whether the damaged protectors can rejoin.
[[nodiscard]] bool can_rejoin(const Installation& installation);
// Rejoins the damaged protectors, or else rebuilds the cluster.
Task<void> repair_protectors(Installation& installation);
// One at a time.
Task<void> restart_protectors(Installation& installation);
// For kAddProtector, kRemoveProtector and kSetQuorum. Does nothing if the command refuses the change.
Task<void> change_members(Installation& installation, Action action);
Task<void> replace_protector(Installation& installation, std::size_t protector);
// Not by the manual. A protector that refuses the file gets its previous one again. `members` and `receivers` are bit masks.
Task<void> edit_cluster(Installation& installation, std::uint64_t members, std::size_t quorum, std::uint64_t receivers);
Task<void> renew_certificates(Installation& installation);

}  // namespace holdfast::world
