// Startup checks that a node's protectors hold its validators' slashing-protection data. A protector treats a share like any
// other key and approves anything without a record, so what other shares or the validator key signed must be imported first.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string_view>
#include <vector>

#include "distributed/partial_signatures/share_keys.hpp"
#include "shared/base/result.hpp"
#include "shared/base/task.hpp"
#include "shared/base/time.hpp"
#include "shared/base/types.hpp"
#include "shared/beacon/beacon_nodes.hpp"
#include "shared/net/http_client.hpp"
#include "shared/protection/admin/admin_client.hpp"
#include "shared/protection/cluster.hpp"
#include "shared/protection/quorum_overlap.hpp"

namespace holdfast::distributed {

class ShareHistory {
public:
    // `http` holds the instance's certificate. All arguments must outlive the object.
    ShareHistory(Clock& clock, net::HttpClient& http, const protection::Cluster& cluster)
        : clock_{clock}, client_{clock, http, cluster}, cluster_{cluster} {}

    // kRefused unless every quorum contains a protector with a record of each share. kUnavailable: too few protectors
    // responded by the deadline.
    Task<Result<void>> require_records(std::vector<PublicKey> shares, SteadyTime deadline);

    // Looks at the 100 oldest active validators. kRefused if
    //   - one has been active for 16 epochs and the protectors have no record of any, or
    //   - the protectors hold only imported data, which is outdated, and the validators have attested since.
    // `validators`: as the beacon nodes name them. `keys`: their shares; null if `validators` are shares themselves.
    Task<Result<void>> check_active_validators(beacon::BeaconNodes& nodes, std::vector<PublicKey> validators,
                                               const ShareKeys* keys, SteadyTime deadline);

private:
    struct Round;
    // Evaluates one round of requests. Returns nothing to retry.
    using Evaluator = std::function<std::optional<Result<void>>(const Round&)>;

    Clock& clock_;
    protection::AdminClient client_;
    const protection::Cluster& cluster_;

    [[nodiscard]] std::size_t enough() const { return protection::blocking_set_size(cluster_.members.size(), cluster_.quorum); }
    Task<Result<void>> query_until(std::vector<PublicKey> shares, SteadyTime deadline, Evaluator evaluate);
};

}  // namespace holdfast::distributed
