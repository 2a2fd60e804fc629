// Connects the validator pages to a running instance.
#pragma once

#include <functional>
#include <optional>

#include "instance/monitoring/documents.hpp"
#include "instance/nodes/node_clients.hpp"
#include "instance/validators/queue_cache.hpp"
#include "instance/validators/validator_pages.hpp"

namespace holdfast::instance {

// `income` may be null.
[[nodiscard]] std::optional<healthcheck::RecentIncome> recent_income(const IncomeSource* income);

struct StakeDependencies {
    const duties::ValidatorRegistry& registry;
    Clock& clock;
    QueueCache& queues;
    std::function<Parts()> parts;
    std::function<healthcheck::StatusDocument()> status;  // with its problems and verdict
    std::function<const validator::Engine*()> engine;     // null before it exists
    std::function<beacon::BeaconNodes*()> nodes;          // not null once the engine exists
    std::function<IncomeSource*()> income;                // null if nothing is recorded
};
// The references must outlive the sources.
[[nodiscard]] ValidatorPages::Sources stake_sources(const StakeDependencies& deps);

// The engine must have started. `urls`: ConfiguredNodes::urls().
[[nodiscard]] QueueCache::Chain queue_sources(const Parts& parts, NodeClients& clients, const std::vector<std::string>& urls);

}  // namespace holdfast::instance
