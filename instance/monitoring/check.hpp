// --check: connects to everything, and says what it found.
#pragma once

#include <functional>
#include <memory>
#include <vector>

#include "healthcheck/drift.hpp"
#include "instance/process/check_report.hpp"
#include "shared/beacon/beacon_nodes.hpp"
#include "shared/net/http_client.hpp"
#include "shared/protection/quorum_client.hpp"

namespace holdfast::instance {

struct CheckLimits {
    Duration connect{std::chrono::seconds{5}};
    Duration settle{std::chrono::seconds{3}};  // for the nodes that are slower than the threshold
};

// What is to be checked.
struct CheckWishes {
    std::size_t threshold{1};  // of beacon nodes
    bool doppelganger_detection{true};
    bool builder{false};
};

// The primary, where a secondary is checked; no `url`: none. What differs there fails the check; that it is down does not.
struct CheckPeer {
    std::string url;
    net::HttpClient& http;
    healthcheck::Configuration ours;
    std::vector<std::string> accepted_drift;
};

// Makes the quorum's client once the nodes' chain is known; the caller keeps it. Fails if the cluster protects another chain.
using QuorumMaker = std::function<Result<protection::QuorumClient*>()>;

// A table of nodes, protectors and keys on `out`, with what each node lacks of what the duties will need, and what mends that.
// True if duties could be performed with them now: enough fit nodes that have all that no duty can do without, a quorum of
// protectors, a clock that agrees with the nodes. `nodes` is connected here, and stopped again.
Task<bool> run_check(Executor executor, Clock& clock, beacon::BeaconNodes& nodes, QuorumMaker make_quorum,
                     std::vector<PublicKey> keys, CheckWishes wishes, CheckLimits limits, CheckPeer peer, CheckReport& out);

}  // namespace holdfast::instance
