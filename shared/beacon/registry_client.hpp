// Beacon API queries about the validator registry and its queues at the head, which duties do not need. Errors are as
// for make_http_beacon_node(); a response that is marked optimistic is kUnavailable.
#pragma once

#include <string_view>
#include <utility>
#include <vector>

#include "shared/base/result.hpp"
#include "shared/base/task.hpp"
#include "shared/base/time.hpp"
#include "shared/base/types.hpp"
#include "shared/base/worker_pool.hpp"
#include "shared/beacon/http_link.hpp"
#include "shared/beacon/messages/deposit_queue.hpp"
#include "shared/beacon/messages/exits.hpp"
#include "shared/net/http_client.hpp"

namespace holdfast::beacon {

// GET /eth/v1/beacon/states/head/pending_deposits
[[nodiscard]] Result<std::vector<PendingDeposit>> decode_pending_deposits(std::string_view body);

class RegistryClient {
public:
    // `client` and `workers` must outlive the object. The workers decode the deposit queue, which can be tens of megabytes.
    RegistryClient(net::HttpClient& client, NodeAddress address, WorkerPool& workers)
        : link_{client, std::move(address)}, workers_{workers} {}

    // Deposits that wait to be applied, top-ups included (Electra and later).
    Task<Result<std::vector<PendingDeposit>>> pending_deposits(SteadyTime deadline);
    // Searches the same queue. It prefers SSZ, which is less than half the size, but is never marked optimistic.
    Task<Result<QueuedDeposits>> find_deposits(DepositSearch search, SteadyTime deadline);
    // Sorted by source.
    Task<Result<std::vector<Consolidation>>> pending_consolidations(SteadyTime deadline);
    // The withdrawal credentials of those `keys` that are validators.
    Task<Result<std::vector<KeyCredentials>>> credentials(std::vector<PublicKey> keys, SteadyTime deadline);
    // Those of `indices` that exist.
    Task<Result<std::vector<ValidatorIndex>>> existing(std::vector<ValidatorIndex> indices, SteadyTime deadline);

private:
    HttpLink link_;
    WorkerPool& workers_;
};

}  // namespace holdfast::beacon
