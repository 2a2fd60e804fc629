// For --check: probes each beacon node once, harmlessly, for every endpoint that the configured duties need. A request that a
// node may validly reject (a block for a past slot, an empty list) shows only whether the endpoint exists.
#pragma once

#include <string>
#include <vector>

#include "shared/base/task_group.hpp"
#include "shared/beacon/beacon_nodes.hpp"
#include "shared/beacon/clients/consensus_clients.hpp"

namespace holdfast::instance {

struct SurveyOptions {
    bool liveness{false};                      // doppelganger detection is on
    bool builders{false};                      // --builder
    std::vector<ValidatorIndex> validators{};  // any sample of our validators
};

struct MissingAbility {
    beacon::Ability ability{};
    Error error;
};
struct NodeReport {
    std::size_t node{0};
    std::string version;
    std::vector<MissingAbility> lacks;
};

// Probes the synced nodes, whose event streams must not be in use. May wait for this slot's attestation deadline, because some
// nodes would cache earlier attestation data and serve it to all clients.
Task<std::vector<NodeReport>> survey_nodes(Executor executor, Clock& clock, beacon::BeaconNodes& nodes, SurveyOptions options,
                                           Duration call_timeout);

// A capability that too few nodes support.
struct Shortage {
    beacon::Ability ability{};
    std::size_t have{0};
    std::size_t need{1};
    bool ends_duty{false};  // false: there is a fallback, which may be slower or earn less
};
// Pure. Attestation data and liveness need `threshold` nodes. Block headers need all, because the 404 of one node is taken for
// an empty slot. Everything else needs one.
[[nodiscard]] std::vector<Shortage> find_shortages(const std::vector<NodeReport>& reports, std::size_t threshold);

}  // namespace holdfast::instance
