// Lets an instance with key shares of a StakeWise vault's validators do the sidecar's job, without a second copy of the keys.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "instance/config/settings.hpp"
#include "instance/nodes/node_clients.hpp"
#include "instance/process/check_report.hpp"
#include "shared/base/metrics.hpp"
#include "shared/base/task_group.hpp"
#include "shared/base/worker_pool.hpp"
#include "shared/beacon/beacon_nodes.hpp"
#include "stakewise/common/relayer_task.hpp"

namespace holdfast::stakewise {

class VaultSigning {
public:
    // Does nothing unless a relayer is configured. All arguments must outlive the object.
    VaultSigning(Executor executor, Clock& clock, WorkerPool& workers, instance::NodeClients& clients,
                 const instance::Settings& settings)
        : executor_{std::move(executor)}, clock_{clock}, workers_{workers}, clients_{clients}, settings_{settings} {}

    // Starts signing in `background`. `signer` signs with this node's shares; `nodes` must be connected. If the cluster lock is
    // invalid or does not match the keys, this logs an error and reports the relayers as unresponsive; duties continue.
    Task<void> begin(signing::SigningDoor& signer, beacon::BeaconNodes& nodes, TaskGroup& background);
    // For --check, instead of begin(): tests each relayer and writes one line for it to `out`. False if any is unusable.
    Task<bool> check(signing::SigningDoor& signer, beacon::BeaconNodes& nodes, instance::CheckReport& out);
    // Call before each Metrics::render().
    void write_metrics(Metrics& metrics) const;

private:
    Executor executor_;
    Clock& clock_;
    WorkerPool& workers_;
    instance::NodeClients& clients_;
    const instance::Settings& settings_;
    std::unique_ptr<net::HttpClient> http_;
    std::optional<ethereum::ChainSpec> spec_;
    Network network_;  // its name points into spec_
    std::vector<KnownValidator> validators_;
    std::vector<OwnShare> shares_;
    std::unique_ptr<DepositLookup> deposits_;
    std::vector<std::unique_ptr<RelayerTask>> relayers_;

    Task<Result<void>> open(signing::SigningDoor& signer, beacon::BeaconNodes& nodes);
};

}  // namespace holdfast::stakewise
