// Trusted dealer: creates a DV cluster on one machine, which sees every validator key. Independent operators use the DKG
// (dkg/) instead.
#pragma once

#include <span>
#include <vector>

#include "distributed/lock/lock.hpp"
#include "distributed/lock/new_lock.hpp"
#include "shared/base/progress.hpp"
#include "shared/base/random.hpp"
#include "shared/ethereum/secret_key.hpp"

namespace holdfast::distributed {

struct NodeSecrets {
    ethereum::SecretKey enr_key;              // secp256k1
    std::vector<ethereum::SecretKey> shares;  // in the order of ClusterLock::validators
};

struct DealtCluster {
    ClusterLock lock;
    std::vector<NodeSecrets> nodes;
};

// A random ENR private key.
[[nodiscard]] ethereum::SecretKey make_enr_key(Random& random);

// `random` must be cryptographically secure. Blocks for a few milliseconds per key.
[[nodiscard]] DealtCluster deal_cluster(const ClusterPlan& plan, std::span<const ethereum::SecretKey> keys, Random& random,
                                        const Progress& progress = {});

}  // namespace holdfast::distributed
