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

// `engine` returns null before the engine exists, and `income` if nothing is recorded. `registry` and `queues` must outlive the
// sources.
[[nodiscard]] ValidatorPages::Sources stake_sources(const duties::ValidatorRegistry& registry, std::function<Parts()> parts,
                                                    const std::function<const validator::Engine*()>& engine,
                                                    std::function<IncomeSource*()> income, QueueCache& queues);

// The engine must have started. `urls`: ConfiguredNodes::urls().
[[nodiscard]] QueueCache::Chain queue_sources(const Parts& parts, NodeClients& clients, const std::vector<std::string>& urls);

}  // namespace holdfast::instance
