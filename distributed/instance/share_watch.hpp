// Finds, once per slot, what keeps a DV node's key shares from signing, so that its peers know before a duty is missed.
#pragma once

#include <cstddef>
#include <optional>
#include <vector>

#include "distributed/lock/node_folder.hpp"
#include "distributed/readiness.hpp"
#include "shared/base/worker_pool.hpp"
#include "shared/beacon/beacon_nodes.hpp"
#include "shared/protection/cluster.hpp"
#include "shared/protection/quorum_client.hpp"
#include "shared/validator/validator_set.hpp"

namespace holdfast::distributed {

class ShareWatch {
public:
    // All must outlive the object.
    struct Dependencies {
        Clock& clock;
        WorkerPool& workers;
        const protection::Cluster& cluster;
        const NodeFolder& folder;
        protection::QuorumClient& quorum;  // takes validator keys
        beacon::BeaconNodes& nodes;
        const validator::ValidatorSet& validators;  // those whose share is loaded
    };
    struct State {
        Readiness obstacles;
        std::size_t validators_in_use{0};  // of the lock's validators, up to the last active one
    };

    explicit ShareWatch(Dependencies deps) : deps_{deps} {}

    Task<State> look();

private:
    Dependencies deps_;
    std::vector<PublicKey> missing_;  // validators without a loaded share
    std::optional<Epoch> missing_checked_;
    bool missing_are_active_{false};

    Task<void> halt_shares();
    Task<void> check_missing(std::vector<PublicKey> missing, Epoch epoch);
};

}  // namespace holdfast::distributed
