#include "cli/run/node_wait.hpp"

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "cli/node_chain.hpp"
#include "instance/nodes/node_clients.hpp"
#include "shared/base/log.hpp"
#include "shared/base/metrics.hpp"
#include "shared/base/worker_pool.hpp"

namespace holdfast::cli {

namespace {

constexpr Duration kChainTimeout = std::chrono::seconds{5};
constexpr Duration kChainPause = std::chrono::seconds{1};
constexpr Duration kChainReportPause = std::chrono::seconds{30};

}  // namespace

Task<Result<protection::ChainIdentity>> wait_for_chain(const instance::Settings& settings, Clock& clock) {
    const auto executor = co_await boost::asio::this_coro::executor;
    Metrics metrics;
    WorkerPool workers{1};
    instance::NodeClients clients{executor, clock, metrics};
    const std::vector<std::unique_ptr<beacon::BeaconNode>> nodes = clients.make_nodes(settings, workers);
    const SteadyTime give_up = clock.steady() + std::chrono::seconds{static_cast<std::int64_t>(settings.start_timeout)};
    for (SteadyTime next_report = clock.steady();;) {
        std::optional<protection::ChainIdentity> chain;
        std::string first;
        std::string problems;
        for (const std::unique_ptr<beacon::BeaconNode>& node : nodes) {
            const Result<NodeChain> its = co_await request_chain(*node, clock.steady() + kChainTimeout);
            if (!its) {
                problems += (problems.empty() ? "" : "; ") + its.error().message;
            } else if (!chain) {
                chain = its.value().identity;
                first = node->url();
            } else if (chain->genesis_validators_root != its.value().identity.genesis_validators_root) {
                co_return failure(ErrorCode::kInvalidArgument,
                                  "beacon-nodes: " + first + " and " + node->url() + " are on different chains");
            }
        }
        if (chain) co_return *chain;
        if (clock.steady() >= give_up) co_return failure(ErrorCode::kUnavailable, "no beacon node responds: " + problems);
        if (clock.steady() >= next_report) {
            log_warn("Waiting for a beacon node: {}", problems);
            next_report = clock.steady() + kChainReportPause;
        }
        co_await sleep_for(clock, kChainPause);
    }
}

}  // namespace holdfast::cli
