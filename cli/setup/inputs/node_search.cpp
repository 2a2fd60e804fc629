#include "cli/setup/inputs/node_search.hpp"

#include <memory>
#include <utility>

#include "cli/node_chain.hpp"
#include "cli/request_loop.hpp"
#include "shared/base/task_group.hpp"
#include "shared/beacon/http_beacon_node.hpp"

namespace holdfast::cli {

namespace {

Task<Result<void>> fetch_node_info(beacon::BeaconNode& node, SteadyTime deadline, ProbedNode& seen) {
    const Result<NodeChain> chain = co_await request_chain(node, deadline);
    if (!chain) co_return chain.error();
    Result<std::string> version = co_await node.version(deadline);
    if (!version) co_return version.error();
    const Result<beacon::SyncStatus> sync = co_await node.syncing(deadline);
    if (!sync) co_return sync.error();
    seen.version = std::move(version.value());
    seen.sync = sync.value();
    seen.chain = chain.value().identity;
    seen.genesis_fork_version = chain.value().fork_version;
    seen.gloas_epoch = chain.value().gloas_epoch;
    co_return success();
}

Task<void> probe_node(RequestLoop& loop, SteadyTime deadline, ProbedNode& seen) {
    const std::unique_ptr<beacon::BeaconNode> node = beacon::make_http_beacon_node(*loop.http, loop.clock(), seen.url);
    const Result<void> fetched = co_await fetch_node_info(*node, deadline, seen);
    if (!fetched) seen.problem = fetched.error().message;
}

}  // namespace

const std::vector<std::uint16_t>& default_node_ports() {
    static const std::vector<std::uint16_t> kPorts{5052, 5051, 3500, 9596};
    return kPorts;
}

std::vector<ProbedNode> probe_nodes(const std::vector<std::string>& urls, Duration limit) {
    std::vector<ProbedNode> all(urls.size());
    RequestLoop loop;
    TaskGroup tasks{loop.executor()};
    const SteadyTime deadline = loop.clock().steady() + limit;
    for (std::size_t i = 0; i < urls.size(); ++i) {
        all[i].url = urls[i];
        tasks.spawn("probe a beacon node", probe_node(loop, deadline, all[i]));
    }
    loop.finish(tasks);
    return all;
}

std::vector<ProbedNode> find_local_nodes(const std::vector<std::uint16_t>& ports, Duration limit) {
    std::vector<std::string> urls;
    urls.reserve(ports.size());
    for (const std::uint16_t port : ports) urls.push_back("http://127.0.0.1:" + std::to_string(port));
    std::vector<ProbedNode> found = probe_nodes(urls, limit);
    std::erase_if(found, [](const ProbedNode& node) { return !node.responds(); });
    return found;
}

Result<std::vector<beacon::Validator>> look_up_validators(const std::string& url, std::vector<PublicKey> keys, Duration limit) {
    RequestLoop loop;
    const auto node = beacon::make_http_beacon_node(*loop.http, loop.clock(), url);
    return run_task(loop, node->validators(std::move(keys), loop.clock().steady() + limit));
}

}  // namespace holdfast::cli
