#include "cli/node_chain.hpp"

#include <memory>

#include "shared/base/event_loop.hpp"
#include "shared/base/task_group.hpp"
#include "shared/beacon/http_beacon_node.hpp"
#include "shared/net/http_client.hpp"
#include "shared/net/url.hpp"

namespace holdfast::cli {

namespace {

constexpr Duration kChainRequestTimeout = std::chrono::seconds{5};

Task<void> request_chain(beacon::BeaconNode& node, SteadyTime deadline, Result<NodeChain>& chain_result) {
    const Result<ethereum::Genesis> genesis = co_await node.genesis(deadline);
    const Result<ethereum::ChainSpec> spec = co_await node.spec(deadline);
    if (!genesis) {
        chain_result = genesis.error();
    } else if (!spec) {
        chain_result = spec.error();
    } else {
        chain_result = NodeChain{{genesis.value().time, genesis.value().validators_root, spec.value().slot_duration(),
                                  spec.value().slots_per_epoch()},
                                 genesis.value().fork_version};
    }
}

}  // namespace

bool is_node_url(std::string_view chain) { return chain.starts_with("http://") || chain.starts_with("https://"); }

Result<NodeChain> fetch_node_chain(const std::string& url) {
    HOLDFAST_TRY(net::check_url(url));
    EventLoop loop;
    Clock& clock{loop.clock()};
    const std::unique_ptr<net::HttpClient> http = net::make_http_client(loop.executor(), clock, {});
    const std::unique_ptr<beacon::BeaconNode> node = beacon::make_http_beacon_node(*http, clock, url);
    Result<NodeChain> chain_result = failure(ErrorCode::kInternal, "not requested");
    TaskGroup tasks{loop.executor()};
    tasks.spawn("fetch the chain", request_chain(*node, clock.steady() + kChainRequestTimeout, chain_result));
    loop.finish(tasks);
    return chain_result;
}

}  // namespace holdfast::cli
