// The three hashes of a cluster lock: SSZ roots over its fields, in the order of ObolNetwork/charon's cluster/ssz.go for
// definition versions 1.0 to 1.11. Each covers the previous one.
#pragma once

#include "distributed/lock/lock.hpp"
#include "shared/base/types.hpp"

namespace holdfast::distributed {

// The definition without ENRs and signatures. The operators and the creator sign it.
[[nodiscard]] Root config_hash(const ClusterDefinition& definition);
// The full definition, including its config_hash field.
[[nodiscard]] Root definition_hash(const ClusterDefinition& definition);
// The definition and the validators; signed by all shares and nodes. Recomputes the definition hash.
[[nodiscard]] Root lock_hash(const ClusterLock& lock);

[[nodiscard]] Root deposit_data_root(const SignedDeposit& deposit);

}  // namespace holdfast::distributed
